package inject

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file has what package judge may see and do while a run is in progress.

// Cluster returns the cluster of the run.
func (in *Injector) Cluster() *fakekafka.Cluster { return in.k }

// Fail fails the run. Failures are grouped by the first line of the text.
func (in *Injector) Fail(m Message) { in.t.add(m) }

// Running returns the controls of each application that runs or will be restarted.
func (in *Injector) Running() (all []core.Controls) {
	for _, cl := range in.running() {
		all = append(all, cl.Controls)
	}
	return all
}

// Observed summarizes the processes of the run so far.
func (in *Injector) Observed() plan.Baseline {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.observed()
}

// Visited reports whether match accepts one of the steps so far.
func (in *Injector) Visited(match func(schedule.Visit) bool) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.ContainsFunc(in.visits, match)
}

// Processes returns the latest incarnation of each application.
func (in *Injector) Processes() (all []*fakekafka.Process) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, cl := range in.latest {
		all = append(all, cl.process)
	}
	return all
}

// Used reports whether a step has named a topic. Unlike Visited, it covers every topic of a request.
func (in *Injector) Used(api fakekafka.API, topic string) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	for step := range in.namer.counts {
		if step.API == api && step.Resource == topic {
			return true
		}
	}
	return false
}

// Calls counts the external steps so far.
func (in *Injector) Calls() (n int) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for step, count := range in.namer.counts {
		if step.API == fakekafka.External {
			n += count
		}
	}
	return n
}

// Pending returns the faults whose step has not occurred.
func (in *Injector) Pending() schedule.Schedule {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Clone(in.pending)
}

// Done is closed when the run has been abandoned.
func (in *Injector) Done() <-chan struct{} { return in.t.ctx.Done() }

// Elapsed returns the time that the run has spent outside faults.
func (in *Injector) Elapsed() time.Duration { return in.clock.elapsed() }

// NoteEnd extends Baseline.Took to the time at which the applications finished their work.
func (in *Injector) NoteEnd(at time.Duration) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.took = max(in.took, at)
}

// NoteTimeout notes that the wait for the end of the run has expired. If stalled is not set, the
// applications have finished, and the wait was for missing output.
func (in *Injector) NoteTimeout(stalled bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.timedOut.Store(true)
	in.behind, in.judged = stalled, true
}

// Mark returns a function that removes the steps that follow this call from the result.
func (in *Injector) Mark() (forget func()) {
	in.mu.Lock()
	defer in.mu.Unlock()
	n := len(in.visits)
	return func() {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.visits = slices.Clone(in.visits[:n])
		for _, cl := range in.clients {
			cl.history.spans = slices.DeleteFunc(cl.history.spans, func(s *span) bool { return s.visit >= n })
		}
	}
}

// Starting returns how many processes have started within some time and have yet to make a step. It
// must not be called for a run in a bubble.
func (in *Injector) Starting(within time.Duration) (n int) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, cl := range in.latest {
		if cl.firstStep.IsZero() && !cl.ended() && time.Since(cl.started) < within {
			n++
		}
	}
	return n
}
