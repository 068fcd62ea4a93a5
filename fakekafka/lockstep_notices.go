package fakekafka

import (
	"flag"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/members"
)

// Many calls that start or close a client return only after its join. In lockstep, such a call keeps
// the test from reaching the wait that would admit the client. Admitting it after a timeout would let a
// timer decide, so the test is only told.

// waitActivity records when a test is in one of the cluster's waits.
type waitActivity struct {
	running atomic.Int32
	ended   atomic.Int64 // when the last one ended, in Unix nanoseconds
}

func (w *waitActivity) begin() { w.running.Add(1) }

func (w *waitActivity) end() {
	w.ended.Store(time.Now().UnixNano())
	w.running.Add(-1)
}

func (w *waitActivity) within(d time.Duration) bool {
	return w.running.Load() > 0 || time.Since(time.Unix(0, w.ended.Load())) < d
}

// unattendedNotice returns the function that the control loop calls while joins wait and the test asks
// for no size. It gives its notice once.
func (g *Group) unattendedNotice() func() {
	k, given := g.k, false
	return func() {
		if given || k.waits.within(members.UnattendedLimit) {
			return
		}
		given = true
		text := k.diagnose().Group(g.id).BlockedJoin()
		if k.tb == nil {
			k.embedded().Log.Warn(text)
			return
		}
		k.tb.Log("fakekafka: " + text)
		if printsLog := testing.Testing() && flag.Parsed() && testing.Verbose(); !printsLog {
			k.printNow(text)
		}
	}
}

// noticeBlockedJoins repeats that notice shortly before the test's deadline.
func (k *Cluster) noticeBlockedJoins() {
	if !k.lockstep.Load() {
		return
	}
	for _, text := range k.diagnose().BlockedJoins(k.core.Prefix) {
		k.printNow(fmt.Sprintf("go test ends this test in %s; %s", deadlineMargin, text))
	}
}

// printNow bypasses the test's log. Without -v, go test prints that log when the test ends, and never
// if it kills the test.
func (k *Cluster) printNow(text string) {
	fmt.Fprintf(os.Stderr, "fakekafka: %s: %s\n", k.tb.Name(), text)
}
