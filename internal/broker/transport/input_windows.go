package transport

import (
	"net"
	"syscall"

	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// socketSource waits for data before it reads. A pending read would take the data from the socket
// long before its goroutine runs and sets input.buffered.
type socketSource struct {
	opaqueSource
	socket syscall.Conn
	raw    syscall.RawConn
}

func newSocketSource(in *input, nc net.Conn) source {
	if sc, ok := nc.(syscall.Conn); ok {
		if raw, err := sc.SyscallConn(); err == nil {
			return socketSource{opaqueSource{in, nc}, sc, raw}
		}
	}
	return opaqueSource{in, nc}
}

func (s socketSource) read(b []byte) (int, error) {
	// Between two calls, RawConn.Read waits for data or the end with a read of zero bytes.
	calls := 0
	if err := s.raw.Read(func(uintptr) bool { calls++; return calls > 1 }); err != nil {
		return 0, err
	}
	if s.readable() {
		s.in.noteBytes()
	}
	return s.opaqueSource.read(b)
}

func (s socketSource) readable() bool { return sockets.HasUnread(s.socket) }
func (s socketSource) unread() int    { return sockets.Unread(s.socket) }
