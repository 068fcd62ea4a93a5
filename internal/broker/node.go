package broker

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
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

// node is one broker of the cluster: a listener and its connections.
type node struct {
	set    *nodeSet
	id     int32
	listen string // as asked for; after the first start with the port it got, which a restart keeps
	rack   string

	link link

	killed atomic.Bool // it was stopped without warning, and hasn't come back

	mu       sync.Mutex
	listener net.Listener  // nil while stopped
	stopped  chan struct{} // closed by stop, new with each start
	conns    map[*conn]struct{}
	idle     *time.Timer // looks for idle connections, from the first one on; nil where connections.max.idle.ms says never

	freed chan struct{} // capacity 1: a connection has ended
}

// start opens the listener and begins to accept.
func (n *node) start() error {
	if err := n.open(); err != nil {
		return err
	}
	return n.begin()
}

// open opens the listener. Who connects waits until begin.
func (n *node) open() error {
	l, err := n.set.network.Listen(n.listen)
	if addressInUse(err) {
		return fmt.Errorf("broker %d can't listen on %s: %w; another program has this port: port 0 takes a free one", n.id, n.listen, err)
	}
	if err != nil {
		return fmt.Errorf("broker %d can't listen on %s: %w", n.id, n.listen, err)
	}
	n.set.hooks.Starting(n.id)
	stopped := make(chan struct{})
	n.mu.Lock()
	n.listener, n.stopped = l, stopped
	n.listen = l.Addr().String()
	n.mu.Unlock()
	return nil
}

// begin lets clients in.
func (n *node) begin() error {
	n.mu.Lock()
	l, stopped := n.listener, n.stopped
	n.mu.Unlock()
	if l == nil {
		return fmt.Errorf("broker %d was stopped while it started", n.id)
	}
	if !n.set.Runner.Go(func() { n.accept(l, stopped) }) {
		n.stop("the broker is closing")
		return eventloop.ErrClosed
	}
	return nil
}

func (n *node) accept(l net.Listener, stopped chan struct{}) {
	for {
		nc, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files: other connections may end
			n.set.Log.Warn("a connection can't be accepted", "broker", n.id, "reason", err)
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
		if wait := n.set.hooks.Throttle(n.id, host); wait > 0 {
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
			c.shut("the broker is closing")
			return
		}
	}
}

// connections are the open ones in the order in which they were accepted, so that what is done to all of them has the same order in every run.
func (n *node) connections() []*conn {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sortedConns()
}

// sortedConns is connections with n.mu held.
func (n *node) sortedConns() []*conn {
	return slices.SortedFunc(maps.Keys(n.conns), func(a, b *conn) int { return cmp.Compare(a.id, b.id) })
}

// stop closes the listener and cuts the connections.
func (n *node) stop(why string) {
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
		c.shut(why)
	}
}

// addr is where clients reach the node: the advertised host with the listener's port.
func (n *node) addr() (host string, port int32) {
	n.mu.Lock()
	defer n.mu.Unlock()
	host, port, err := splitAddr(n.listen)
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

// listeners tells package config where a broker listens, and where clients are told to connect to; "" while it doesn't listen.
func (ns *nodeSet) listeners(id int32) (listens, advertised string) {
	n := ns.nodes[id-1]
	n.mu.Lock()
	open := n.listener != nil
	listens = n.listen
	n.mu.Unlock()
	if !open {
		return "", ""
	}
	host, port := n.addr()
	return listens, net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// unspecified tells whether a host stands for all addresses of the machine. To a client it is no address: it would connect to itself.
func unspecified(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && ip.IsUnspecified()
}

// brokerHost is the host by which the client is told to reach a broker. Of one that listens on all addresses that is the address by which the client has reached this
// broker: another machine is told another one than this one.
func (r *request) brokerHost(n *metadata.Broker) string {
	if n.Everywhere {
		if a, ok := r.session.localAddr.(*net.TCPAddr); ok {
			return a.IP.String()
		}
	}
	return n.Host
}

// forget removes a closed connection.
func (n *node) forget(c *conn) {
	n.set.Journal.CloseLog(c.requests)
	n.mu.Lock()
	delete(n.conns, c)
	n.mu.Unlock()
	eventloop.Signal(n.freed)
	n.set.Loop.Notify()
}
