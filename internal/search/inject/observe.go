package inject

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file has what package judge may see and do while a run is in progress.

// Cluster returns the cluster of the run.
func (r *Run) Cluster() *fakekafka.Cluster { return r.k }

// Fail fails the run. Failures are grouped by the first line of the text.
func (r *Run) Fail(m capture.Message) { r.t.Add(m) }

// Note adds an event to the timeline.
func (r *Run) Note(who, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rec.trace.add(who, text, false)
}

// Running returns the controls of each application that runs or will be restarted.
func (r *Run) Running() (all []core.Controls) {
	for _, inc := range r.rec.running() {
		all = append(all, inc.Controls)
	}
	return all
}

// Observed summarizes the processes of the run so far.
func (r *Run) Observed() plan.Baseline {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.observed()
}

// Visited reports whether match accepts one of the steps so far.
func (r *Run) Visited(match func(schedule.Visit) bool) bool { return r.rec.visited(match) }

// Processes returns the latest incarnation of each application.
func (r *Run) Processes() []*fakekafka.Process { return r.rec.processes() }

// Used reports whether a step has named a topic. Unlike Visited, it covers every topic of a request.
func (r *Run) Used(api fakekafka.API, topic string) bool { return r.rec.used(api, topic) }

// Calls counts the external steps so far.
func (r *Run) Calls() int { return r.rec.countCalls() }

// Pending returns the faults whose step has not occurred.
func (r *Run) Pending() schedule.Schedule {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.faults.pending)
}

// Disturbing reports whether a TakePartitions is in progress.
func (r *Run) Disturbing() bool { return r.faults.disturbance.inProgress() }

// Done is closed when the run has been abandoned.
func (r *Run) Done() <-chan struct{} { return r.t.Context().Done() }

// Elapsed returns the time that the run has spent outside faults.
func (r *Run) Elapsed() time.Duration { return r.clock.elapsed() }

// NoteEnd extends Baseline.Took to the time at which the applications finished their work.
func (r *Run) NoteEnd(at time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.took = max(r.took, at)
}

// NoteTimeout notes that the wait for the end of the run has expired. If stalled is not set, the
// applications have finished, and the wait was for missing output.
func (r *Run) NoteTimeout(stalled bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.timedOut.Store(true)
	r.behind = stalled
	r.judged = true
}

// Mark returns a function that removes the steps that follow this call from the result.
func (r *Run) Mark() (forget func()) { return r.rec.mark() }

// BeforeFirstStep returns how many processes have started within some time and have yet to make a
// step. It must not be called for a run in a bubble.
func (r *Run) BeforeFirstStep(within time.Duration) int { return r.rec.beforeFirstStep(within) }

// MarkLog makes the run's log show where the faults and restarts of its timeline happened.
func (r *Run) MarkLog() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rec.trace.mark = r.t.Mark
}
