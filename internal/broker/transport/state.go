package transport

import (
	"fmt"
	"sync/atomic"
	"syscall"

	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// connState is what a connection is doing. Waits for a quiescent cluster read it.
type connState struct{ atomic.Int32 }

const (
	stateIdle     int32 = iota
	stateHandling       // handling a request
	stateWaiting        // in a long poll: a fetch with nothing to return yet
)

// LongPoll marks the request as idle until the returned function is called.
func (c *Conn) LongPoll() func() {
	c.state.Store(stateWaiting)
	c.server.set.Loop.Notify()
	return func() { c.state.Store(stateHandling) }
}

// Done implements Peer.
func (c *Conn) Done() <-chan struct{} { return c.done }

// HoldUntil implements Peer.
func (c *Conn) HoldUntil(released <-chan struct{}) {
	c.input.holdUntil(released)
	c.changeFreed(func(s *freedState) {
		if !concurrent.Closed(released) {
			s.rest()
		}
		s.heldBy = released
	})
	c.server.set.Loop.Notify()
}

// Ordered implements Peer. Connections run concurrently.
func (*Conn) Ordered() bool { return false }

// Park implements Peer.
func (*Conn) Park() func() { return func() {} }

// InFlight describes the requests that are being handled, except long polls.
func (ns *Servers) InFlight() (busy []string) {
	for _, cn := range ns.Connections() {
		if cn.state.Load() == stateHandling {
			busy = append(busy, fmt.Sprintf("%s of client %q at broker %d is in flight", cn.Requests.Last(), cn.ClientID(), cn.NodeID()))
		}
	}
	return busy
}

// ClosedByPeer reports whether the client has closed the connection and all of its data has been
// read.
func (c *Conn) ClosedByPeer() bool {
	switch nc := c.nc.(type) {
	case *memnet.Conn:
		return nc.Ended()
	case syscall.Conn:
		return endOfInput(nc)
	}
	return false
}
