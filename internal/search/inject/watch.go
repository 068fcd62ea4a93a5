package inject

import "github.com/fakekafka/fakekafka/fakekafka"

// This file has what package cause needs from a run. Call both functions before the test starts.

// OnFailure makes the run call fn when it gets its first failure. fn must not use the cluster. It is
// called again if that failure was retracted.
func (r *Run) OnFailure(fn func()) { r.t.OnFailure(fn) }

// OnDisconnect makes the run call fn before a fault closes the connection of a request. Call it
// before any process starts.
func (r *Run) OnDisconnect(fn func(*fakekafka.Call)) { r.faults.onDisconnect = fn }

// OnEnd makes the run call fn after the test's cleanups, before the cluster closes.
func (r *Run) OnEnd(fn func(failed bool)) { r.t.Cleanup(func() { fn(r.t.Failed()) }) }
