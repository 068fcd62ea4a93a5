package servicetest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file crashes an instance between the commit of an input and its result. A random crash rarely
// hits that moment. A service with an outbox or a retry topic recovers, and any other loses the input.
// The crash would disturb the other checks of a subtest, so it follows them on a new cluster.

// plainRounds show the early commits that need no disturbance. Full batches come first, because a later
// early commit may be a harmless one of an outbox. The stream keeps work in progress until a timer commits.
var plainRounds = []plan.Round{{Input: plan.Burst, Condition: plan.SlowWork}, {Input: plan.Stream, Condition: plan.SlowWork}}

// aims bounds the aimed crashes of one Run. A round is the same experiment after every subtest, so it is
// played once.
type aims struct {
	ctx    context.Context // also ends when a subtest has reported a loss
	cancel context.CancelCauseFunc

	mu        sync.Mutex // a run holds it until its crash
	played    []plan.Round
	isRoutine bool // a plain round has had the crash, so it would precede the disturbance of any other round
}

// An aim is the state of the crash on one cluster.
type aim struct {
	isArmed bool           // an early commit causes the crash
	input   *verdict.Input // that has caused it in the current round, or nil
	isLate  bool           // that input has got its result just before the crash
	victim  concurrent.Pointer[fakekafka.Process]
	news    func() []fakekafka.Event // since the crash
}

// aimCrash follows a subtest that has seen an early commit in some rounds.
func (s *suite) aimCrash(t *testing.T, sub subtest, sightings []plan.Round) outcome {
	if sub.runner == searchClusters { // the other subtests still have their admission
		defer s.admit()()
	}
	s.aims.mu.Lock()
	unlock := sync.OnceFunc(s.aims.mu.Unlock)
	defer unlock()
	rounds := slices.DeleteFunc(slices.Concat(plainRounds, sub.resembles, sightings), func(r plan.Round) bool {
		return slices.Contains(s.aims.played, r) || r.IsSteady() || r.Event >= plan.HungCall
	})
	if len(rounds) == 0 || s.aims.isRoutine || s.aims.ctx.Err() == context.Canceled {
		return outcome{}
	}
	play := func(b *testbed) {
		defer func() { // the subtest has checked the stop, and any input that no crash has hit
			b.checker.Waive()
			b.rules.endsWithCrash = true
		}()
		b.startWorking("a")
		b.disturb()
		for _, r := range rounds {
			s.aims.played = append(s.aims.played, r)
			if b.aimDuring(r) {
				s.aims.isRoutine = slices.Contains(plainRounds, r)
				unlock()
				b.judgeCrash(r)
				return
			}
		}
		b.logRisk("input was committed before its result, but not in the repeated rounds, so the test cannot check a crash there")
	}
	o := s.onCluster(s.aims.ctx, t, subtest{play: play, rules: aimedCrashRules}, testing.Verbose())
	o.skipped = false // the subtest has its own verdict
	o.problems = slices.DeleteFunc(o.problems, func(p *report.Problem) bool { return !p.Kind.IsConclusive() && p.Kind != verdict.Other })
	adviseSkip(aimedCrashName, o.problems...)
	return o
}

// judgeCrash repeats the round of a crash that came too late to lose anything.
func (b *testbed) judgeCrash(r plan.Round) {
	const attempts = 3
	b.requireNoLoss()
	for n := 1; n < attempts && b.aim.isLate && b.aimDuring(r); n++ {
		b.requireNoLoss()
	}
}

// aimDuring plays a round, and reports whether an early commit has caused the crash.
func (b *testbed) aimDuring(r plan.Round) bool {
	r, applies := b.choices().Repetition(r)
	if !applies {
		return false
	}
	b.aim.input = nil
	b.preparePeer(r.Event)
	b.beginEvent("%s", r)
	b.aim.isArmed = true
	defer func() { b.aim.isArmed = false }()
	b.playIncident(r)
	b.window = 0
	// The subtest may have seen the early commit among the input that follows a round.
	for _, n := range []int{1, b.profile.burst()} {
		if !b.hasHit() {
			b.input.SendToAll(n)
			isDone := b.doneSoFar()
			b.linger(b.timeouts.Short, func() bool { return isDone() || b.hasHit() })
		}
	}
	return b.hasHit()
}

// preparePeer starts or crashes instance b, if an event needs that.
func (b *testbed) preparePeer(e plan.Event) {
	switch {
	case e == plan.Start && b.hasPeer():
		b.crash("b")
	case e.EndsPeer() && !b.hasPeer():
		b.restart("b")
		b.linger(b.timeouts.Long, func() bool { return isShared(b.g.State(), "a", "b") })
	}
}

func (b *testbed) hasHit() bool { return b.aim.input != nil }

func (b *testbed) crashCommitter(in *verdict.Input) {
	name := b.evidence().Committer(in)
	app := b.apps[name]
	if app == nil {
		return
	}
	p := app.Process()
	if p.Context().Err() != nil { // the subtest has checked such an end
		return
	}
	b.aim.isArmed, b.aim.input, b.aim.news = false, in, b.watchGroup()
	concurrent.Store(&b.aim.victim, p)
	text := fmt.Sprintf("instance %q had crashed while input %d was committed without its result; before that, %s", name, in.Number, b.observer.LatestNote())
	b.note(report.Note{Text: text, Victim: name})
	p.Crash() // it does not wait, and the instance is restarted
	p.Expire()

	time.Sleep(wait.PollInterval) // a write or a call may have been in flight
	if !b.calls.isStalling() {
		b.observe([]*verdict.Input{in}, nil)
	}
	b.aim.isLate = b.checker.IsHandled(in.Number)
}

// isOfVictim reports whether the aimed crash has ended the sender of a request. Any goroutine may call it.
func (a *aim) isOfVictim(c *fakekafka.Call) bool {
	return c.Process != nil && c.Process == concurrent.Load(&a.victim)
}
