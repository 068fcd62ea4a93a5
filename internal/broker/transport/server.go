package transport

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// Server is one broker of the cluster: a listener and its connections.
type Server struct {
	set    *Servers
	ID     int32
	listen string // as asked for; after the first start with the port it got, which a restart keeps
	rack   string

	link link

	Killed atomic.Bool // it was stopped without warning, and hasn't come back

	mu       sync.Mutex
	listener net.Listener  // nil while stopped
	stopped  chan struct{} // closed by stop, new with each start
	conns    map[*Conn]struct{}
	idle     *time.Timer // looks for idle connections, from the first one on; nil where connections.max.idle.ms says never

	freed chan struct{} // capacity 1: a connection has ended
}

// Start opens the listener and begins to accept.
func (n *Server) Start() error {
	if err := n.open(); err != nil {
		return err
	}
	return n.begin()
}

// open opens the listener. Who connects waits until begin.
func (n *Server) open() error {
	l, err := n.set.network.Listen(n.listen)
	if addressInUse(err) {
		return fmt.Errorf("broker %d can't listen on %s: %w; another program has this port: port 0 takes a free one", n.ID, n.listen, err)
	}
	if err != nil {
		return fmt.Errorf("broker %d can't listen on %s: %w", n.ID, n.listen, err)
	}
	n.set.hooks.Starting(n.ID)
	stopped := make(chan struct{})
	n.mu.Lock()
	n.listener, n.stopped = l, stopped
	n.listen = l.Addr().String()
	n.mu.Unlock()
	return nil
}

// begin lets clients in.
func (n *Server) begin() error {
	n.mu.Lock()
	l, stopped := n.listener, n.stopped
	n.mu.Unlock()
	if l == nil {
		return fmt.Errorf("broker %d was stopped while it started", n.ID)
	}
	if !n.set.Runner.Go(func() { n.accept(l, stopped) }) {
		n.Stop("the broker is closing")
		return eventloop.ErrClosed
	}
	return nil
}

func (n *Server) accept(l net.Listener, stopped chan struct{}) {
	for {
		nc, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files: other connections may end
			n.set.Log.Warn("a connection can't be accepted", "broker", n.ID, "reason", err)
			if !eventloop.SleepUnless(10*time.Millisecond, stopped) {
				return
			}
			continue
		}
		host := hostOf(nc.RemoteAddr())
		if !n.admit(nc, host, stopped) {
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
		c := newConn(n, nc, host)
		n.mu.Lock()
		gone := n.listener != l
		if !gone {
			n.conns[c] = struct{}{}
			n.watchIdle(l)
		}
		n.mu.Unlock()
		if gone {
			n.forget(c)
			nc.Close()
			return
		}
		if !n.set.Runner.Go(c.serve) {
			c.Close("the broker is closing")
			return
		}
	}
}

// Connections are the open ones in the order in which they were accepted, so that what is done to all of them has the same order in every run.
func (n *Server) Connections() []*Conn {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sortedConns()
}

// sortedConns is connections with n.mu held.
func (n *Server) sortedConns() []*Conn {
	return slices.SortedFunc(maps.Keys(n.conns), func(a, b *Conn) int { return cmp.Compare(a.ID, b.ID) })
}

// Stop closes the listener and cuts the connections.
func (n *Server) Stop(why string) {
	n.mu.Lock()
	l := n.listener
	n.listener = nil
	if l != nil {
		close(n.stopped)
		if n.idle != nil {
			n.idle.Stop()
			n.idle = nil
		}
	}
	conns := n.sortedConns()
	n.mu.Unlock()
	if l != nil {
		l.Close()
	}
	for _, c := range conns {
		c.Close(why)
	}
}

// Addr is where clients reach the node: the advertised host with the listener's port.
func (n *Server) Addr() (host string, port int32) {
	n.mu.Lock()
	defer n.mu.Unlock()
	host, port, err := SplitAddr(n.listen)
	if err != nil {
		panic(err) // the listener's own address
	}
	switch {
	case n.set.advertise != "":
		host = n.set.advertise
	case unspecified(host):
		host = "127.0.0.1"
	}
	return host, port
}

// Listeners tells package config where a broker listens, and where clients are told to connect to; "" while it doesn't listen.
func (ns *Servers) Listeners(id int32) (listens, advertised string) {
	n := ns.nodes[id-1]
	n.mu.Lock()
	open := n.listener != nil
	listens = n.listen
	n.mu.Unlock()
	if !open {
		return "", ""
	}
	host, port := n.Addr()
	return listens, net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// unspecified reports whether a host stands for all addresses of the machine. To a client it is no address: it would connect to itself.
func unspecified(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && ip.IsUnspecified()
}

// forget removes a closed connection.
func (n *Server) forget(c *Conn) {
	n.set.Journal.CloseLog(c.Requests)
	n.mu.Lock()
	delete(n.conns, c)
	n.mu.Unlock()
	eventloop.Signal(n.freed)
	n.set.Loop.Notify()
}

func (n *Server) Running() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.listener != nil
}
