package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/explore/internal/plan"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// This file has what package judge may see and do while a run is in progress.

// Cluster returns the cluster of the run.
func (in *Injector) Cluster() *fakekafka.Cluster { return in.k }

// Fail fails the run. Failures are grouped by the first line of the text.
func (in *Injector) Fail(text string) { in.t.add(Message{Text: text}) }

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

// RequestSteps counts the steps that are requests, and reports whether a process has yet to begin.
func (in *Injector) RequestSteps() (n int, starting bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for step, count := range in.namer.counts {
		if step.API != fakekafka.External && step.API != fakekafka.Metadata {
			n += count
		}
	}
	for _, cl := range in.latest {
		starting = starting || cl.firstStep.IsZero() && !cl.ended()
	}
	return n, starting
}
