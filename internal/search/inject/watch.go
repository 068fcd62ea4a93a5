package inject

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// Watcher receives the events of a run, each at a fixed point relative to the faults. Package cause
// implements it. Its methods are called concurrently, and also for clients that are not processes.
type Watcher interface {
	ProcessWatcher
	RequestWatcher
	OutcomeWatcher
}

// StepInjector applies the faults of an External step. It calls step, unless a fault prevents that.
type StepInjector = func(step func() error) error

// ProcessWatcher is the part of a [Watcher] that receives the events of processes.
type ProcessWatcher interface {
	// Started is called before an incarnation runs.
	Started(p core.Process, c core.Controls)
	// Step wraps an External step, whose body is fn. It must return inject(fn). To observe the body
	// apart from the faults, it may replace fn with a function that returns the result of fn.
	Step(p core.Process, name string, fn func() error, inject StepInjector) error
}

// RequestWatcher is the part of a [Watcher] that follows each request through the faults.
type RequestWatcher interface {
	// Arrived is called for each request, before a fault holds or fails it.
	Arrived(c *fakekafka.Call)
	// Released is called for a Produce that no fault holds any more, unless a fault has rejected all
	// of it. It is also called before a fault closes the connection of any request.
	Released(c *fakekafka.Call)
	// Handled is called when a request has been handled or rejected, before a fault holds, rewrites or
	// drops its response. A Produce with acks=0 has no response.
	Handled(c *fakekafka.Call)
	// Fetched is called for each Fetch response after a fault has rewritten it, but only if the
	// schedule has an UnreadablePartition.
	Fetched(c *fakekafka.Call)
}

// OutcomeWatcher is the part of a [Watcher] that receives the failure of a run, and the end of the run
// and of its scopes.
type OutcomeWatcher interface {
	// ScopeEnding is called before the topics of a scope are deleted.
	ScopeEnding(k *fakekafka.Cluster, prefix string)
	// Failed is called at the run's first failure, and again if that failure was retracted. It must
	// not use the cluster.
	Failed()
	// Ended is called after the test's cleanups, before the cluster closes.
	Ended(k *fakekafka.Cluster, failed bool)
}

// OnEnd makes the run call fn after the test's cleanups, before the cluster closes. Call it before
// the test starts.
func (r *Run) OnEnd(fn func(failed bool)) { r.t.Cleanup(func() { fn(r.t.Failed()) }) }

// watchOutcome passes the failure and the end of the run to its watcher.
func (r *Run) watchOutcome() {
	if r.Watcher != nil {
		r.t.OnFailure(r.Watcher.Failed)
		r.OnEnd(func(failed bool) { r.Watcher.Ended(r.k, failed) })
	}
}
