package transport

import (
	"context"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// maxDrainBeforeSkip bounds how long FastForward waits for requests that are already written.
const maxDrainBeforeSkip = time.Second

// DrainBeforeSkip lets records that were written before FastForward arrive before time moves.
func (ns *Servers) DrainBeforeSkip() {
	ctx, cancel := context.WithTimeout(context.Background(), maxDrainBeforeSkip)
	defer cancel()
	// A request that takes longer, such as one behind a long fetch, arrives after the skip.
	if pending := ns.awaitDrain(ctx, ""); len(pending) > 0 {
		ns.Journal.NoteTimeLimit("time is skipped", maxDrainBeforeSkip, strings.Join(textfmt.Few(pending, "clients"), "; "))
	}
}

// IdleConns returns the connections that would stay silent while time passes, each with the number
// of bytes read from it. A client, identified by client ID and host, is active on all of its
// connections if it is a group member, fetches, or has a request in flight. It runs on the loop.
func (ns *Servers) IdleConns(members []*Conn) map[*Conn]int64 {
	type client struct{ id, host string }
	active := map[client]bool{}
	for _, cn := range members {
		active[client{cn.ClientID(), cn.Host}] = true
	}
	idle := map[*Conn]int64{}
	for _, cn := range ns.Connections() {
		if cn.Abandoned() {
			continue
		}
		idle[cn] = cn.input.bytes.Load()
		if cn.survivesSkips.Load() || cn.input.inUse() {
			active[client{cn.ClientID(), cn.Host}] = true
		}
	}
	for cn := range idle {
		if active[client{cn.ClientID(), cn.Host}] {
			delete(idle, cn)
		}
	}
	return idle
}

// AgeConns adds skipped time to the connections from IdleConns that have stayed idle, and closes
// those that exceed connections.max.idle.ms.
func (ns *Servers) AgeConns(idle map[*Conn]int64, skipped time.Duration) {
	for cn, bytes := range idle {
		if !cn.input.inUse() && cn.input.bytes.Load() == bytes && !cn.clientClosesFirst() {
			cn.skipped.Add(int64(skipped))
		}
	}
	for _, n := range ns.All() {
		n.closeIdleNow()
	}
}

// clientClosesFirst reports whether the client would replace the idle connection before the broker
// closes it. A skip does not move the client's clock, so a close would fail its next request.
func (c *Conn) clientClosesFirst() bool {
	timeout := time.Duration(c.clientIdleTimeout.Load())
	return timeout > 0 && timeout < c.server.set.Meta.BrokerConfig(c.server.ID).ConnectionsMaxIdle
}
