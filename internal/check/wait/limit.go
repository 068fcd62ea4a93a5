package wait

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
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

// Limit returns the context of an Await call, which is about a group unless that is "". It ends
// after WaitLimit, or just before the test's deadline if that is earlier.
func (r *Runner) Limit(tb testing.TB, group string) (context.Context, context.CancelFunc) {
	o, remote := r.Cluster.Options, core.RemoteOf(tb)
	parent, length, isDefault := context.Background(), o.WaitLimit, !o.WaitLimitSet
	switch {
	case remote.WithoutLimit != nil:
		parent, length, isDefault = remote.WithoutLimit, core.DefaultWaitLimit, true
	case remote.Limit != nil:
		return context.WithCancel(remote.Limit)
	}
	longest := beforeDeadline(tb, longestWait)
	if grows := isDefault && group != "" && !r.Cluster.IsReal() && longest > length; !grows {
		if remote.Limit != nil {
			return context.WithCancel(remote.Limit)
		}
		return o.Limit(beforeDeadline(tb, length))
	}
	bounded, cancel := context.WithTimeout(parent, longest)
	ctx, end := context.WithCancelCause(bounded)
	// Most waits end sooner, and pay only for this timer.
	timer := time.AfterFunc(length-afterRebalance, func() {
		if r.awaitQuiet(ctx, group) {
			end(context.DeadlineExceeded)
		}
	})
	return &limit{ctx, span{time.Now(), length}}, func() {
		timer.Stop()
		cancel()
	}
}

// awaitQuiet waits until the group has not waited for a client for afterRebalance. It returns false if
// ctx ends first.
func (r *Runner) awaitQuiet(ctx context.Context, group string) bool {
	b := r.embedded()
	for {
		quiet, cancel := context.WithTimeout(ctx, afterRebalance)
		err := b.Loop.Await(quiet, func() bool { return b.Groups.AwaitsClient(group) })
		cancel()
		if err != nil {
			return ctx.Err() == nil && !errors.Is(err, eventloop.ErrClosed)
		}
		if b.Loop.Await(ctx, func() bool { return !b.Groups.AwaitsClient(group) }) != nil {
			return false
		}
	}
}

// limit is the context of a wait that can continue beyond its span.
type limit struct {
	context.Context
	span
}

// Err reports the end of the wait as a timeout, although it is a cancellation.
func (l *limit) Err() error {
	err := l.Context.Err()
	if err != nil && errors.Is(context.Cause(l.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}

// beforeDeadline shortens a limit so that a second is left to report a failure.
func beforeDeadline(tb testing.TB, limit time.Duration) time.Duration {
	if at, ok := TestDeadline(tb); ok {
		return min(limit, max(time.Until(at)-time.Second, time.Millisecond))
	}
	return limit
}

// TestDeadline returns when the test binary is killed. A bubble has no such time on its clock.
func TestDeadline(tb testing.TB) (at time.Time, ok bool) {
	t, has := tb.(interface{ Deadline() (time.Time, bool) })
	if !has || bubble.Active() {
		return time.Time{}, false
	}
	defer func() { _ = recover() }() // a TB of another framework may not implement it
	return t.Deadline()
}
