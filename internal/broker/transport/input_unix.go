//go:build unix

package transport

import (
	"io"
	"net"
	"os"
	"syscall"

	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// socketSource reads a non-blocking socket with the same system calls as net.Conn.Read, but
// holds input.mu during each of them.
type socketSource struct {
	in     *input
	socket syscall.Conn
	raw    syscall.RawConn

	// The method value, argument and results of tryRead. As fields they need no allocation.
	try func(fd uintptr) bool
	buf []byte
	n   int
	err error
}

func newSocketSource(in *input, nc net.Conn) source {
	if sc, ok := nc.(syscall.Conn); ok {
		if raw, err := sc.SyscallConn(); err == nil {
			s := &socketSource{in: in, socket: sc, raw: raw}
			s.try = s.tryRead
			return s
		}
	}
	return opaqueSource{in, nc}
}

func (s *socketSource) read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	s.buf = b
	err := s.raw.Read(s.try)
	s.buf = nil
	switch {
	case err != nil:
		return 0, err
	case s.err != nil:
		return 0, os.NewSyscallError("read", s.err)
	case s.n == 0:
		return 0, io.EOF
	}
	return s.n, nil
}

func (s *socketSource) tryRead(fd uintptr) (done bool) {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	for {
		if s.n, s.err = syscall.Read(int(fd), s.buf); s.err != syscall.EINTR {
			if s.n > 0 {
				s.in.buffered, s.in.isReading = true, false
			}
			return s.err != syscall.EAGAIN
		}
	}
}

func (s *socketSource) readable() (queued bool) {
	_ = s.raw.Control(func(fd uintptr) { // fails only on a closed socket, which has no input
		var b [1]byte
		n, _, _ := syscall.Recvfrom(int(fd), b[:], syscall.MSG_PEEK)
		queued = n > 0
	})
	return queued
}

func (s *socketSource) unread() int { return sockets.Unread(s.socket) }
