package fakekafka

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/members"
)

// Many calls that start or close a client return only after its join. In lockstep, such a call keeps
// the test from reaching the wait that would admit the client. Admitting it after a timeout would let a
// timer decide, so the test is only told.

// lockstepTest implements coordinator.LockstepTest.
type lockstepTest struct {
	g       *Group
	noticed bool
}

func (t *lockstepTest) RunningWait() (time.Time, time.Duration) { return t.g.k.waits.FirstHalfOver() }

// Unattended gives its notice once.
func (t *lockstepTest) Unattended() {
	k := t.g.k
	if t.noticed || k.waits.WaitedWithin(members.UnattendedLimit) {
		return
	}
	t.noticed = true
	text := k.diagnose().Group(t.g.id).BlockedJoin()
	if k.tb == nil {
		k.embeddedNow().Log.Warn(text)
		return
	}
	k.tb.Log("fakekafka: " + text)
	if printsLog := testing.Testing() && flag.Parsed() && testing.Verbose(); !printsLog {
		k.printNow(text)
	}
}

// noticeBlockedJoins repeats that notice shortly before the test's deadline.
func (k *Cluster) noticeBlockedJoins() {
	if !k.lockstep.Load() {
		return
	}
	for _, text := range k.diagnose().BlockedJoins() {
		k.printNow(fmt.Sprintf("go test ends this test in %s; %s", deadlineMargin, text))
	}
}

// printNow bypasses the test's log. Without -v, go test prints that log when the test ends, and never
// if it kills the test.
func (k *Cluster) printNow(text string) {
	fmt.Fprintf(os.Stderr, "fakekafka: %s: %s\n", k.tb.Name(), text)
}
