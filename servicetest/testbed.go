package servicetest

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/traffic"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A testbed is the service on one cluster. Its methods run on the goroutine of t. They ignore the
// errors of the cluster's controls, because those fail t themselves.
type testbed struct {
	conditions
	findings

	t        *capture.T
	k        *fakekafka.Cluster
	g        *fakekafka.Group
	contract verdict.Contract
	checker  *verdict.Checker
	input    *traffic.Sender
	observer *traffic.Observer

	apps       map[string]*fakekafka.App
	isStopped  map[string]bool // the instances that must stay down
	checks     checks
	calls      calls
	backoff    backoff
	maxMembers int           // that the group has had
	window     int           // waits send more input while fewer than this many results are missing
	gap        time.Duration // the least time between two such sends
	sentAt     time.Time
	past       []pastRules
	part       string // the name in Service.Skip of the part that is running, or ""
	isSettling bool   // it is waiting for a stable group
	early      earlyCommits
	aim        aim
}

// conditions are what a testbed gets from its suite.
type conditions struct {
	service   Service // after Setup
	rules     rules
	profile   profile
	known     knowledge
	seeds     churnSeeds
	began     faketime.Mark
	timeouts  wait.Timeouts
	stopLimit time.Duration     // in an outage
	ctx       context.Context   // its cancellation skips the run, and its deadline fails it
	faults    schedule.Schedule // of a run of the search
}

func (s *suite) newTestbed(ctx context.Context, r rules, known knowledge) *testbed {
	c := conditions{
		service: s.service, rules: r, profile: s.profile, known: known, seeds: s.seeds,
		timeouts: s.timeouts, stopLimit: s.stopLimit, began: s.began, ctx: ctx,
	}
	if r.waitsLong {
		c.timeouts.Short = c.timeouts.Long
	}
	return &testbed{
		conditions: c, apps: map[string]*fakekafka.App{}, isStopped: map[string]bool{},
		early: earlyCommits{isWatched: s.service.runs(aimedCrashName)},
	}
}

// run plays a workload, and gives the verdict.
func (b *testbed) run(t *capture.T, k *fakekafka.Cluster, play func(*testbed)) {
	b.t, b.k = t, k
	defer b.noteEnd()
	b.setUp()
	play(b)
	b.finish()
}

func (b *testbed) setUp() {
	s, err := b.service.forCluster(b.t, b.k)
	if err != nil {
		b.misuse("%v", err)
	}
	if b.t.Failed() {
		b.t.FailNow()
	}
	partitions := b.k.Topic(s.In).Partitions()
	if partitions == 0 {
		b.misuse("the topic Service.In does not exist; add fakekafka.Topic(%q, 4) to Service.Options", s.In)
	}
	b.service, b.g = s, b.k.Group(s.Group)
	b.contract = verdict.Contract{
		In: s.In, Out: s.Out, DeadLetters: s.deadLetters(), ExactlyOnce: s.ExactlyOnce,
		Partitions: partitions, Matching: traffic.View(b.k, s.Out), Invalid: b.known.invalid,
		Ordered: s.Ordered && !b.rules.ignoresOrder, RequiresEarlyInput: b.rules.requiresEarlyInput,
		AcceptsUndoneCommits: s.acceptsMovedBack(),
	}
	source := traffic.Source{Input: s.Input, Output: s.Output, DeadLetterOf: s.DeadLetterOf}
	if s.Stored != nil {
		source.Stored = func(i int) (got, want int) {
			paced(b.t, b.k, "Stored", func(t testing.TB) { got, want = s.Stored(t, b.k, i) })
			return got, want
		}
	}
	b.checker = verdict.New(b.contract)
	b.observer = traffic.NewObserver(b.t, b.k, s.Group, b.contract, source)
	b.input = traffic.NewSender(b.t, b.k, s.In, source, func(in verdict.Input) {
		b.observer.Sent(in.Number)
		b.check(b.checker.Sent(in))
	})
	if len(b.faults) > 0 {
		b.disturb()
	}
}

// pastRules still apply to the inputs with a number below end.
type pastRules struct {
	rules
	end int
}

// setRules changes the rules for the instances, and for the inputs that follow.
func (b *testbed) setRules(r rules) {
	b.past, b.rules = append(b.past, pastRules{b.rules, b.input.Next()}), r
	core.Of(b.k).Options.Harness.AcceptsErrors.Store(r.restarts != noRestart)
}

// disturb tells the checker that the service has a reason to repeat or park input from now on.
func (b *testbed) disturb() {
	if b.rules.duplicates != forbidden {
		b.checker.Disturb()
	}
}

// commitFirstOffsets makes a client that starts at the latest offset read all input.
func (b *testbed) commitFirstOffsets() {
	offsets := map[int32]int64{}
	for p := range int32(b.contract.Partitions) {
		offsets[p] = 0
	}
	_ = b.g.SetCommitted(b.service.In, offsets)
}

func (b *testbed) start(name string) {
	var app *fakekafka.App
	paced(b.t.Source(name), b.k, "Start", func(t testing.TB) { app = b.service.Start(t, b.k, name) })
	if app == nil || app.Process() == nil || app.Process().Name() != name {
		b.misuse("Service.Start must return the result of k.Go or k.Exec, called with the name %q", name)
	}
	b.apps[name] = app
}

// restart starts an instance that is down, or has never run.
func (b *testbed) restart(name string) {
	delete(b.isStopped, name)
	if app := b.apps[name]; app != nil {
		_ = app.Restart()
	} else {
		b.start(name)
	}
}

// end stops instances at the same time, and keeps them down.
func (b *testbed) end(names ...string) {
	var wg sync.WaitGroup
	for _, name := range names {
		b.isStopped[name] = true
		if app := b.apps[name]; b.rules.endsWithCrash || b.known.stopFails {
			wg.Go(app.Crash)
		} else {
			wg.Go(func() { _ = app.Stop() })
		}
	}
	b.meanwhile(wg.Wait)
}

// startWorking starts instances, and waits until they share the group and have handled some input.
func (b *testbed) startWorking(names ...string) {
	b.commitFirstOffsets()
	b.event("%s had started", textfmt.Count(len(names), "instance"))
	for _, name := range names {
		b.start(name)
	}
	if len(names) > 1 {
		b.disturb()
		b.settle(names...)
		return
	}
	b.input.SendToAllValid()
	b.awaitResults()
}

// sendOne sends the next input that has a result.
func (b *testbed) sendOne() {
	if !b.input.SkipTo(true) {
		b.misuse("there is nothing to check, because %d inputs in a row have no output and no effect", traffic.SampleSize)
	}
	b.input.Send(1)
}

// underTraffic sends input before, during and after an event. Meanwhile, writes and commits take as
// long as on a distant cluster, so that even a fast service always has work in progress.
func (b *testbed) underTraffic(event func()) {
	defer b.delayWork(2 * wait.PollInterval)()
	b.window = b.profile.inputFor(time.Second, 4, 24)
	b.disturb()
	event()
	b.window = 0
	b.input.SendToAll(1)
}

// pileUp gives the instances more work than they have begun. When it returns, a write or commit of
// each is still delayed. Call beginEvent next.
func (b *testbed) pileUp() {
	const moment = 100 * time.Millisecond
	b.endEvent()
	defer b.delayWork(3 * moment)()
	for range 2 {
		b.input.SendToAll(b.window / 2)
		b.linger(moment, never)
	}
}

// delayWork delays each write and commit that arrives before the call of end.
func (b *testbed) delayWork(d time.Duration) (end func()) {
	return b.delay(d, fakekafka.Produce, fakekafka.OffsetCommit)
}

// finish gives the verdict. It stops the instances, because a shutdown can write too.
func (b *testbed) finish() {
	if b.rules.ignoresCommits {
		b.awaitResults()
	} else {
		b.provokeStaleCommits(time.Second + 2*b.profile.commitLag)
		b.awaitDone()
	}
	if slices.Contains(b.service.Skip, rollingRestartName) { // the user accepts a failing stop
		core.Of(b.k).Options.Harness.AcceptsErrors.Store(true)
	}
	b.endEvent()
	b.note(report.Note{Text: "the instances were stopped at the end", IsFinal: true})
	b.end(sorted.Keys(b.apps)...)
	if !b.rules.ignoresRemovals {
		b.observe(b.checker.Inputs(), nil)
	}
	b.requireKnownLetters()
	if !b.rules.ignoresRemovals && !b.rules.allowsExpiry {
		b.check(b.checker.Close())
	}
	b.checkRetryAcks()
	if len(b.noted) > 0 {
		return
	}
	b.t.Logf("servicetest: %s", b.summary())
}
