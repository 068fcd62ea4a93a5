package fakekafka

import (
	"github.com/fakekafka/fakekafka/internal/core"
)

// NoProcessErrors fails the test if a process of [Cluster.Go] returns an error, or a child of
// [Cluster.Exec] exits with a failure. The process is not restarted, and the test's Await calls end at
// once. Without this option, a restart can hide that a service keeps failing. It applies to a cluster
// with its scopes, or to one scope.
//
// An error during [App.Stop] or at the end of the test counts too, unless it only reports the
// cancellation or the signal that stopped the process. A crashed process may return anything. In a
// search of package explore, the option applies only to the runs without faults.
//
// A child that ends because the test cancels its [os/exec.CommandContext] does not fail the test. The
// test's log names a process whose shutdown cannot be checked, such as a child that its context
// kills, or a worker behind a start script.
//
// A cluster from [New] has no test to fail, so start its processes in a [Cluster.Scope].
func NoProcessErrors() Option {
	return core.Set(func(o *core.Options) { o.NoProcessErrors = true })
}

// errorsFail reports whether NoProcessErrors applies now. A closed cluster causes errors by itself.
func (k *Cluster) errorsFail() bool {
	if h := k.core.Options.Harness; h != nil && h.AcceptsErrors.Load() {
		return false
	}
	return k.core.Options.NoProcessErrors && !k.hasFaults() && k.core.Backend.CheckOpen() == nil
}

func (k *Cluster) childPanicsFail() bool {
	h := k.core.Options.Harness
	return h != nil && h.ChildPanicsFail && !k.hasFaults()
}
