package servicetest

import (
	"context"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file gives the verdict after an aimed crash.

// requireNoLoss waits for the input that was sent before the recovery from the crash. More input keeps
// arriving, because an outbox may need that to wake up.
func (b *testbed) requireNoLoss() {
	defer b.checker.Waive()
	b.timeouts.Short = b.timeouts.Long
	if name := concurrent.Load(&b.aim.victim).Name(); b.isStopped[name] {
		b.restart(name)
	}
	mark, isHandled := b.checker.Mark(), b.handledSoFar()
	hasReturned := !b.profile.joins
	b.window, b.gap = b.unhandled()+b.profile.backlog(), time.Second
	defer func() { b.window = 0 }()
	b.linger(b.timeouts.Long, func() bool {
		hasReturned = hasReturned || slices.ContainsFunc(b.aim.news(), b.isReturnOfVictim)
		return hasReturned || isHandled()
	})
	began := time.Now()
	b.awaitRetries(isHandled)
	why := b.tryAwait(mark, isHandled)
	seemsLost := func() bool {
		return hasReturned && b.checker.Unfinished(mark).Kind == verdict.Lost && b.checker.HasResultSince(mark)
	}
	if why != nil && seemsLost() && b.began.RealTimers() == "" { // a run that logs only a risk need not wait
		why = b.awaitLease(mark, isHandled, began, *why)
	}
	if why == nil {
		b.t.Logf("servicetest: no input was lost after this event: %s", b.observer.LatestNote())
		return
	}
	f := b.checker.Unfinished(mark)
	switch {
	case !seemsLost():
		b.logRisk("cannot check for a loss, because the service had not recovered %s after this event: %s", why.waited, b.observer.LatestNote())
	case b.began.RealTimers() != "":
		b.logRisk("input %d may be lost after this event: %s; %s", f.Input.Number, b.observer.LatestNote(), b.began.RealTimers())
	default:
		b.reportUnfinished(f, why)
	}
}

// awaitLease extends a wait that has given up, because an outbox may hide the rows of a crashed instance
// until their lease ends. It returns nil if the results appear.
func (b *testbed) awaitLease(mark verdict.Mark, isHandled func() bool, began time.Time, why giveUp) *giveUp {
	limit, isCut := leaseLimit(b.ctx, time.Since(began))
	b.gap = 10 * time.Second // an hour of the usual input would take seconds of real time
	resumed := time.Now()
	b.rest(limit, func() bool { return isHandled() || b.floodedTopic() != "" })
	why.waited, why.isCut = why.waited+time.Since(resumed).Round(time.Second), isCut
	return b.confirm(&why, mark, isHandled)
}

// leaseLimit returns how much longer to wait for a lease, and whether the deadline of ctx has shortened
// that time. In virtual time, the whole wait lasts as long as one for a retry.
func leaseLimit(ctx context.Context, waited time.Duration) (limit time.Duration, isCut bool) {
	const realLimit, forReport = 3 * time.Minute, 5 * time.Second
	if faketime.Enabled {
		return longestTimer - waited, false
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline)-forReport < realLimit {
		return time.Until(deadline) - forReport, true
	}
	return realLimit, false
}

func (b *testbed) isReturnOfVictim(e fakekafka.Event) bool {
	isJoin := e.Kind == groups.EventJoined || e.Kind == groups.EventReplaced
	return isJoin && e.ClientID == concurrent.Load(&b.aim.victim).Name()
}
