package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Result is the outcome of one run.
type Result struct {
	Baseline plan.Baseline // what this run has shown

	Fired     schedule.Schedule
	Overtook  schedule.Schedule // the stalls that ended in a crash
	Outlasted schedule.Schedule // the stalls and outages that reached their limit
	Visits    []schedule.Visit
	Truncated bool

	Failure  *Message // the first one
	Timeline string
	Logs     []string
	Chart    []byte

	Ending Ending
	Wait   Wait
	Leaked bool // goroutines remained in the bubble
}

// Ending is how a run ended. It does not say whether the run has failed.
type Ending int

const (
	Finished Ending = iota // the test and its cleanups returned
	Skipped                // the test called Skip
	Spoiled                // a fault failed halfway, so the run means nothing
	Frozen                 // it was abandoned because a mutex stopped the time of its bubble
	Stuck                  // it was abandoned with a failure, and may still be executing
	Cut                    // it was abandoned, or never begun, because the search had ended
)

// Wait is how the waits for the application ended.
type Wait int

const (
	InTime  Wait = iota
	Expired      // one reached its limit after the application had finished its work
	Stalled      // one reached its limit while the application had work left, so it need not have lost anything
)

// TimedOut reports whether a wait reached its limit.
func (r Result) TimedOut() bool { return r.Wait != InTime }

// Completes reports whether the run went to its end with every fault of the schedule.
func (r Result) Completes(faults schedule.Schedule) bool {
	return r.Ending == Finished && len(r.Fired) == len(faults)
}

// result returns a snapshot of the run. The injector is nil if the run has not begun.
func (in *Injector) result() Result {
	if in == nil {
		return Result{}
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.t.mu.Lock()
	defer in.t.mu.Unlock()
	res := Result{
		Baseline: in.observed(), Fired: slices.Clone(in.fired), Overtook: slices.Clone(in.overtook), Outlasted: slices.Clone(in.outlasted),
		Visits: in.overtakenVisits(), Truncated: in.truncated, Logs: in.t.log.lines(), Chart: in.chart,
	}
	if in.timedOut.Load() {
		res.Wait = Expired
		if in.behind {
			res.Wait = Stalled
		}
	}
	if in.spoiled {
		res.Ending = Spoiled
	} else if in.t.skipped {
		res.Ending = Skipped
	}
	if len(in.t.failures) > 0 && !in.spoiled {
		first := in.t.failures[0]
		first.err = nil // it may refer to the whole cluster
		res.Failure, res.Timeline = &first, in.trace.String()
	}
	return res
}

// observed summarizes the processes of the run. The caller holds mu.
func (in *Injector) observed() plan.Baseline {
	b := plan.Baseline{
		Members: map[plan.Membership]int{}, Groups: map[string]string{}, Processes: len(in.latest), Starts: len(in.clients),
		Calls:       in.calls.snapshot(),
		ShortTimers: true, Took: in.took, Exclusive: in.exclusive,
	}
	for p, cl := range in.clients {
		for group, n := range cl.joins {
			key := plan.Membership{Process: p.Name(), Group: group}
			b.Members[key] = max(b.Members[key], n)
		}
		if cl.group != "" {
			b.Groups[p.Name()] = cl.group
		}
		if !cl.firstStep.IsZero() {
			b.Startup = max(b.Startup, cl.firstStep.Sub(cl.started))
		}
		b.CommitWait = max(b.CommitWait, cl.commitWait)
		b.CommitAfter, b.WriteAfter = max(b.CommitAfter, cl.commitAfter), max(b.WriteAfter, cl.writeAfter)
	}
	for _, v := range in.visits {
		if v.API != fakekafka.External && !in.adapted[v.Process] {
			b.ShortTimers = false
		}
	}
	return b
}
