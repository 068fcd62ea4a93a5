package servicetest

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file has the workloads that go test -short runs too.

func backlog(b *testbed) {
	b.commitFirstOffsets()
	b.input.SendToAll(b.profile.backlog())
	if b.service.ExactlyOnce && b.profile.transactional {
		b.input.SendInTransactions(10, false)
		b.input.SendToAll(1)
	}
	b.event("one instance had started with a backlog of %d inputs, and nothing was disturbed", b.checker.Mark())
	b.start("a")
	b.awaitDone()
	b.event("a few inputs had followed the backlog, and nothing was disturbed")
	b.input.SendToAll(1) // a full batch must not be its last
	b.awaitDone()
	if b.service.Ordered && !b.checker.Summary().ComparedOrder && b.input.SendRepeatedKey() {
		b.awaitDone() // the backlog of a slow service may be too short to repeat a key
	}
	b.checkRisks()
}

// checkRisks logs what can go wrong in production although the test has passed.
func (b *testbed) checkRisks() {
	counts := b.checker.Summary()
	if b.service.Ordered && !counts.ComparedOrder {
		b.conclude(&report.Problem{
			Kind: verdict.Risk, Headline: "cannot check Service.Ordered, because no two inputs with one key had outputs with one key",
			Facts: []string{"let the keys of Service.Input repeat, or omit Ordered if the service changes the keys"},
		})
	}
	b.logUncheckedLetters()
}

func trickle(b *testbed) {
	b.input.SkipTo(true)
	early := b.input.SendOptional()
	b.event("one instance had started, in a group without committed offsets")
	b.start("a")
	deliver := func(what string, send func()) {
		b.awaitFetching() // again each time, because another member may have joined
		b.event("%s, and nothing was disturbed", what)
		send()
		b.awaitDone()
	}
	cycle := max(b.profile.latency+b.profile.commitLag, time.Millisecond) // a coarse clock can measure 0
	for range min(max(4*time.Second/cycle, 1), 12) {
		deliver("a single input had arrived", b.sendOne)
	}
	if b.input.SkipTo(false) { // a batch without any result needs its commit too
		deliver("a single input without a result had arrived", func() { b.input.Send(1) })
	}
	pause := time.Second + 2*b.profile.latency // its timer finds nothing to flush
	b.linger(pause, never)
	deliver(fmt.Sprintf("input had arrived after a pause of %s", pause.Round(time.Second)), func() { b.input.SendToAll(1) })
	b.observe([]*verdict.Input{{Number: early}}, nil)
	if !b.checker.IsHandled(early) {
		b.logRisk("a new group skipped the input that was sent before its start, as it does if it starts at the latest offset")
	}
}

func scaleOut(b *testbed) {
	b.startWorking("a")
	b.underTraffic(func() {
		b.pileUp()
		b.beginEvent(`instance "b" had started beside "a", which had work in progress`)
		b.start("b")
		b.settleFor(4*time.Second, "a", "b") // longer than the usual heartbeat interval
		b.requireRejoins("a", "b")
	})
	b.requireRecovery()
	if owners := b.owners(); len(owners) == 1 {
		b.t.Logf("servicetest: cannot check that both instances work, because the assignor gave all input to %s", owners[0])
	}
}

func rollingRestart(b *testbed) {
	b.startWorking("a", "b")
	replace := func(name, when string) {
		mustLeave := !b.staysByDesign(name)
		b.beginEvent("instance %q was told to stop %s, and was then started again", name, when)
		b.meanwhile(func() { _ = b.apps[name].Stop() })
		if mustLeave {
			b.checkLeft(name)
		}
		_ = b.apps[name].Restart()
		b.settle("a", "b")
	}
	b.underTraffic(func() {
		b.pileUp()
		replace(b.working("a"), "with work in progress")
		second := b.working("b")
		if b.holdAfterPoll(second) {
			replace(second, "between a poll and its check of ctx.Err")
			return
		}
		b.pileUp()
		replace(second, "with work in progress")
	})
	b.requireRecovery()
}

func zombie(b *testbed) {
	b.startWorking("a", "b")
	name := b.working("a")
	b.underTraffic(func() {
		b.pileUp()
		b.beginEvent("instance %q was paused with work in progress until its session expired, and was then resumed", name)
		resume := b.expire(name)
		// The other instance need not finish the takeover, because the zombie may hold a lock.
		b.linger(b.timeouts.Short, b.doneSoFar())
		resume()
		b.settle("a", "b")
	})
}

func brokerRestart(b *testbed) { outage(b, 10*time.Second, func(string) {}) }

// outage has a busy and an idle instance, because it reaches them through different calls. It calls
// during with the name of the busy one, when it has begun.
func outage(b *testbed, length time.Duration, during func(busy string)) {
	const moment = 2 * time.Second
	names := []string{"a", "b"}
	if !b.profile.joins { // a second instance would read the same partitions
		names = names[:1]
	}
	b.startWorking(names...)
	busy := b.working("a")
	idle := map[string]string{"a": "b", "b": "a"}[busy]
	fetches := b.k.On(fakekafka.Fetch).From(idle).Optional().Delay(5 * moment)
	b.input.SendToAll(1) // this ends the fetches that the rule has missed
	b.linger(moment, b.doneSoFar())
	b.underTraffic(func() {
		b.pileUp()
		b.window += b.unhandled() // so that input also arrives during the outage
		fetches.Remove()
		b.beginEvent("all brokers refused connections for %s", length)
		b.restartBrokers(length, func() { during(busy) })
	})
	if b.profile.joins {
		b.settle(names...)
	}
}

// brokenWrites lets commits pass while writes fail. An outage of the brokers would fail the commit
// that loses a record too.
func brokenWrites(b *testbed) {
	length := 3 * time.Second
	if b.service.runs(longBrokenWritesName) {
		length = briefOutage
	}
	writes := func() *fakekafka.FaultRule { return b.k.On(fakekafka.Produce).From("a").Optional() }
	breakWrites := func(d time.Duration, rules ...*fakekafka.FaultRule) {
		if b.part = ""; d == briefOutage {
			b.part = longBrokenWritesName
		}
		for range b.profile.inputFor(time.Second/4, 1, 3) {
			b.input.SendToAllValid()
		}
		b.linger(d+b.profile.latency, b.handledSoFar())
		for _, rule := range rules {
			rule.Remove()
		}
		b.input.SendToAllValid() // its commit passes over any input that the service has dropped
		b.awaitResults()
	}
	if len(b.known.invalid) == 0 {
		b.startWorking("a")
		b.disturb()
	} else { // this part is first, because the others could pass the only invalid input
		b.commitFirstOffsets()
		b.input.Send(sorted.Keys(b.known.invalid)[0])
		b.event("1 instance had started")
		b.start("a")
		b.awaitResults()
		b.disturb()
		var rules []*fakekafka.FaultRule
		for _, topic := range b.contract.DeadLetters {
			rules = append(rules, writes().Topic(topic).Drop())
		}
		b.event("each write of a dead letter had lost its connection for %s, while commits worked", length)
		b.input.Send(1)
		isHandled, hasActed := b.handledSoFar(), func(rule *fakekafka.FaultRule) bool { return rule.Count() > 0 }
		b.await(func() bool { return slices.ContainsFunc(rules, hasActed) || isHandled() })
		breakWrites(length, rules...)
	}
	if b.contract.Out != "" {
		b.event("one write had lost its connection before the broker stored it")
		breakWrites(time.Second, writes().Times(1).Drop())
		b.event("one write had lost its connection after the broker stored it")
		breakWrites(time.Second, writes().Times(1).LoseReply())
		b.event("each write had lost its connection for %s, while commits worked", length)
		breakWrites(length, writes().Drop())
	}
}
