package transport

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/memnet"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file recognizes a write that waits for its client. Neither a control nor a broker's stop waits
// for such a write.

const (
	// writeCheck is how often a write is checked. No event reports that it is blocked.
	writeCheck = time.Millisecond
	// writeLimit is the time after which a write is assumed to wait for its client, if its socket cannot
	// be inspected.
	writeLimit = 100 * time.Millisecond
)

// awaitCheckingWrites is Loop.Await, and calls checkWrites at intervals, but never during isDone.
func (ns *Servers) awaitCheckingWrites(ctx context.Context, isDone func() bool, checkWrites func()) error {
	for ctx.Err() == nil {
		period, cancel := context.WithTimeout(ctx, writeCheck)
		err := ns.Loop.Await(period, isDone)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		checkWrites()
	}
	return ctx.Err()
}

// A writeWatch follows the writes of one connection.
type writeWatch struct {
	responses int64     // so far, including the one that is being written
	since     time.Time // when that write was first seen
}

// isBlocked reports whether the connection's write waits for the client. Call it only during a write.
func (w *writeWatch) isBlocked(c *Conn) bool {
	if isFull, isKnown := c.isFull(); isKnown {
		return isFull
	}
	if responses := c.input.responses.Load(); w.since.IsZero() || responses != w.responses {
		w.responses, w.since = responses, time.Now()
	}
	if time.Since(w.since) < writeLimit {
		return false
	}
	c.server.set.Journal.NoteTimeLimitIn(c.Scope(), "a call continues", writeLimit,
		fmt.Sprintf("client %q has not read a response of broker %d", display.Bounded(c.ClientID()), c.NodeID()))
	return true
}

// isFull reports whether the client must read before more can be written.
func (c *Conn) isFull() (isFull, isKnown bool) {
	switch nc := c.nc.(type) {
	case *memnet.Conn:
		return nc.Full(), true
	case syscall.Conn:
		return sockets.IsFull(nc)
	}
	return false, false
}
