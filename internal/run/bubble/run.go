package bubble

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// DrainTime is the virtual time in which the goroutines of closed clients finish their backoffs
// before a bubble ends.
const DrainTime = 2 * time.Minute

// Test is like synctest.Test, but fails only t where that would hang or panic: if the bubble
// freezes or deadlocks, or if goroutines remain after the cleanups and DrainTime. If f skips its
// test, t is skipped. The goroutines of a failed bubble cannot be ended and stay blocked.
//
// withholding names the test's pauses and holds, for the report of a freeze. It is called from
// outside the bubble.
func Test(t *testing.T, f func(*testing.T), withholding func() []string) {
	t.Helper()
	problem, passed, skipped := defaultLimits.run(t, f, withholding)
	switch {
	case problem != "":
		t.Fatal("fakekafka: " + problem)
	case !passed:
		t.FailNow()
	case skipped:
		t.SkipNow()
	}
}

// Deadlocked reports whether a panic of synctest.Test means that blocked goroutines remain.
func Deadlocked(panicked any) bool { return strings.HasPrefix(fmt.Sprint(panicked), "deadlock:") }

func (l limits) run(t *testing.T, f func(*testing.T), withholding func() []string) (problem string, passed, skipped bool) {
	var (
		id                atomic.Uint64
		ended, abandoned  atomic.Bool
		returned, didSkip atomic.Bool
		panicked          any
		done, neverClosed = make(chan struct{}), make(chan struct{})
	)
	go func() {
		defer close(done)
		defer func() { panicked = recover() }()
		synctest.Test(t, func(t *testing.T) {
			id.Store(uint64(Current()))
			t.Cleanup(func() { // runs last, also after a panic
				ended.Store(true)
				didSkip.Store(t.Skipped())
				time.Sleep(DrainTime)
				Settle()
				if abandoned.Load() {
					// The bubble has thawed, but reporting to a test that has ended would panic.
					// A channel from outside also stops its time for good.
					<-neverClosed
				}
			})
			f(t)
		})
		returned.Store(true) // synctest.Test calls FailNow if the test failed
	}()

	s, frozenFor := l.watch(func() ID { return ID(id.Load()) }, done)
	switch {
	case frozenFor > 0:
		abandoned.Store(true)
		EmptyPools()
		problem = s.frozenReport(frozenFor, withholding())
		if ended.Load() {
			problem += "\n  - The test and its cleanups have ended. Close what it left open."
		}
	case panicked == nil:
	case !Deadlocked(panicked):
		panic(panicked)
	case ended.Load():
		problem = fmt.Sprintf("goroutines are still blocked %s of virtual time after the end of the bubble's test:\n%s\n"+
			"Close every client, and stop every goroutine that the test starts, with defer or t.Cleanup.", DrainTime, snapshotOf(ID(id.Load()), dump()).remaining())
	default:
		problem = "the bubble is deadlocked: every goroutine is blocked and no timer is pending:\n" + snapshotOf(ID(id.Load()), dump()).remaining()
	}
	return problem, returned.Load(), didSkip.Load()
}
