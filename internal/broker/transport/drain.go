package transport

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/sorted"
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

// Drain tracks the requests that clients had written when it was started. Each connection has to
// catch up only once, so later traffic does not keep a Drain from finishing.
type Drain struct{ conns []drainingConn }

type drainingConn struct {
	conn             *Conn
	bytes, responses int64 // at the start
}

// StartDrain starts a Drain. It must not be called on the control loop. In a callback such as
// Observe the Drain is empty, because it would wait for its own caller.
func (ns *Servers) StartDrain() *Drain {
	d := &Drain{}
	if eventloop.InCallback() {
		return d
	}
	ctx, cancel := context.WithTimeout(context.Background(), maxFlushWait)
	defer cancel()
	for _, n := range ns.All() {
		_ = ns.Loop.Await(ctx, n.flushBacklog()) // the caller's own wait reports a closed cluster
		for _, cn := range n.Connections() {
			d.conns = append(d.conns, drainingConn{cn, cn.input.bytes.Load(), cn.input.responses.Load()})
		}
	}
	return d
}

// AwaitDrain waits until the requests that clients have written are processed, or the cluster is
// closed. If ctx ends first, the error names the clients.
func (ns *Servers) AwaitDrain(ctx context.Context) error {
	d := ns.StartDrain()
	pending := d.Pending()
	if len(pending) == 0 {
		return nil
	}
	err := ns.Loop.Await(ctx, func() bool {
		pending = d.Pending()
		return len(pending) == 0
	})
	if err == nil || ns.Runner.CheckOpen() != nil {
		return nil
	}
	return fmt.Errorf("%s: %w", strings.Join(pending, "; "), err)
}

// Pending describes the connections that have not caught up. Use it in a condition of Await.
func (d *Drain) Pending() []string {
	d.conns = slices.DeleteFunc(d.conns, drainingConn.caughtUp)
	var pending []string
	for _, dc := range d.conns {
		pending = append(pending, fmt.Sprintf("broker %d has not processed all that client %q has written",
			dc.conn.server.ID, dc.conn.ClientID()))
	}
	sorted.Sort(pending)
	return slices.Compact(pending)
}

func (dc drainingConn) caughtUp() bool {
	in := &dc.conn.input
	return !dc.conn.IsOpen() || in.drained() ||
		in.bytes.Load()-dc.bytes > maxDrainBytes || in.responses.Load()-dc.responses > maxDrainResponses
}
