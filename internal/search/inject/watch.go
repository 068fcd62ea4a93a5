package inject

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// Watcher receives the events of a run, each at a fixed point relative to the faults. Package cause
// implements it. Its methods are called concurrently, and also for clients that are not processes.
type Watcher interface {
	// Started is called before an incarnation runs.
	Started(p core.Process, c core.Controls)
	// Step wraps an External step. It must return the result of inject, which applies the faults and
	// runs its argument unless they prevent that. That argument must return the result of fn.
	Step(p core.Process, name string, fn func() error, inject func(func() error) error) error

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
