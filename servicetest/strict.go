package servicetest

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/exitnote"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file has the subtests that need Service.Strict, because some services fail them by design.

// oddInput sends variants. One may remove the effect of an earlier input.
func oddInput(b *testbed) {
	b.startWorking("a")
	note := exitnote.Start(os.Stderr) // a panic on a goroutine of the service ends the test binary
	b.t.Cleanup(note.Discard)
	sending := func(name string, r fakekafka.Record) {
		b.event("a record with %s had arrived: %s", name, r)
		note.Set(fmt.Sprintf("servicetest: the latest variant of %s was a record with %s: %s", b.t.Name(), name, r))
	}
	for b.input.SendVariant(b.written(), sending) {
		b.awaitResults()
	}
}

// written returns the topics to which the service writes.
func (b *testbed) written() []string {
	return slices.DeleteFunc(append([]string{b.contract.Out}, b.contract.DeadLetters...), func(topic string) bool { return topic == "" })
}

func abortedInput(b *testbed) {
	b.commitFirstOffsets()
	round, _ := b.input.Round()
	if b.input.SendCompacted(2*round) == 0 {
		b.t.Log("servicetest: cannot check the gaps that compaction leaves, because the input has no keys")
	}
	b.event("one instance had started on a log with gaps from compaction")
	b.start("a")
	b.awaitDone()
	for _, commit := range []bool{true, false} {
		if commit {
			b.event("input had arrived in committed transactions, whose markers leave gaps in the offsets")
		} else {
			b.event("input had arrived in aborted transactions, followed by valid input")
		}
		b.input.SendInTransactions(round, commit)
		b.input.SendToAllValid()
		b.awaitDone()
	}
}

func newGroup(b *testbed) {
	b.input.SendToAllValid()
	b.event("the first instance of a new group had started, with input waiting")
	b.start("a")
	if b.profile.joins {
		b.awaitFetching()
	} else {
		b.awaitFetch()
	}
	b.input.SendToAll(1) // its commit shows at once that the earlier input is lost
}

func cleanStop(b *testbed) {
	const (
		rounds = 3 // a commit timer may fire just before a stop
		moment = time.Second / 2
	)
	b.startWorking("a")
	members := 0
	for range rounds {
		b.linger(moment, b.doneSoFar()) // the acknowledgement follows the result
		members = max(members, len(b.g.State().Members))
		b.event(`instance "a" was stopped when it was idle and all results were visible, and was then started again`)
		b.meanwhile(func() { _ = b.apps["a"].Restart() })
		b.input.SendToAllValid()
		b.awaitResults()
	}
	if max(members, len(b.g.State().Members)) > 1 && !b.service.ExactlyOnce {
		b.t.Log("servicetest: cannot check for duplicates after a stop, because the members of the instance may repeat input while they join")
	}
}

const (
	longOutageTime   = 50 * time.Second // franz-go retries for up to 45 s
	defaultStopLimit = 30 * time.Second // the default of Kubernetes
)

// franzLeave is the function in which franz-go's Close waits for the brokers.
const franzLeave = goroutines.FranzGo + "pkg/kgo.(*Client).LeaveGroupContext"

// longOutage stops the busy instance and starts it again, while the idle one must outlast the outage.
func longOutage(b *testbed) {
	outage(b, longOutageTime, func(busy string) {
		b.linger(time.Second, never) // its requests have begun to fail
		app, stopped := b.apps[busy], make(chan struct{})
		b.event("instance %q was told to stop during an outage of %s, and was then started again", busy, longOutageTime)
		go func() {
			defer close(stopped)
			_ = app.Stop()
		}()
		b.t.Cleanup(func() { <-stopped })
		if !b.linger(b.stopLimit, func() bool { return concurrent.Closed(stopped) }) {
			p := &report.Problem{
				Kind: verdict.SlowStop, Instance: busy,
				Headline: fmt.Sprintf("instance %q has not returned within %s of its stop, which began while the brokers were unreachable", busy, b.stopLimit),
				Facts:    []string{fmt.Sprintf("to accept a slower stop, put a WaitLimit above %s in Service.Options", b.stopLimit)},
			}
			if label, _ := core.Of(b.k).Resources(app.Process()); label.IsIn(franzLeave) {
				p.Cause = report.SlowCloseOfFranzGo
			}
			w := diagnose.Wait{For: diagnose.ProcessesOnly, Process: b.k.Name(busy), Unfinished: true}
			b.reportWait(p, nil, w, nil)
			app.Crash()
		}
		<-stopped
		_ = app.Restart()
		b.event("all brokers refused connections for %s", longOutageTime)
	})
}

// checkAcks checks the writes of the probe.
func (s *suite) checkAcks(t *testing.T) outcome {
	switch writes := s.profile.requests; {
	case s.service.Out == "" && s.service.DeadLetter == "":
		t.Skip("the service writes to no topic")
	case !writes.HasWritten:
		t.Skip("cannot check, because the service has written to no topic in the probe")
	case writes.WeakTopic != "":
		headline := fmt.Sprintf(weakAcks+"; use acks=all", writes.WeakTopic, writes.WeakAcks)
		return outcome{problems: []*report.Problem{{Kind: verdict.Risk, Signature: "acks", Headline: headline}}}
	}
	return outcome{}
}

const weakAcks = "the service writes to %s with acks=%d, so the failure of a leader can lose output"
