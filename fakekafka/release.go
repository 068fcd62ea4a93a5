package fakekafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// ReleaseAll ends every pause, isolation, hold and [Group.Lockstep], so that clients can close
// without blocking. It happens automatically before a test's cleanups run. Call it yourself before
// closing clients in a defer, in testify's TearDownTest or in Ginkgo's AfterEach, all of which run
// earlier.
func (k *Cluster) ReleaseAll() {
	if k.IsReal() {
		return
	}
	for _, h := range concurrent.Values(&k.holds) {
		h.Release()
	}
	k.endPauses()
	k.endLockstep()
	k.settle()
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
	if !k.noEndSignal || !k.releaseMu.TryLock() { // releasing a hold leads here too
		return
	}
	defer k.releaseMu.Unlock()
	held := slices.ContainsFunc(concurrent.Values(&k.holds), func(h *Hold) bool { return !h.autoReleased })
	if held || k.lockstep.Load() || len(concurrent.Values(&k.pauses)) > 0 {
		k.tb.Cleanup(func() { k.releaseBlocks(journal.EventTestEnded) })
	}
}

// errorf fails the test and returns. Ginkgo's Errorf records the failure and then panics, which
// would crash the process on a broker goroutine, or cut the cluster's cleanup short.
func (k *Cluster) errorf(format string, args ...any) {
	k.tb.Helper()
	defer func() { _ = recover() }()
	k.tb.Errorf("%s", textfmt.Shorten(fmt.Sprintf(format, args...)))
}

// departedWatch ends EvictDeparted, whose timers could keep a bubble from reporting a deadlock.
const departedWatch = 2 * time.Minute

// releaseAtEnd releases every pause, isolation and hold as soon as the test function returns. The
// cluster's own cleanup would be too late: cleanups run in reverse order, so clients close first,
// and a client that gets no response takes a minute or two to close.
func (k *Cluster) releaseAtEnd() {
	done := make(chan struct{})
	ctx := testContext(k.tb)
	// Ginkgo returns a new context each time, and cancels it in an ordinary cleanup.
	k.noEndSignal = ctx.Done() == nil || ctx.Done() != testContext(k.tb).Done()
	cleaningUp, cleanedUp := context.WithCancel(context.Background())
	ctx, end := context.WithCancel(ctx)
	released := make(chan struct{})
	k.beginRelease = func() {
		end()
		select {
		case <-released:
		case <-cleaningUp.Done():
		}
	}
	stop := context.AfterFunc(ctx, func() {
		defer close(done)
		k.releaseBlocks(journal.EventTestEnded)
		close(released)
		watch, cancel := context.WithTimeout(cleaningUp, departedWatch)
		defer cancel()
		k.embedded().Controls.EvictDeparted(watch, k.core.Prefix)
	})
	k.finishRelease = func() {
		defer end()
		cleanedUp()
		if stop() {
			k.releaseBlocks(journal.EventTestEnded)
			return
		}
		<-done
	}
}

// deadlineMargin is how long before the test's deadline its pauses and holds are released.
const deadlineMargin = 2 * time.Second

// releaseBeforeDeadline unblocks a test that would otherwise hang until go test kills it, which
// discards the test's log. The usual cause is a deferred Close of a client that is paused or held.
// Shortly before the deadline it fails the test, names the blocks and releases them.
func (k *Cluster) releaseBeforeDeadline() {
	left, ok := wait.RealTimeLeft(k.tb)
	if !ok {
		return
	}
	done := make(chan struct{})
	stop := faketime.AfterReal(left-deadlineMargin, func() {
		defer close(done)
		k.noticeBlockedJoins()
		blocks := k.activeBlocks()
		stalls := k.registryStalls()
		for _, f := range stalls {
			blocks = append(blocks, f.String())
		}
		if len(blocks) == 0 {
			return
		}
		k.errorf("fakekafka: go test ends this test in %s. It may be blocked by its own pauses or holds: %s. Releasing them. "+
			"If a deferred Close is blocked, close that client in t.Cleanup", deadlineMargin, strings.Join(blocks, "; "))
		k.releaseBlocks(journal.EventDeadline)
		for _, f := range stalls {
			f.Release()
		}
	})
	finishRelease := k.finishRelease
	k.finishRelease = func() {
		if !stop() {
			<-done
		}
		finishRelease()
	}
}

// releaseBlocks releases the test's holds, pauses, isolations and lockstep, and records the reason
// in the timeline. It notes what each hold was blocking, for reportEnd.
func (k *Cluster) releaseBlocks(reason groups.EventKind) {
	k.releaseMu.Lock()
	defer k.releaseMu.Unlock()
	holds := slices.DeleteFunc(concurrent.Values(&k.holds), func(h *Hold) bool { return h.autoReleased })
	var names []string
	for _, h := range holds {
		names = append(names, h.Name())
		h.autoReleased = true
	}
	k.embedded().Faults.NoteEnd(reason, names, k.scope)
	for _, h := range holds {
		if blocked, what := k.blockedBy(h); blocked {
			h.blockedAtEnd = what
		}
		// Unlike Release, this keeps the hold in k.holds, so that reportEnd finds it.
		h.once.Do(h.open)
	}
	k.endPauses()
	k.endLockstep()
}

// testContext returns a context that ends when the test function returns. The TB of another
// framework may not implement Context.
func testContext(tb testing.TB) (ctx context.Context) {
	defer func() {
		if recover() != nil {
			ctx = context.Background()
		}
	}()
	return tb.Context()
}

// activeBlocks describes the stopped brokers, the pauses, the isolations and the holds that block
// something.
func (k *Cluster) activeBlocks() []string {
	blocks := k.embedded().Faults.Disturbances(k.core.Prefix)
	for _, h := range concurrent.Values(&k.holds) {
		if blocked, what := k.blockedBy(h); blocked {
			blocks = append(blocks, h.Name()+" holds "+what)
		}
	}
	return blocks
}
