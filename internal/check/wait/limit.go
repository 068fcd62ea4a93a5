package wait

import (
	"context"
	"errors"
	"math"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// A limit does not count the time that the broker itself takes, so a wait can outlast it:
//
//   - Every limit grows by the time for which lockstep delays an admission for a starting process.
//   - The default limit also grows while a group waits for its next target assignment, or its members
//     may have yet to find a new partition. A group's own wait also continues while a rebalance waits
//     for a live client, which at the default timers of some clients takes longer than that limit.
//
// The deadline of a context and the timeout of an HTTP request are exact.
const (
	// longestWait bounds a wait with the default limit.
	longestWait = time.Minute
	// afterChange is how long it continues after a change. Clients back off between two steps of a
	// rebalance, and they have yet to fetch and commit after the last.
	afterChange = 5 * time.Second
)

// Subject is what a wait is about, as far as that extends its default limit. It may be empty.
type Subject struct {
	Group string
	// IsDelayed reports whether the broker delays what the wait needs. It is ignored for a group.
	IsDelayed func() bool
}

// Limit returns the context of an Await call. It ends after WaitLimit, or just before the test's
// deadline if that is earlier. TestFailed ends it too.
func (r *Runner) Limit(tb testing.TB, about Subject) (context.Context, context.CancelFunc) {
	began := time.Now()
	timed, length, cancel := r.timeLimit(tb, about, began)
	ctx, end := context.WithCancel(timed)
	return &limit{ctx, span{began, length, end}, timed}, cancel
}

// timeLimit returns a context that ends when a wait's time is over, and the time that it has at least.
func (r *Runner) timeLimit(tb testing.TB, about Subject, began time.Time) (context.Context, time.Duration, context.CancelFunc) {
	o, remote := r.Cluster.Options, core.RemoteOf(tb)
	parent, length, isDefault := context.Background(), o.WaitLimit, !o.WaitLimitSet
	switch {
	case remote.WithoutLimit != nil && !r.Cluster.IsReal():
		parent, length, isDefault = remote.WithoutLimit, core.DefaultWaitLimit, true
	case remote.Limit != nil:
		ctx, cancel := context.WithCancel(remote.Limit)
		return ctx, timeLeft(ctx), cancel
	case o.Search != nil || r.Cluster.IsReal():
		ctx, cancel := o.Limit(beforeDeadline(tb, length))
		return ctx, timeLeft(ctx), cancel
	}
	longest, lead := time.Duration(math.MaxInt64), time.Duration(0)
	if isDefault {
		longest, lead = longestWait, afterChange
	}
	bounded, cancel := context.WithTimeout(parent, beforeDeadline(tb, longest))
	ctx, end := context.WithCancelCause(bounded)
	// Most waits end sooner, and pay only for this timer.
	timer := time.AfterFunc(length-lead, func() {
		r.awaitAdmissionDelay(ctx, began, length-lead)
		switch {
		case !isDefault:
		case about.Group != "":
			r.awaitQuietGroup(ctx, about.Group)
		default:
			r.awaitQuietGroups(ctx, about.IsDelayed)
		}
		end(context.DeadlineExceeded) // it has no effect if ctx has ended
	})
	return ctx, beforeDeadline(tb, length), func() {
		timer.Stop()
		cancel()
	}
}

// awaitAdmissionDelay waits until d has passed since began outside delayed admissions, or ctx ends.
func (r *Runner) awaitAdmissionDelay(ctx context.Context, began time.Time, d time.Duration) {
	for b := r.embedded(); ; {
		var delay time.Duration
		b.Loop.Inspect(func() { delay = b.Groups.AdmissionDelay(r.Cluster.Prefix, began) })
		// While the delay lasts, no time counts. The minimum keeps that from becoming a busy loop.
		const minSleep = time.Millisecond
		if left := d + delay - time.Since(began); left <= 0 || concurrent.ClosedWithin(ctx.Done(), max(left, minSleep)) {
			return
		}
	}
}

// awaitQuietGroup waits until a group has not been changing for afterChange, or ctx ends.
func (r *Runner) awaitQuietGroup(ctx context.Context, group string) {
	b, checker := r.embedded(), progress.NewChecker(r.Cluster.Backend, r.Cluster.Prefix, 0)
	isChanging := func() bool {
		return checker.AwaitsClient(group) || checker.AwaitsTarget(group) || checker.HasNewPartitions(group)
	}
	for ctx.Err() == nil {
		quiet, cancel := context.WithTimeout(ctx, afterChange)
		err := b.Loop.Await(quiet, isChanging)
		if err != nil {
			<-quiet.Done() // if the cluster has closed, the wait reports that and not a timeout
		}
		if cancel(); err != nil {
			return
		}
		_ = b.Loop.Await(ctx, func() bool { return !isChanging() })
	}
}

// awaitQuietGroups is awaitQuietGroup for all groups of the scope. A rebalance counts only if it follows
// a wait for a target. It samples the groups, because reading all of them after each turn would slow
// the loop down. A change that is shorter than the interval has not used up the limit. isDelayed
// counts as a change too, and may be nil.
func (r *Runner) awaitQuietGroups(ctx context.Context, isDelayed func() bool) {
	const interval = 250 * time.Millisecond
	b, checker := r.embedded(), progress.NewChecker(r.Cluster.Backend, r.Cluster.Prefix, 0)
	changing := map[string]bool{}
	for end := time.Now().Add(afterChange); time.Now().Before(end); {
		if concurrent.ClosedWithin(ctx.Done(), min(interval, time.Until(end))) {
			return
		}
		if isDelayed != nil && isDelayed() {
			end = time.Now().Add(afterChange)
		}
		b.Loop.Inspect(func() {
			for _, id := range r.Cluster.GroupIDs() {
				changing[id] = checker.AwaitsTarget(id) || (changing[id] && checker.AwaitsClient(id))
				if changing[id] || checker.HasNewPartitions(id) {
					end = time.Now().Add(afterChange)
				}
			}
		})
	}
}

// limit is the context of an Await call.
type limit struct {
	context.Context
	span
	timed context.Context // its parent, which TestFailed does not end
}

// drainLimit returns the context for reading the requests that clients have written. TestFailed
// does not end it. Otherwise a check that holds would fail too, and name the broker as the cause.
func drainLimit(ctx context.Context) context.Context {
	if l, ok := ctx.(*limit); ok {
		return &limit{l.timed, l.span, l.timed}
	}
	return ctx
}

// Err reports the end of the time as a timeout, although it may be a cancellation.
func (l *limit) Err() error {
	err := l.Context.Err()
	if err != nil && errors.Is(context.Cause(l.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}

// beforeDeadline shortens a limit so that a second is left to report a failure.
func beforeDeadline(tb testing.TB, limit time.Duration) time.Duration {
	if at, ok := testDeadline(tb); ok {
		return min(limit, max(time.Until(at)-time.Second, time.Millisecond))
	}
	return limit
}

// RealTimeLeft returns the real time until the test binary is killed. It reports false in a bubble
// and in a run of a search.
func RealTimeLeft(tb testing.TB) (time.Duration, bool) {
	if _, isTest := tb.(*testing.T); isTest && faketime.Enabled && !bubble.Active() {
		return faketime.TimeLeft()
	}
	at, ok := testDeadline(tb)
	return time.Until(at), ok
}

// testDeadline returns when the test binary is killed. A virtual clock has no such time.
func testDeadline(tb testing.TB) (at time.Time, ok bool) {
	t, has := tb.(interface{ Deadline() (time.Time, bool) })
	if !has || bubble.Active() {
		return time.Time{}, false
	}
	defer func() { _ = recover() }() // a TB of another framework may not implement it
	return t.Deadline()
}
