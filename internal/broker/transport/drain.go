package transport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// A client that never stops writing may never be seen with an empty socket. Its connection counts
// as drained after more bytes than socket buffers hold, or after more responses than clients
// usually have requests in flight.
const (
	maxDrainBytes     = 32 << 20
	maxDrainResponses = 64
)

// maxFlushWait bounds the wait for listeners, which normally takes microseconds.
const maxFlushWait = 5 * time.Second

// maxFlushes bounds the flushes of loopback for a client that keeps producing. Each flush lets at
// least a receive window of its data arrive.
const maxFlushes = 16

// Drain tracks the requests that clients had written when it was started. Each connection has to
// catch up only once, so later traffic does not keep a Drain from finishing.
type Drain struct {
	set      *Servers
	scope    string // the prefix of the caller's scope
	conns    []drainingConn
	flushing atomic.Bool // flushAgain is waiting for loopback
}

type drainingConn struct {
	conn             *Conn
	bytes, responses int64 // at the start

	// flushesLeft is 0 if loopback delivers at once. produces is from before the latest flush.
	flushesLeft int
	produces    int64
}

// queuesPackets reports whether a client's write or close can return before the broker can see it.
func (ns *Servers) queuesPackets() bool {
	return !sockets.Linux && ns.usesTCP.Load() && !bubble.Active()
}

// AwaitArrivals waits until the sockets show what local clients have sent, including a close. It
// must not be called on the control loop.
func (ns *Servers) AwaitArrivals() {
	if ns.queuesPackets() {
		sockets.FlushLoopback()
	}
}

// StartDrain starts a Drain for the scope with this prefix. It must not be called on the control loop.
// In a callback such as Observe the Drain is empty, because it would wait for its own caller.
func (ns *Servers) StartDrain(scope string) *Drain {
	d := &Drain{set: ns, scope: scope}
	if eventloop.InCallback() {
		return d
	}
	flushes, produces := 0, map[*Conn]int64{}
	if ns.queuesPackets() {
		flushes = maxFlushes
		for _, cn := range ns.Connections() {
			produces[cn] = cn.input.produces.Load()
		}
		sockets.FlushLoopback()
	}
	ctx, cancel := context.WithTimeout(context.Background(), maxFlushWait)
	defer cancel()
	for _, n := range ns.All() {
		// The caller's own wait reports a closed cluster.
		if errors.Is(ns.Loop.Await(ctx, n.flushBacklog()), context.DeadlineExceeded) {
			ns.Journal.NoteTimeLimit("a check continues", maxFlushWait, fmt.Sprintf("broker %d may have connections that it has not accepted", n.ID))
		}
		for _, cn := range n.Connections() {
			d.conns = append(d.conns, drainingConn{cn, cn.input.bytes.Load(), cn.input.responses.Load(), flushes, produces[cn]})
		}
	}
	return d
}

// AwaitDrain waits until the requests that clients have written are processed, or the cluster is
// closed. If ctx ends first, the error names the clients.
func (ns *Servers) AwaitDrain(ctx context.Context, scope string) error {
	if pending := ns.awaitDrain(ctx, scope); len(pending) > 0 {
		return fmt.Errorf("%s: %w", strings.Join(pending, "; "), ctx.Err())
	}
	return nil
}

// awaitDrain is AwaitDrain, and returns the result of Drain.Pending if ctx ends first.
func (ns *Servers) awaitDrain(ctx context.Context, scope string) (pending []string) {
	d := ns.StartDrain(scope)
	drained := func() bool {
		pending = d.Pending()
		return len(pending) == 0
	}
	if drained() || ns.Loop.Await(ctx, drained) == nil || ns.Runner.CheckOpen() != nil {
		return nil
	}
	return pending
}

// Pending describes the connections that have not caught up. Use it in a condition of Await.
// It omits a connection for as long as a hook of another scope blocks it, unless that could hide a write.
func (d *Drain) Pending() []string {
	if !d.flushing.Load() {
		d.removeCaughtUp()
	}
	var pending []string
	for _, dc := range d.conns {
		text := fmt.Sprintf("broker %d has not processed all that client %q has written", dc.conn.server.ID, dc.conn.ClientID())
		if h := dc.conn.hookOutside(d.scope); h != nil {
			if !dc.conn.mayWriteFor(d.scope, h) {
				continue
			}
			text += " (a hook of another scope blocks it, and it may write for this scope too; " +
				"give each scope its own producer, as an instance or with a client ID from Name)"
		}
		pending = append(pending, text)
	}
	sorted.Sort(pending)
	return slices.Compact(pending)
}

// removeCaughtUp removes the connections that have caught up. If loopback queues packets, an empty
// socket is not enough for a producer: flow control may have kept more of its data on the client's
// side, which the broker's reads have only just released. It stays until a flush brings no request.
func (d *Drain) removeCaughtUp() {
	remaining, again := d.conns[:0], false
	for _, dc := range d.conns {
		if dc.caughtUp() {
			if !dc.mayHaveMore() {
				continue
			}
			dc.flushesLeft--
			dc.produces, again = dc.conn.input.produces.Load(), true
		}
		remaining = append(remaining, dc)
	}
	if d.conns = remaining; again {
		d.flushAgain()
	}
}

// flushAgain flushes loopback on another goroutine, because its caller may be the control loop.
func (d *Drain) flushAgain() {
	d.flushing.Store(true)
	started := d.set.Runner.Go(func() {
		sockets.FlushLoopback()
		d.flushing.Store(false)
		d.set.Loop.Notify()
	})
	if !started { // the cluster is closing
		d.flushing.Store(false)
	}
}

// HasUnprocessed reports whether the broker has yet to process a request that the client has written.
// It is false while progress depends on the test or on other members of a group.
func (c *Conn) HasUnprocessed() bool { return c.IsOpen() && !c.isHeld() && !c.input.drained() }

func (dc drainingConn) mayHaveMore() bool {
	return dc.flushesLeft > 0 && dc.conn.IsOpen() && dc.conn.input.produces.Load() != dc.produces
}

func (dc drainingConn) caughtUp() bool {
	in := &dc.conn.input
	return !dc.conn.HasUnprocessed() ||
		in.bytes.Load()-dc.bytes > maxDrainBytes || in.responses.Load()-dc.responses > maxDrainResponses
}
