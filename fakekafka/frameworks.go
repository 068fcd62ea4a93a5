package fakekafka

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// ReleaseAll ends every pause, isolation, hold and [Group.Lockstep], so that clients can close without
// blocking. It happens automatically before a test's cleanups run. Call it yourself before closing
// clients in a defer, in testify's TearDownTest or in Ginkgo's AfterEach, all of which run earlier.
func (k *Cluster) ReleaseAll() {
	if k.IsReal() {
		return
	}
	for _, h := range concurrent.Values(&k.holds) {
		h.Release()
	}
	k.endPauses()
	k.endLockstep()
}

// notePause records how to end a pause or isolation that began, and passes err through.
func (k *Cluster) notePause(err error, end func() error) error {
	if err == nil && k.tb != nil {
		concurrent.Append(&k.pauses, &end)
	}
	return err
}

// endPauses ends the pauses and isolations of this scope, or all of them outside a scope.
func (k *Cluster) endPauses() {
	for _, end := range concurrent.Values(&k.pauses) {
		concurrent.Remove(&k.pauses, end)
		if k.core.Prefix != "" {
			_ = (*end)() // the test may have ended it already
		}
	}
	if k.core.Prefix == "" {
		k.embedded().Faults.LiftPauses()
	}
}

func (k *Cluster) addHold(h *Hold) {
	concurrent.Append(&k.holds, h)
	k.releaseBeforeCleanups()
}

// releaseBeforeCleanups serves frameworks that do not signal the end of a test's function. While
// anything is paused or held, each call of the test registers a cleanup that releases it. Cleanups
// run in reverse order, so the latest one runs before those of the clients.
func (k *Cluster) releaseBeforeCleanups() {
	if !k.rearm || !k.untying.TryLock() { // releasing a hold leads here too
		return
	}
	defer k.untying.Unlock()
	held := slices.ContainsFunc(concurrent.Values(&k.holds), func(h *Hold) bool { return !h.letGo })
	if held || k.lockstep.Load() || len(concurrent.Values(&k.pauses)) > 0 {
		k.tb.Cleanup(func() { k.untie(journal.EventTestEnded) })
	}
}

// errorf fails the test and returns. Ginkgo's Errorf records the failure and then panics, which
// would crash the process on a broker goroutine, or cut the cluster's cleanup short.
func (k *Cluster) errorf(format string, args ...any) {
	k.tb.Helper()
	defer func() { _ = recover() }()
	k.tb.Errorf(format, args...)
}
