package transport

import (
	"errors"
	"net"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// flushableNetwork is a network whose listeners are flushableListeners.
type flushableNetwork struct {
	Network
	changed func()
}

func (n flushableNetwork) Listen(addr string) (net.Listener, error) {
	l, err := n.Network.Listen(addr)
	if err != nil {
		return nil, err
	}
	socket := &flushableListener{Listener: l, changed: n.changed}
	if dual, ok := n.Network.(DualStack); ok {
		if second := dual.listenIPv6(l.Addr()); second != nil {
			socket.ipv6 = &flushableListener{Listener: second, changed: n.changed}
		}
	}
	return socket, nil
}

// flushableListener reports when the connections dialed so far have been accepted. That matters
// because a client can dial and write before the broker knows of it. The caller of Accept must
// register each connection before it calls Accept again.
type flushableListener struct {
	net.Listener
	changed            func() // called when a flush may have finished
	requested, flushed atomic.Int64
	failing            atomic.Bool // closed, or out of file descriptors

	ipv6 *flushableListener // the second socket under DualStack, which needs its own Accept loop
}

// includesSocket reports whether socket is the open listener or its IPv6 socket.
func includesSocket(open, socket net.Listener) bool {
	dual, ok := open.(*flushableListener)
	return open == socket || ok && socket == dual.ipv6
}

func (l *flushableListener) Close() error {
	if l.ipv6 != nil {
		l.ipv6.Close()
	}
	return l.Listener.Close()
}

func (l *flushableListener) Accept() (net.Conn, error) {
	socket, _ := l.Listener.(*net.TCPListener)
	for {
		if want := l.requested.Load(); want > l.flushed.Load() {
			if socket == nil || !hasBacklog(socket) {
				l.flushed.Store(want)
			}
			l.changed()
		}
		nc, err := l.Listener.Accept()
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			if l.failing.Store(err != nil); err != nil {
				l.changed()
			}
			return nc, err
		}
		if socket != nil {
			_ = socket.SetDeadline(time.Time{}) // Accept reports a closed listener
		}
	}
}

// flush interrupts Accept and returns a function that reports whether the backlog has been empty
// since.
func (l *flushableListener) flush() (done func() bool) {
	if l.ipv6 == nil {
		return l.flushSocket()
	}
	first, second := l.flushSocket(), l.ipv6.flushSocket()
	return func() bool { return first() && second() }
}

func (l *flushableListener) flushSocket() (done func() bool) {
	want := l.requested.Add(1)
	switch inner := l.Listener.(type) {
	case *net.TCPListener:
		_ = inner.SetDeadline(time.Unix(1, 0)) // Accept reports a closed listener
	case *memnet.Listener:
		inner.Interrupt()
	default:
		want = 0
	}
	return func() bool { return l.flushed.Load() >= want || l.failing.Load() }
}

// flushBacklog returns a function that reports whether the node has accepted the connections
// dialed so far, or cannot accept any more.
func (n *Server) flushBacklog() (done func() bool) {
	n.mu.Lock()
	var pending []func() bool
	for _, socket := range n.sockets {
		pending = append(pending, socket.(*flushableListener).flush())
	}
	n.mu.Unlock()
	return func() bool {
		pending = slices.DeleteFunc(pending, func(flushed func() bool) bool { return flushed() })
		return len(pending) == 0 || !n.Running() || n.Count() >= n.set.Meta.BrokerConfig(n.ID).MaxConnections
	}
}
