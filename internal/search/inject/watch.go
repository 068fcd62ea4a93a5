package inject

import "github.com/fakekafka/fakekafka/fakekafka"

// This file has what package cause needs from a run. Call both functions before the test starts.

// OnFailure makes the run call fn when it gets its first failure. fn must not use the cluster. It is
// called again if that failure was retracted.
func (in *Injector) OnFailure(fn func()) {
	in.t.mu.Lock()
	defer in.t.mu.Unlock()
	in.t.onFailure = fn
}

// OnDisconnect makes the run call fn before a fault closes the connection of a request. Call it before
// any process starts.
func (in *Injector) OnDisconnect(fn func(*fakekafka.Call)) { in.onDisconnect = fn }

// OnEnd makes the run call fn after the test's cleanups, before the cluster closes.
func (in *Injector) OnEnd(fn func(failed bool)) { in.t.Cleanup(func() { fn(in.t.Failed()) }) }
