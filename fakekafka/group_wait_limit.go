package fakekafka

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/core"
)

// At the default timers of some clients, a healthy rebalance takes longer than the default limit. A
// group's wait without an explicit limit therefore continues while the group waits for a live client.

const (
	// longestWait bounds such a wait.
	longestWait = time.Minute
	// afterRebalance is how long it continues afterwards. Clients back off between two steps of a
	// rebalance, and they have yet to fetch and commit after the last.
	afterRebalance = 5 * time.Second
)

// runWait is Cluster.runWait for a wait for the group.
func (g *Group) runWait(tb testing.TB, wait func(ctx context.Context) error) {
	tb.Helper()
	parent, isDefault := context.Background(), !g.k.core.Options.WaitLimitSet
	if core.RemoteLimit(tb) != nil {
		parent = core.RemoteWithoutLimit(tb)
		isDefault = parent != nil
	}
	longest := beforeDeadline(tb, longestWait)
	if !isDefault || g.k.IsReal() || longest <= core.DefaultWaitLimit {
		g.k.runWait(tb, wait)
		return
	}
	bounded, cancel := context.WithTimeout(parent, longest)
	defer cancel()
	ctx, end := context.WithCancelCause(bounded)
	defer end(nil)
	// Most waits end sooner, and pay only for this timer.
	defer time.AfterFunc(core.DefaultWaitLimit-afterRebalance, func() {
		if g.awaitQuiet(ctx) {
			end(context.DeadlineExceeded)
		}
	}).Stop()
	g.k.runWaitIn(defaultLimit{ctx}, tb, wait)
}

// awaitQuiet waits until the group has not waited for a client for afterRebalance. It returns false if
// ctx ends first.
func (g *Group) awaitQuiet(ctx context.Context) bool {
	b := g.k.embedded()
	for {
		quiet, cancel := context.WithTimeout(ctx, afterRebalance)
		err := b.Loop.Await(quiet, func() bool { return b.Groups.AwaitsClient(g.id) })
		cancel()
		if err != nil {
			return ctx.Err() == nil && !errors.Is(err, eventloop.ErrClosed)
		}
		if b.Loop.Await(ctx, func() bool { return !b.Groups.AwaitsClient(g.id) }) != nil {
			return false
		}
	}
}

// defaultLimit is the context of a wait that can continue beyond the default limit.
type defaultLimit struct{ context.Context }

// Err reports the end of the wait as a timeout, although it is a cancellation.
func (c defaultLimit) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}
