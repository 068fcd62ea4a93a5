package transport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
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

// SplitAddr is host and port of an address such as 127.0.0.1:9092.
func SplitAddr(addr string) (string, int32, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", 0, err
	}
	p, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return "", 0, fmt.Errorf("port %q is not a number from 0 to 65535", port)
	}
	return host, int32(p), nil
}
