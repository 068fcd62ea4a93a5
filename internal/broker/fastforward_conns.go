package broker

import (
	"context"
	"time"
)

// maxDrainBeforeSkip bounds how long FastForward waits for requests that are already written.
const maxDrainBeforeSkip = time.Second

// drainBeforeSkip lets records that were written before FastForward arrive before time moves.
func (ns *nodeSet) drainBeforeSkip() {
	ctx, cancel := context.WithTimeout(context.Background(), maxDrainBeforeSkip)
	defer cancel()
	// A request that takes longer, such as one behind a long fetch, arrives after the skip.
	_ = ns.AwaitDrain(ctx)
}

// idleConns returns the connections that would stay silent while time passes, each with the number
// of bytes read from it. A client, identified by client ID and host, is active on all of its
// connections if it is a group member, fetches, or has a request in flight. On the loop.
func (ns *nodeSet) idleConns(members []*conn) map[*conn]int64 {
	type client struct{ id, host string }
	active := map[client]bool{}
	for _, cn := range members {
		active[client{cn.clientID(), cn.host}] = true
	}
	idle := map[*conn]int64{}
	for _, n := range ns.nodes {
		for _, cn := range n.connections() {
			if cn.abandoned() {
				continue
			}
			idle[cn] = cn.input.bytes.Load()
			if cn.survivesSkips.Load() || cn.input.inUse() {
				active[client{cn.clientID(), cn.host}] = true
			}
		}
	}
	for cn := range idle {
		if active[client{cn.clientID(), cn.host}] {
			delete(idle, cn)
		}
	}
	return idle
}

// ageConns adds skipped time to those of idleConns that have stayed silent, and closes the ones
// that exceed connections.max.idle.ms.
func (ns *nodeSet) ageConns(idle map[*conn]int64, skipped time.Duration) {
	for cn, bytes := range idle {
		if !cn.input.inUse() && cn.input.bytes.Load() == bytes {
			cn.skipped.Add(int64(skipped))
		}
	}
	for _, n := range ns.nodes {
		n.closeIdleNow()
	}
}
