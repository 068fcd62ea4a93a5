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

	TimedOut bool // a wait reached its limit
	Stalled  bool // at that time the application had work left, so it need not have lost anything
	Skipped  bool
	Spoiled  bool
	Leaked   bool // goroutines remained in the bubble
	Frozen   bool // the run was abandoned because a mutex stopped the time of its bubble
	Stuck    bool // the run was abandoned and may still be executing
	Cut      bool // it was abandoned because of the test's deadline
}

// Completes reports whether the run went to its end with every fault of the schedule.
func (r Result) Completes(faults schedule.Schedule) bool {
	return len(r.Fired) == len(faults) && !r.Skipped && !r.Spoiled && !r.Cut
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
		TimedOut: in.timedOut.Load(), Stalled: in.timedOut.Load() && in.behind, Skipped: in.t.skipped, Spoiled: in.spoiled,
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
