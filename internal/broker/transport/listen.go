package transport

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"
)

// Network is where brokers listen: TCP, or memory.
type Network interface {
	Listen(addr string) (net.Listener, error)
}

// wsaEADDRINUSE is the Windows Sockets error for an address in use. On Windows, syscall.EADDRINUSE
// is a placeholder that no system call returns. No other system uses this number.
const wsaEADDRINUSE = syscall.Errno(10048)

// addressInUse reports whether Listen failed because the address is taken.
func addressInUse(err error) bool {
	return errors.Is(err, syscall.EADDRINUSE) || errors.Is(err, wsaEADDRINUSE)
}

type TCP struct{}

// Listen listens with plain TCP: no client of Kafka's speaks more, and trying multipath TCP first costs each start and each connection. So do
// keep-alives, by four calls of the system: they find peers whose machine is gone, and behind a loopback address there is no other machine.
func (TCP) Listen(addr string) (net.Listener, error) {
	var lc net.ListenConfig
	lc.SetMultipathTCP(false)
	if at, err := netip.ParseAddrPort(addr); err == nil && at.Addr().IsLoopback() {
		lc.KeepAlive = -1
		lc.Control = func(_, _ string, c syscall.RawConn) error { return c.Control(tuneLoopback) }
	}
	return lc.Listen(context.Background(), "tcp", addr)
}

// hostOf is a client's address in Kafka's notation, "/127.0.0.1".
func hostOf(a net.Addr) string {
	if t, ok := a.(*net.TCPAddr); ok && t.Zone == "" {
		return "/" + t.IP.String()
	}
	if host, _, err := net.SplitHostPort(a.String()); err == nil {
		return "/" + host
	}
	return "/" + a.String()
}
