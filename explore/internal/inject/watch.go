package inject

// This file has what package cause needs from a run. Call both functions before the test starts.

// OnFailure makes the run call fn when it gets its first failure. fn must not use the cluster. It is
// called again if that failure was retracted.
func (in *Injector) OnFailure(fn func()) {
	in.t.mu.Lock()
	defer in.t.mu.Unlock()
	in.t.onFailure = fn
}

// OnEnd makes the run call fn after the test's cleanups, before the cluster closes.
func (in *Injector) OnEnd(fn func(failed bool)) { in.t.Cleanup(func() { fn(in.t.Failed()) }) }
