package servicetest

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/exitnote"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file has the subtests that check unusual input, or one setting of the client.

// oddInput sends variants. One may remove the effect of an earlier input.
func oddInput(b *testbed) {
	b.checker.AllowUnknownLetters() // the letter of a variant may have nothing of its input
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

// checkAcks checks the writes of the probe.
func (s *suite) checkAcks(t *testing.T) outcome {
	switch writes := s.profile.requests; {
	case s.service.Out == "" && s.service.DeadLetter == "":
		t.Skip("the service writes to no topic")
	case !writes.HasWritten:
		t.Skip("cannot check, because the service has written to no topic in the probe")
	case writes.WeakTopic != "":
		headline := fmt.Sprintf("the service writes to %s with acks=%d, so the failure of a leader can lose output; use acks=all", writes.WeakTopic, writes.WeakAcks)
		return outcome{problems: []*report.Problem{{Kind: verdict.Risk, Signature: "acks", Headline: headline}}}
	}
	return outcome{}
}
