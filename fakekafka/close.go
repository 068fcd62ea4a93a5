package fakekafka

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Close closes all connections and listeners and waits for the cluster's goroutines. It may be
// called more than once. [Start] registers it as a cleanup.
//
// Close first does what the end of a test does, for the cluster's test and those of its scopes. It
// releases their holds and stops their processes. A failed shutdown, a hold that still blocks a request
// or a violation of [NoLeaks] fails the test. Close crashes the processes instead if they belong to a
// cluster from [New], or if a hook or a process calls it.
//
// Close cancels [Call.Context] and waits up to 5 s for hooks and other callbacks. One that takes
// longer fails the test, or is logged under [New]. If a hook calls Close, it waits for none.
func (k *Cluster) Close() {
	if k.core.Prefix != "" {
		return
	}
	k.helper.Helper()
	k.catchUp()
	tests := k.withScopes()
	// A stop would wait for the hook or the process that has made this call.
	calledByProcess := slices.ContainsFunc(tests, func(c *Cluster) bool { return c.apps.marksCaller() })
	if !calledByProcess && !eventloop.InCallback() && k.core.Backend.CheckOpen() == nil {
		endInstances(tests)
		if k.tb != nil && k.core.Options.NoLeaks {
			k.checkLeaks("at the test's call of Close, which it can leave to the end of the test")
		}
	}
	k.abort()
}

// withScopes returns the cluster and its scopes whose tests have not ended, oldest first.
func (k *Cluster) withScopes() []*Cluster {
	all := []*Cluster{k}
	for _, scope := range concurrent.Values(&k.openScopes) {
		all = append(all, scope.withScopes()...)
	}
	return all
}

// endInstances follows the order of a test's end: all releases precede the stops, which begin with the
// latest application.
func endInstances(tests []*Cluster) {
	var all []*App
	for _, k := range tests {
		k.closing.Store(true)
		for _, a := range concurrent.Values(&k.apps.ofTest) {
			a.cleaningUp.Store(true)
			all = append(all, a)
		}
	}
	for _, k := range tests {
		if k.beginRelease != nil {
			k.beginRelease()
		}
	}
	for _, a := range slices.Backward(all) {
		a.k.helper.Helper()
		a.stopAtEnd()
	}
}

// abort crashes the processes that still run, and closes the cluster.
func (k *Cluster) abort() {
	k.aborting.Store(true)
	var crashes sync.WaitGroup
	for _, c := range k.withScopes() {
		c.apps.crashAll(&crashes)
	}
	crashes.Wait()
	k.core.StopRegistry()
	if err := k.core.Backend.Close(); err != nil {
		k.logger().Error("fakekafka: closing the cluster", "err", err)
	}
	k.runOnClose()
}

// isAborting reports whether abort was called on the cluster, or on the cluster of the scope.
func (k *Cluster) isAborting() bool {
	return k.aborting.Load() || (k.parent != nil && k.parent.isAborting())
}
