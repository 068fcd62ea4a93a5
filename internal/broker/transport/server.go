package transport

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Server is one broker of the cluster: its sockets and connections.
type Server struct {
	set  *Servers
	ID   int32
	rack string

	link link

	Killed atomic.Bool // it was stopped without a controlled shutdown and has not restarted

	mu      sync.Mutex
	sockets map[*Listener]net.Listener // nil while stopped
	stopped chan struct{}              // closed by Stop; nil while stopped
	ready   <-chan struct{}            // see Start
	pacers  *pacers                    // of the latest start
	conns   map[*Conn]struct{}
	idle    *time.Timer // runs closeIdle; nil before the first connection, or without an idle limit

	freed chan struct{} // capacity 1; signaled when a connection ends
}

// Start opens the sockets and begins to accept. If ready is not nil, clients that connect wait until
// it is closed.
func (n *Server) Start(ready <-chan struct{}) error {
	n.set.opening.Lock()
	defer n.set.opening.Unlock()
	if _, err := n.set.Find(n.ID); err != nil { // it was removed meanwhile
		return err
	}
	if err := n.open(); err != nil {
		return err
	}
	n.mu.Lock()
	n.ready = ready
	n.mu.Unlock()
	return n.startAccepting()
}

// open binds all listeners, or none. Clients that connect wait until startAccepting is called.
func (n *Server) open() error {
	sockets := map[*Listener]net.Listener{}
	for _, l := range slices.Concat(n.set.listeners, n.set.added) {
		socket, err := n.bind(l)
		if err != nil {
			closeAll(maps.Values(sockets))
			if l.shared() {
				n.set.sharing.BindFailed(err)
			}
			return err
		}
		sockets[l] = socket
	}
	for l := range sockets {
		n.set.Ports.Reopened(l.binding(n.ID).Bind.Port)
	}
	n.set.hooks.Starting(n.ID)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sockets, n.stopped, n.pacers = sockets, make(chan struct{}), new(pacers)
	return nil
}

func closeAll(sockets iter.Seq[net.Listener]) {
	for socket := range sockets {
		socket.Close()
	}
}

// startAccepting starts to accept connections on the open sockets.
func (n *Server) startAccepting() error {
	n.mu.Lock()
	sockets, stopped := maps.Clone(n.sockets), n.stopped
	n.mu.Unlock()
	if stopped == nil {
		return fmt.Errorf("broker %d was stopped while it started", n.ID)
	}
	for l, socket := range sockets {
		if !n.set.Runner.Go(func() { n.accept(l, socket, stopped) }) {
			n.Stop("the broker is closing")
			return eventloop.ErrClosed
		}
	}
	return nil
}

// attach accepts clients on an additional socket, or closes it if the broker is stopped.
func (n *Server) attach(l *Listener, socket net.Listener) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if stopped := n.stopped; stopped != nil && n.set.Runner.Go(func() { n.accept(l, socket, stopped) }) {
		n.sockets[l] = socket
		return
	}
	n.set.Ports.Keep(tcpSockets(socket)...)
	socket.Close()
}

// detach closes the socket of one listener, and the connections of the listener and its owner.
func (n *Server) detach(l *Listener, reason string) {
	n.mu.Lock()
	socket, conns := n.sockets[l], n.sortedConns()
	delete(n.sockets, l)
	n.mu.Unlock()
	if socket != nil {
		socket.Close()
	}
	for _, c := range conns {
		if c.Listener == l || l.Owner != nil && c.Owner == l.Owner {
			c.Close(reason)
		}
	}
}

func (n *Server) accept(l *Listener, socket net.Listener, stopped chan struct{}) {
	n.mu.Lock()
	ready := n.ready
	n.mu.Unlock()
	if ready != nil {
		<-ready
	}
	if dual, ok := socket.(*flushableListener); ok && dual.ipv6 != nil {
		n.set.Runner.Go(func() { n.accept(l, dual.ipv6, stopped) })
	}
	for {
		nc, err := socket.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files, which ends when other connections close
			n.set.Log.Warn("a connection can't be accepted", "broker", n.ID, "reason", err)
			if !eventloop.SleepUnless(10*time.Millisecond, stopped) {
				return
			}
			continue
		}
		host := hostOf(nc.RemoteAddr())
		owner, known := l.ownerOf(nc)
		if !known || !n.admit(nc, host, stopped) {
			nc.Close()
			continue
		}
		if wait := n.set.hooks.Throttle(n.ID, host); wait > 0 {
			if !n.set.Runner.Go(func() { eventloop.SleepUnless(wait, stopped); nc.Close() }) {
				nc.Close()
				return
			}
			continue
		}
		c := newConn(n, l, nc, host)
		if c.Owner = owner; owner != nil {
			owner.Connected.Store(true)
		}
		n.mu.Lock()
		gone := !includesSocket(n.sockets[l], socket)
		refused := gone || c.Severed() // detach may have missed it
		if !refused {
			n.conns[c], c.pacers = struct{}{}, n.pacers
			n.watchIdle(stopped)
		}
		n.mu.Unlock()
		if refused {
			n.forget(c)
			nc.Close()
			if gone {
				return
			}
			continue
		}
		if !n.set.Runner.Go(c.serve) {
			c.Close("the broker is closing")
			return
		}
	}
}

// Connections returns the open connections in the order in which they were accepted, so that an
// operation on all of them has the same order in every run.
func (n *Server) Connections() []*Conn {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sortedConns()
}

// sortedConns is Connections for a caller that holds n.mu.
func (n *Server) sortedConns() []*Conn {
	return sorted.KeysFunc(n.conns, func(a, b *Conn) int { return cmp.Compare(a.ID, b.ID) })
}

// Stop closes the listeners and the connections.
func (n *Server) Stop(why string) {
	for _, c := range n.stopListening() {
		c.Close(why)
	}
}

// stopListening marks the broker as stopped, and returns the connections for the caller to close.
// Servers.Ports holds the ports that we have chosen.
func (n *Server) stopListening() []*Conn {
	n.mu.Lock()
	sockets := n.sockets
	for _, socket := range sockets {
		n.set.Ports.Keep(tcpSockets(socket)...)
	}
	if sockets != nil {
		close(n.stopped)
		n.sockets, n.stopped = nil, nil
		if n.idle != nil {
			n.idle.Stop()
			n.idle = nil
		}
	}
	conns := n.sortedConns()
	n.mu.Unlock()
	closeAll(maps.Values(sockets))
	return conns
}

// Addr returns the advertised address of the first listener.
func (n *Server) Addr() (host string, port int32) {
	e := n.set.listeners[0].Endpoint(n.ID)
	return e.Host, e.Port
}

// forget removes a closed connection.
func (n *Server) forget(c *Conn) {
	n.set.Journal.CloseLog(c.Requests)
	c.changeState(func(s *connState) { s.isGone = true })
	n.mu.Lock()
	delete(n.conns, c)
	n.mu.Unlock()
	eventloop.Signal(n.freed)
	n.set.Loop.Notify()
}

func (n *Server) Running() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sockets != nil
}
