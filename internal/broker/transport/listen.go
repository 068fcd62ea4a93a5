package transport

import (
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/ports"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// Network is where brokers listen: on TCP or in memory.
type Network interface {
	Listen(addr string) (net.Listener, error)
}

// NetworkFunc is a network whose listeners come from the user.
type NetworkFunc func(network, addr string) (net.Listener, error)

// Listen implements Network.
func (f NetworkFunc) Listen(addr string) (net.Listener, error) {
	l, err := f("tcp", addr)
	switch {
	case err != nil:
		return nil, err
	case l == nil:
		return nil, errors.New("the function of ListenFunc returned neither a listener nor an error")
	}
	if tcp, ok := l.(*net.TCPListener); ok {
		return tcp, nil
	}
	return &foreignListener{Listener: l}, nil
}

// foreignListener wraps a user's listener. Once it is closed, Accept returns net.ErrClosed,
// whichever error the listener itself returns.
type foreignListener struct {
	net.Listener
	closed atomic.Bool
}

func (l *foreignListener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil && l.closed.Load() {
		err = net.ErrClosed
	}
	return nc, err
}

func (l *foreignListener) Close() error {
	l.closed.Store(true)
	return l.Listener.Close()
}

type TCP struct{}

// Listen listens on plain TCP. On a loopback address it disables keep-alives: they cost four system
// calls per connection, and only detect remote hosts that have failed.
func (TCP) Listen(addr string) (net.Listener, error) {
	var lc net.ListenConfig
	if at, err := netip.ParseAddrPort(addr); err == nil && at.Addr().IsLoopback() {
		lc.KeepAlive = -1
		lc.Control = func(_, _ string, c syscall.RawConn) error { return c.Control(tuneLoopback) }
	}
	// A child process has a copy of each socket from its fork until its exec. So a port that a broker
	// has just closed stays in use for a moment if any goroutine starts a program meanwhile.
	for delay := time.Millisecond; ; delay *= 2 {
		l, err := ports.ListenWith(lc, addr)
		if !sockets.InUse(err) || delay > lastRebindDelay {
			return l, err
		}
		time.Sleep(delay)
	}
}

const lastRebindDelay = 256 * time.Millisecond

// hostOf returns a client's address in Kafka's notation, such as "/127.0.0.1".
func hostOf(a net.Addr) string {
	if t, ok := a.(*net.TCPAddr); ok && t.Zone == "" {
		return "/" + t.IP.String()
	}
	if host, _, err := net.SplitHostPort(a.String()); err == nil {
		return "/" + host
	}
	return "/" + a.String()
}
