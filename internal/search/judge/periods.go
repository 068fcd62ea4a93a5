package judge

import (
	"slices"
	"time"
)

// This file derives the length of each wait from the first run. limit bounds the whole wait for the
// applications. The other periods are compared with idleTime, so each activity restarts them:
//
//	quietPeriod     no more output is expected
//	commitTimeout   no commit is expected either
//	resultTimeout   a wrong result is not expected to become right

const (
	// settleShare divides WaitLimit where no Workload sets the time to settle, and that time to give
	// the shortest quiet period.
	settleShare = 5
	// startupFactor allows for restarts, and for a machine that parallel runs keep busy.
	startupFactor = 5
)

// idleTime returns the time since the latest activity.
func (f *facts) idleTime() time.Duration { return f.now - f.active }

// expired reports whether the limit has been reached. It restarts when the applications catch up.
func (f *facts) expired() bool { return f.now-max(f.began, f.caughtUpAt) >= f.limit() }

// limit returns how long the applications may take to catch up.
func (f *facts) limit() time.Duration {
	d := f.waitLimit
	if f.bubble { // waiting costs nothing there
		d *= 2
	}
	if f.firstRun { // each stage of a topology may wait for the commit timer
		return d + 2*min(f.observed.CommitWait, f.waitLimit)
	}
	commits := time.Duration(f.faults) * f.baseline.CommitWait
	restarts := startupFactor * (f.baseline.Startup + f.slowdown())
	return f.capped(d+f.pace.took) + commits + restarts
}

// minQuietPeriod returns the idle time after which an application that writes before it commits is
// done.
func (f *facts) minQuietPeriod() time.Duration {
	switch {
	case f.command:
		return f.settle / settleShare
	case f.bubble:
		return time.Minute
	case f.observed.ShortTimers:
		return 300 * time.Millisecond
	}
	return 2 * time.Second
}

// quietPeriod returns the idle time after which no more output is expected. Where a commit does not
// show that, it exceeds the timer of an outbox or a cache.
func (f *facts) quietPeriod() time.Duration {
	d := f.minQuietPeriod()
	if f.firstRun && slices.Contains(f.guarantees, LastPerKey) {
		d = max(d, f.settle) // an intermediate value must not become the reference
	}
	if f.pace.late || f.pace.byResult || f.callsOut {
		d = max(d, f.pace.gap*3/2, f.baseline.WriteAfter*3/2)
	}
	return d + f.slowdown()
}

// commitTimeout returns the idle time after which no commit is expected. The first run has none.
func (f *facts) commitTimeout() time.Duration {
	shortest := min(f.settle, f.waitLimit/2) + f.slowdown()
	timers := max(f.baseline.CommitWindow(), f.pace.gap*5/4)
	return max(shortest, timers+f.quietPeriod())
}

// resultTimeout returns the idle time after which an incomplete or failing result is final.
func (f *facts) resultTimeout(r result) time.Duration {
	short := max(f.settle, f.waitLimit/settleShare, f.quietPeriod())
	long := f.capped(max(f.waitLimit, short))
	switch {
	case f.behind != nil && f.usage.received: // nothing shows that the applications have stopped retrying
		return long
	case r == failing || (f.firstRun && f.command): // the user sets this time with -settle
		return max(f.settle, f.pace.gap*3/2) + f.slowdown()
	case f.inMemory: // its time is usually virtual
		return long
	case f.callsOut && (f.pace.late || f.calledWhileIdle): // an outbox may wait for a lease to expire
		return long
	case !f.assigned: // each fault can make a consumer leave its group and wait before it joins again
		return f.capped(short*time.Duration(max(1, f.faults))) + f.slowdown()
	case f.usage.received || len(f.pace.consumers) == 0 || f.callsOut:
		return f.capped(short) + f.slowdown() // they may retry a write, but a client's backoff is shorter
	case f.pace.late:
		return f.capped(max(f.settle, f.quietPeriod()))
	}
	// The incarnations that received the records are gone, and so are their buffers.
	return min(short, max(f.quietPeriod(), f.baseline.WriteAfter*3/2+f.slowdown()))
}

// slowdown returns how much longer than in the first run a process has taken to start. It measures
// how busy the machine is, and lengthens each period.
func (f *facts) slowdown() time.Duration {
	if f.bubble || f.firstRun {
		return 0
	}
	return min(max(0, f.observed.Startup-f.baseline.Startup), f.waitLimit/settleShare)
}

// capped applies the limit of a run that repeats a known failure.
func (f *facts) capped(d time.Duration) time.Duration {
	if f.shortWait > 0 {
		return min(d, f.shortWait)
	}
	return d
}

// extendForFault lengthens a period while a fault is due. Other batches or an earlier fault can
// remove its step, so the wait must end.
func (f *facts) extendForFault(d time.Duration) time.Duration {
	if due, when := f.dueFault(); due {
		return d + max(d, when.idle*5/4)
	}
	return d
}

// dueFault reports whether a fault has yet to fire at a step of the first run, and when that step came.
func (f *facts) dueFault() (due bool, when timing) {
	for _, fault := range f.pending {
		t, known := f.pace.steps[fault.Step]
		due, when = due || known, timing{max(when.idle, t.idle), when.late || t.late}
	}
	return due, when
}
