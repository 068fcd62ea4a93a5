package servicetest

import (
	"cmp"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/run/cputime"
	"github.com/fakekafka/fakekafka/internal/run/gobuild"
	"github.com/fakekafka/fakekafka/servicetest/internal/traffic"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// knowledge is what an undisturbed run has shown about the results of the service. It does not change
// once other runs read it, so that their verdicts do not depend on timing.
type knowledge struct {
	invalid   map[int]bool          // see verdict.Contract.Invalid
	problems  map[verdict.Kind]bool // that lose nothing
	stopFails bool                  // a graceful stop would end each run before its verdict
}

// with adds what a testbed has seen.
func (k knowledge) with(b *testbed) knowledge {
	invalid, problems := map[int]bool{}, map[verdict.Kind]bool{}
	maps.Copy(invalid, k.invalid)
	maps.Copy(invalid, b.checker.Invalid())
	maps.Copy(problems, k.problems)
	for _, p := range b.noted {
		problems[p.Kind] = true
	}
	return knowledge{invalid, problems, k.stopFails}
}

// probe sends the first records, reports their problems, and sets the fields of the suite. It returns
// false unless the first record has got its result.
func (s *suite) probe() bool {
	s.t.Helper()
	var p profile
	var probed *testbed // set once the first record has its result
	stalled, hasOmitted := false, false
	first := subtest{name: "the probe", role: baseline, rules: rules{ignoresCommits: true}, play: func(b *testbed) {
		p.measureStart(b)
		probed = b
		p.measureCommit(b)
		stalled = !p.measurePace(b)
		hasOmitted = b.input.Next() > int(b.checker.Mark())
		if hasOmitted { // probeInvalid sends every kind of invalid input, and checks the letters
			b.checker.AllowUnknownLetters()
		}
		if len(b.contract.DeadLetters) > 0 && !hasOmitted {
			b.timeouts = p.extend(b.timeouts)
			b.input.Send(p.backlog() - b.input.Next())
			awaitLetters(b)
		} else if stalled { // a subtest reports that, after the full wait
			b.interrupt("the service has stalled")
		}
	}}
	cpuBefore := childrensCPU()
	o := s.onCluster(s.ctx, s.t, first, false)
	cpu := childrensCPU()
	if probed != nil {
		s.known = s.known.with(probed)
		s.known.stopFails = probed.isStopped["a"] && o.has(verdict.Other)
		p.requests, p.calls = probed.observer.Settings(), probed.calls.seen()
		s.setPace(p, cpu-cpuBefore)
	}
	s.print(s.t, first, o)
	if hasOmitted && s.service.DeadLetter != "" && s.aborted.Err() == nil {
		s.probeInvalid(first)
	}
	switch {
	case o.skipped && !stalled:
		s.t.Skip(strings.Join(o.log, "\n"))
	case probed == nil:
		return false
	case !testing.Verbose() || len(o.problems) > 0: // a failure must come first
	case stalled:
		s.t.Log("servicetest: cannot measure the pace of the service, because it stalled after its first record")
	}
	s.logPace()
	return true
}

// probeInvalid sends the input of Backlog on a new cluster. On the first one, an input that the probe
// has omitted would follow later inputs of its key.
func (s *suite) probeInvalid(probe subtest) {
	s.t.Helper()
	probe.rules.endsWithCrash = true // the first cluster has checked the stop
	probe.play = func(b *testbed) {
		defer func() {
			s.known = s.known.with(b)
			s.profile.requests.AddWrites(b.observer.Settings()) // the first cluster may have had no dead letter
		}()
		b.commitFirstOffsets()
		b.input.Send(b.profile.backlog())
		b.event("one instance had started, and nothing was disturbed")
		b.start("a")
		awaitLetters(b)
	}
	s.print(s.t, probe, s.onCluster(s.ctx, s.t, probe, false))
}

// childrensCPU returns the CPU time of the child processes that have ended, except the compiler's.
func childrensCPU() time.Duration {
	_, all := cputime.Used()
	_, compiler := gobuild.Spent()
	return max(all-compiler, 0) // some systems do not report all
}

// setPace sets the profile and the limits. cpu is the time that the probe's child processes have
// used.
func (s *suite) setPace(p profile, cpu time.Duration) {
	// Too many children that are expensive to start, such as JVMs, would starve each other.
	const cpuPerCore, maxInstances = 4 * time.Second, 16
	const maxStores = 4 // a database limits its connections
	p.instances = min(1+runtime.GOMAXPROCS(0)*int(cpuPerCore/max(cpu, time.Millisecond)), maxInstances)
	if s.whyInTurn() != "" {
		p.instances = 1
	}
	if s.service.Setup != nil {
		s.clusters = make(chan struct{}, maxStores)
	}
	s.profile = p
	s.timeouts = p.extend(s.timeouts)
}

// extend returns limits that suit the service.
func (p *profile) extend(t wait.Timeouts) wait.Timeouts {
	t.Short = max(t.Short, 2*(p.latency+time.Duration(p.batch)*p.perRecord), 2*p.commitLag)
	t.Long = max(t.Long, t.Short) + 2*p.startup
	return t
}

func (p *profile) measureStart(b *testbed) {
	outputs := verdict.New(b.contract)
	for i := range traffic.SampleSize {
		b.check(outputs.Sent(b.input.Expected(i)))
	}
	_, p.partitions = b.input.Round()
	b.commitFirstOffsets()
	b.sendOne()
	b.event("one instance had started, and nothing was disturbed")
	// Only the first call of Start has to compile a program.
	builtBefore, _ := gobuild.Spent()
	start := timed(func() { b.start("a") })
	built, _ := gobuild.Spent()
	p.startup = max(start-(built-builtBefore), 0) + timed(b.awaitResults)
	p.latency = p.startup
	round, _ := b.input.Round()
	p.batch = max(2*round, minBacklog)
	p.joins = slices.ContainsFunc(b.g.History(), func(e fakekafka.Event) bool { return e.Kind == groups.EventJoined })
}

func (p *profile) measureCommit(b *testbed) {
	lag := timed(func() {
		// With only one record, a commit that is one short would look like no commit.
		if !b.linger(3*time.Second/2, b.doneSoFar()) {
			b.input.SendToAll(1)
		}
		b.awaitDone()
	})
	if !b.hasNoted(verdict.Uncommitted) {
		p.commitLag = lag
	}
	p.transactional = b.k.Requests(fakekafka.EndTxn).Count() > 0
}

// measurePace times growing amounts of input, until the time clearly depends on the amount. It
// returns false if the service stalls.
func (p *profile) measurePace(b *testbed) bool {
	for _, n := range []int{1, 4, 32} {
		b.sendOne()
		b.input.Send(n - 1)
		began := time.Now()
		if !p.awaitBriefly(b, n) {
			p.stalledAt = n
			p.perRecord = cmp.Or(p.perRecord, min(p.startup, time.Second))
			return false
		}
		if n == 1 {
			p.latency = time.Since(began)
			continue
		}
		extra := max(time.Since(began)-p.latency, 0)
		p.perRecord = extra / time.Duration(n-1)
		if extra > 300*time.Millisecond {
			break
		}
	}
	return true
}

// awaitLetters waits until it is clear which of the inputs so far the service parks.
func awaitLetters(b *testbed) {
	b.awaitResults()
	if slices.ContainsFunc(b.checker.Inputs(), func(in *verdict.Input) bool { return !in.HasResult() }) {
		b.awaitDone() // only its commit shows that an input will get no dead letter
	}
}

// awaitBriefly waits for the results of n inputs, and reports whether they came.
func (p *profile) awaitBriefly(b *testbed, n int) bool {
	defer func(usual wait.Timeouts) { b.timeouts = usual }(b.timeouts)
	limit := 2*time.Second + time.Duration(min(n, 4))*p.startup
	b.timeouts = wait.Timeouts{Short: limit, Long: limit}
	return b.pollInput(b.checker.Mark(), b.handledSoFar()) == nil
}

func timed(fn func()) time.Duration {
	began := time.Now()
	fn()
	return time.Since(began)
}
