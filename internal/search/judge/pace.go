package judge

import (
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/schemas"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file derives the length of each wait from the first run.

// pace is how the applications ended the first run.
type pace struct {
	groups    int
	consumers map[string]bool // the names of the processes that consume

	// uncommitted has the topics that a group is assigned but never commits, although it commits its
	// input: the changelogs of Quix Streams.
	uncommitted []string
	// byResult is set if the lag never reached 0, so that only the result shows the end of a run.
	byResult   bool
	fetchedAll bool // in that case, the applications did receive all of their input
	lags       bool // a group had input that it had not committed

	late bool          // the result changed after the applications had caught up, or they have no group
	gap  time.Duration // the longest rest before a change of the result
	took time.Duration // from the end of the test to the last activity

	steps map[schedule.Step]timing
}

// timing is when a step came.
type timing struct {
	rest time.Duration // since the last activity
	late bool          // the applications had caught up
}

const (
	// settleShare divides WaitLimit where no Workload sets the time to settle, and that time to give
	// the shortest quiet period.
	settleShare = 5
	// startupFactor allows for restarts, and for a machine that parallel runs keep busy.
	startupFactor = 5
)

// baseline returns what the first run has shown, or shows so far.
func (w *watch) baseline() plan.Baseline {
	if w.learning() {
		return w.in.Observed()
	}
	return w.in.Baseline
}

// slowdown returns how much longer than in the first run a process has taken to start. It measures
// how busy the machine is, and lengthens each period of rest.
func (w *watch) slowdown() time.Duration {
	if w.in.Bubble || w.learning() {
		return 0
	}
	return min(max(0, w.in.Observed().Startup-w.in.Baseline.Startup), w.waitLimit/settleShare)
}

// limit returns how long the applications may take to catch up.
func (w *watch) limit() time.Duration {
	b, d := w.baseline(), w.waitLimit
	if w.in.Bubble { // waiting costs nothing there
		d *= 2
	}
	if w.learning() { // each stage of a topology may wait for the commit timer
		return d + 2*min(b.CommitWait, w.waitLimit)
	}
	return w.shortened(d+w.pace.took) + time.Duration(len(w.in.Schedule))*b.CommitWait + startupFactor*(b.Startup+w.slowdown())
}

// shortened applies the limit of a run that repeats a known failure.
func (w *watch) shortened(d time.Duration) time.Duration {
	if w.in.Limits.Wait > 0 {
		return min(d, w.in.Limits.Wait)
	}
	return d
}

// settle returns how long the applications may take for what follows their last commit.
func (w *watch) settle() time.Duration {
	if w.workload != nil {
		return w.workload.Settle()
	}
	return w.waitLimit / settleShare
}

// shortestQuiet returns the rest after which an application that writes before it commits is done.
func (w *watch) shortestQuiet() time.Duration {
	switch {
	case w.workload != nil:
		return w.settle() / settleShare
	case w.in.Bubble:
		return time.Minute
	case w.in.Observed().ShortTimers:
		return 300 * time.Millisecond
	}
	return 2 * time.Second
}

// quiet returns the rest after which no more output is expected. Where a commit does not show that,
// it outlasts the timer of an outbox or a cache.
func (w *watch) quiet() time.Duration {
	d := w.shortestQuiet()
	if w.learning() && slices.ContainsFunc(w.promises, func(p Promise) bool { return p.Guarantee == LastPerKey }) {
		d = max(d, w.settle()) // an intermediate value must not become the reference
	}
	if w.pace.late || w.pace.byResult || w.callsOut() {
		d = max(d, w.pace.gap*3/2, w.in.Baseline.WriteAfter*3/2)
	}
	return d + w.slowdown()
}

// silence returns the rest after which no commit is expected either.
func (w *watch) silence() time.Duration {
	b := w.baseline()
	return max(min(w.settle(), w.waitLimit/2)+w.slowdown(), max(b.Outlasting(), w.pace.gap*5/4)+w.quiet())
}

// patience returns the rest after which a result that is still wrong is final.
func (w *watch) patience(unfinished error) time.Duration {
	short := max(w.settle(), w.waitLimit/settleShare, w.quiet())
	switch {
	case w.behind != nil && w.usage.received: // nothing shows that the applications have stopped retrying
		return w.shortened(max(w.waitLimit, short))
	case unfinished != errIncomplete || w.learning() && w.workload != nil:
		return max(w.settle(), w.pace.gap*3/2) + w.slowdown()
	case w.in.InMemory:
		return w.shortened(max(w.waitLimit, short))
	case w.callsOut() && (w.pace.late || w.in.Calls() > w.calls): // an outbox may wait for a lease to expire
		return w.shortened(max(w.waitLimit, short))
	case !w.assigned(): // each fault can make a consumer leave its group and wait before it joins again
		return w.shortened(short*time.Duration(max(1, len(w.in.Schedule)))) + w.slowdown()
	case w.usage.received || len(w.pace.consumers) == 0 || w.callsOut():
		return w.shortened(short) + w.slowdown() // a client's backoff is shorter
	case w.pace.late:
		return w.shortened(max(w.settle(), w.quiet()))
	}
	// The incarnations that received the records are gone, and so are their buffers.
	return min(short, max(w.quiet(), w.in.Baseline.WriteAfter*3/2+w.slowdown()))
}

// callsOut reports whether the applications use a system that could hold an outbox.
func (w *watch) callsOut() bool {
	return w.in.Visited(func(v schedule.Visit) bool {
		return v.API == fakekafka.External && !strings.HasPrefix(v.Resource, schemas.StepPrefix)
	})
}

// due reports whether a fault has yet to fire at a step of the first run, and when that step came.
func (w *watch) due() (due bool, when timing) {
	for _, f := range w.in.Pending() {
		t, known := w.pace.steps[f.Step]
		due, when = due || known, timing{max(when.rest, t.rest), when.late || t.late}
	}
	return due, when
}

// beforeFault lengthens a period of rest while a fault is due. Other batches or an earlier fault can
// remove its step, so the wait must end.
func (w *watch) beforeFault(d time.Duration) time.Duration {
	if due, when := w.due(); due {
		return d + max(d, when.rest*5/4)
	}
	return d
}

// mayWorsen reports whether a complete result needs a quiet period, although the applications have
// caught up.
func (w *watch) mayWorsen() bool {
	_, when := w.due()
	return when.late || w.learning() || len(w.pace.uncommitted) > 0 || w.workload != nil && w.pace.late ||
		slices.ContainsFunc(w.promises, func(p Promise) bool {
			return p.Guarantee == LastPerKey || p.Guarantee == ExactlyOnce && len(w.in.Schedule) > 0
		})
}
