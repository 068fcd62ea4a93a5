package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Result is the outcome of one run.
type Result struct {
	Baseline plan.Baseline // what this run has shown

	Fired        schedule.Schedule
	Overtook     schedule.Schedule // the stalls that ended in a crash
	ReachedLimit schedule.Schedule // the stalls and outages that reached their limit
	// Unproven has the fired faults that missed their aim: a TakePartitions that moved no partition, or
	// a RestartBefore that no write followed. The run can fail because of them, but is not a pass.
	Unproven  schedule.Schedule
	Obstacles []string // where and why TakePartitions has moved nothing
	Visits    []schedule.Visit
	Truncated bool
	Processes int // the number that the test has started
	// PollFollowed means that records have followed those that came with an UnreadablePartition.
	PollFollowed bool
	Redeployed   bool // the search has stopped a process gracefully

	Failure  *capture.Message  // the first one
	Symptoms []symptom.Symptom // of all failures
	Timeline string
	Logs     []string
	Later    []string // see capture.Result
	Focus    report.Focus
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
	Invalid                // a fault failed halfway, so the run means nothing
	Killed                 // Windows turned a graceful stop into a kill, so the run says nothing about its schedule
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
	return r.Ending == Finished && len(r.Fired) == len(faults) && len(r.Unproven) == 0
}

// result returns a snapshot of the run. The receiver is nil if the run has not begun.
func (r *Run) result() Result {
	if r == nil {
		return Result{}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	reported := r.t.Result()
	res := Result{
		Baseline:     r.observed(),
		Fired:        slices.Clone(r.faults.fired),
		Overtook:     slices.Clone(r.faults.overtook),
		ReachedLimit: slices.Clone(r.faults.reachedLimit),
		Unproven:     slices.Clone(r.faults.unproven),
		Obstacles:    slices.Clone(r.faults.obstacles),
		Visits:       r.rec.overtakenVisits(r.faults.fired),
		Truncated:    r.rec.truncated,
		Processes:    len(r.rec.latest),
		PollFollowed: r.faults.failedPolls.followed,
		Redeployed:   len(r.faults.redeployed) > 0,
		Logs:         reported.Log,
		Later:        reported.Later,
		Chart:        r.chart,
	}
	if r.timedOut.Load() {
		res.Wait = Expired
		if r.behind {
			res.Wait = Stalled
		}
	}
	switch {
	case r.faults.invalid:
		res.Ending = Invalid
	case slices.ContainsFunc(r.faults.redeployed, func(inc *incarnation) bool { return inc.MissedStop() }):
		res.Ending = Killed
	case reported.Skipped:
		res.Ending = Skipped
	}
	if reported.Failure != nil && res.Ending != Invalid && res.Ending != Killed {
		res.Failure, res.Symptoms = reported.Failure, reported.Symptoms
		res.Timeline, res.Focus.Timeline = r.rec.trace.format()
		res.Focus.Log = reported.Focus
	}
	return res
}

// observed returns what the run has shown so far. The caller holds mu.
func (r *Run) observed() plan.Baseline {
	b := r.rec.baseline()
	b.Took, b.UsesRetention, b.Archived = r.took, r.usedRetention.Load(), r.archived
	return b
}
