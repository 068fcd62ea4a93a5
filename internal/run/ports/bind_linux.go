//go:build !nonlinux

package ports

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// CanHold reports whether the system can hold a port that refuses connections.
const CanHold = true

// listenExclusive binds without SO_REUSEADDR, so it fails if any other socket has the port. It sets
// the option afterwards, or the listener's closed connections would block the next bind.
func listenExclusive(lc net.ListenConfig, addr string) (net.Listener, error) {
	control := lc.Control
	lc.Control = func(network, resolved string, c syscall.RawConn) error {
		setOption(c, unix.SO_REUSEADDR, 0)
		if control == nil {
			return nil
		}
		return control(network, resolved, c)
	}
	l, err := sockets.ListenWith(lc, addr)
	if err == nil {
		enable(l.(*net.TCPListener), unix.SO_REUSEADDR)
	}
	return l, err
}

// sharePort lets bindOnly take the port while the listener is still open, so that it is never free.
func sharePort(l *net.TCPListener) { enable(l, unix.SO_REUSEPORT) }

func enable(l *net.TCPListener, option int) {
	if raw, err := l.SyscallConn(); err == nil {
		setOption(raw, option, 1)
	}
}

// setOption ignores errors, because a bind that needs the option reports its absence.
func setOption(c syscall.RawConn, option, value int) {
	_ = c.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, option, value) })
}

// bindOnly takes a port without listening on it, so the kernel refuses connections. With yields, a
// socket with SO_REUSEADDR can still listen on that port.
func bindOnly(addr netip.AddrPort, yields bool) (io.Closer, error) {
	family, at := unix.AF_INET6, unix.Sockaddr(&unix.SockaddrInet6{Addr: addr.Addr().As16(), Port: int(addr.Port())})
	if ip := addr.Addr().Unmap(); ip.Is4() {
		family, at = unix.AF_INET, &unix.SockaddrInet4{Addr: ip.As4(), Port: int(addr.Port())}
	}
	fd, err := unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	// The options allow the bind beside the old listener and its connections. Clearing them
	// afterwards keeps other sockets out.
	set := func(option, value int) error { return unix.SetsockoptInt(fd, unix.SOL_SOCKET, option, value) }
	err = errors.Join(set(unix.SO_REUSEADDR, 1), set(unix.SO_REUSEPORT, 1), unix.Bind(fd, at), set(unix.SO_REUSEPORT, 0))
	if err == nil && !yields {
		err = set(unix.SO_REUSEADDR, 0)
	}
	if err != nil {
		unix.Close(fd)
		return nil, err
	}
	return &heldPort{os.NewFile(uintptr(fd), addr.String()), sync.OnceFunc(faketime.IgnoreDescriptor(fd))}, nil
}

type heldPort struct {
	socket       *os.File
	stopIgnoring func()
}

func (p *heldPort) Close() error {
	p.stopIgnoring()
	return p.socket.Close()
}
