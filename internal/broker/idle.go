package broker

import (
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/wire"
)

// doing is what a connection does at the moment, for who waits until nothing happens any more.
type doing struct{ atomic.Int32 }

const (
	doesNothing int32 = iota
	handles           // a request
	waits             // for something to happen: records, news for a heartbeat
)

// LongPoll marks the time in which a request only waits for something to happen; the returned function ends it.
func (c *conn) LongPoll() func() {
	c.doing.Store(waits)
	c.node.set.Loop.Notify()
	return func() { c.doing.Store(handles) }
}

// Busy describes the requests in flight, including held and scripted ones. It runs on the loop.
func (c *Cluster) Busy() []string {
	busy := append(c.Servers.InFlight(), c.Scripts.InFlight()...)
	slices.Sort(busy)
	return busy
}

// onlyWaits are requests that a coordinator parks for no work of its own.
func onlyWaits(k wire.Key) bool { return k == wire.Heartbeat || k == wire.ConsumerGroupHeartbeat }

// Done implements Peer.
func (c *conn) Done() <-chan struct{} { return c.done }

// HoldUntil implements Peer.
func (c *conn) HoldUntil(released <-chan struct{}) {
	c.input.holdUntil(released)
	c.node.set.Loop.Notify()
}

// Ordered implements Peer. Connections run concurrently.
func (*conn) Ordered() bool { return false }

// Park implements Peer.
func (*conn) Park() func() { return func() {} }

// Wake implements Peer.
func (*conn) Wake() {}

// InFlight describes the requests that are being handled, except long polls.
func (ns *nodeSet) InFlight() (busy []string) {
	for _, n := range ns.nodes {
		for _, cn := range n.connections() {
			if cn.doing.Load() == handles {
				busy = append(busy, fmt.Sprintf("%s of client %q at broker %d is in flight", cn.requests.Last(), cn.clientID(), n.id))
			}
		}
	}
	return busy
}
