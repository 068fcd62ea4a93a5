package inject

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// restartAfter acts as the operator who removes the cause of an error and restarts the process, which
// may have reacted by exiting with any status, or by ceasing to consume. The text is for the trace.
func (in *injector) restartAfter(r *request, e *permanentError, text string) {
	cl := r.client
	in.mu.Lock()
	mayKeepPosition := func(v schedule.Visit) bool {
		if e.fault.Kind == schedule.HTTPError { // its HTTP calls are the work itself
			return v.Process == r.Process && (schedule.IsFetch(v.API) || (v.API == fakekafka.External && !v.HTTP))
		}
		return v.Process == r.Process && v.API == fakekafka.External
	}
	resumes := cl.group != "" || in.baseline.CommitAfter > 0 || slices.ContainsFunc(in.rec.visits, mayKeepPosition)
	in.mu.Unlock()
	// A job that keeps no position and reports success has lost its records. A second run would
	// hide that.
	if resumes {
		cl.RestartAtExit()
	}
	go func() {
		expired := in.awaitLastAttempt(cl, e)
		close(e.over)
		if expired {
			in.rec.note(cl.process, text, false)
			in.terminate(cl)
		}
	}()
}

// committedIdle replaces the backoff of a process that has committed its input; see plan.Effort.ExpectsLoss.
const committedIdle = time.Second / 2

// awaitLastAttempt waits until the application has stopped its attempts, because it may drop
// the records after its last retry. It waits no longer than an outage, and reports false if the
// incarnation or the test ends first.
func (in *injector) awaitLastAttempt(cl *client, e *permanentError) bool {
	longest := max(in.limits.Outage, in.limits.Stall) + in.limits.Checkpoint
	if e.once() { // no run at full length follows, so even a short outage must leave time for a backoff
		longest += in.limits.Backoff
	}
	endsAtCommit, recheck := e.once() && in.limits.ExpectsLoss, longest
	if endsAtCommit {
		recheck = committedIdle / 5
	}
	for began := time.Now(); ; {
		in.mu.Lock()
		idle, group := time.Since(e.last), cl.group
		in.mu.Unlock()
		left := longest - time.Since(began)
		switch {
		case idle >= in.limits.Backoff, left <= 0 && e.once():
			return true
		case endsAtCommit && idle >= committedIdle && group != "" && in.k.Group(group).Lag() == 0:
			return true
		case left <= 0:
			if idle < in.limits.Stall || group == "" || in.k.Group(group).Lag() > 0 {
				in.mu.Lock()
				in.reachedLimit = append(in.reachedLimit, e.fault)
				in.mu.Unlock()
			}
			return true
		case !in.hold(cl, min(in.limits.Backoff-idle, left, recheck), nil):
			return false
		}
	}
}
