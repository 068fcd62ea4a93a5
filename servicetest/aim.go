package servicetest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file crashes an instance between the commit of an input and its result. A random crash rarely
// hits that moment. A service with an outbox or a retry topic recovers, and any other loses the input.
// The crash would end the long life of instance a, so the rounds only note that moment, and one of them
// is repeated after all other checks.

type aim struct {
	state     aimState
	sightings map[int]int // by the number of a round, how many steps have seen an early commit

	// These describe the crash.
	victim string
	news   func() []fakekafka.Event
}

type aimState int

const (
	noting aimState = iota
	armed           // the next round repeats a noted one
	aiming          // an early commit causes the crash
	hit
)

func (c *churner) hasHit() bool { return c.aim.state == hit }

// watchCommits notes an early commit, or crashes its instance.
func (c *churner) watchCommits() {
	if c.hasHit() {
		return
	}
	switch in := c.committedEarly(); {
	case in == nil:
	case c.aim.state == aiming:
		c.crashCommitter(in)
	default:
		c.aim.sightings[len(c.played)]++
	}
}

// committedEarly returns an input that is certainly committed and without its result, or nil.
func (c *churner) committedEarly() *verdict.Input {
	canReadStore := !c.calls.isDelaying()
	in := c.checker.CommittedEarly(canReadStore)
	// An open transaction of any instance hides the outputs that follow it.
	if in == nil || (c.profile.transactional && c.observer.HasOpenTransaction()) {
		return nil
	}
	var inputs []*verdict.Input
	if canReadStore {
		inputs = append(inputs, in)
	}
	c.observe(inputs, nil) // the step has read the results before the commits
	if c.checker.CommittedEarly(canReadStore) != in {
		return nil
	}
	return in
}

func (c *churner) crashCommitter(in *verdict.Input) {
	name := c.evidence().Committer(in)
	app := c.apps[name]
	if app == nil {
		return
	}
	p := app.Process()
	if p.Context().Err() != nil { // its end will show a loss by itself
		return
	}
	c.aim.state, c.aim.victim, c.aim.news = hit, name, c.watchGroup()
	c.useAimedCrashRules()
	text := fmt.Sprintf("in round %d of seed %d, instance %q had crashed while input %d was committed without its result",
		len(c.played), c.seeds.rounds, name, in.Number)
	c.announce(report.Note{Text: text, Victim: name})
	p.Crash() // it does not wait, and the instance is restarted
	p.Expire()
}

func (c *churner) useAimedCrashRules() {
	r := aimedCrashRules
	r.allowsExpiry = c.rules.allowsExpiry
	c.setRules(r)
	c.checker.Disturb()
	c.timeouts.Short = c.timeouts.Long
}

// aimCrash repeats the rounds that have shown an early commit for longest, until it can crash there.
func (c *churner) aimCrash() {
	const attempts = 3
	if len(c.aim.sightings) == 0 || len(c.noted) > 0 || c.endsInFlood() {
		return
	}
	numbers := sorted.Keys(c.aim.sightings)
	sorted.Stable(numbers, func(a, b int) int { return c.aim.sightings[b] - c.aim.sightings[a] })
	c.observe(c.checker.Limited(), nil) // the crash would excuse the duplicates in a store
	for i := range attempts {
		round, hadPeer := c.repetitionOf(numbers[i%len(numbers)])
		c.setPeer(hadPeer)
		c.aim.state = armed
		canGoOn := c.play(round)
		if c.hasHit() {
			c.requireNoLoss()
			return
		}
		c.aim.state = noting
		if !canGoOn {
			return
		}
	}
	c.logRisk("input was committed before its result, but not in %d repeated rounds, so the test cannot check a crash there", attempts)
}

// repetitionOf returns the round with a number, and whether instance b was running before it. Steady
// input replaces the start, whose number is 0, and the rounds that take minutes.
func (c *churner) repetitionOf(number int) (r plan.Round, hadPeer bool) {
	if number == 0 || c.played[number-1].Event >= plan.HungCall {
		return plan.Round{Input: plan.Stream}, c.hasPeer()
	}
	return c.played[number-1], c.samples[number-1].State.HasPeer
}

// finishAiming sends the kinds of input that follow or precede a round, because an early commit
// among them counts for that round.
func (c *churner) finishAiming() {
	for _, n := range []int{1, c.profile.burst()} {
		if c.hasHit() {
			return
		}
		c.input.SendToAll(n)
		isDone := c.doneSoFar()
		c.linger(c.timeouts.Short, func() bool { return isDone() || c.hasHit() })
	}
	if !c.hasHit() {
		c.aim.state = noting
	}
}

// requireNoLoss waits for the input that was sent before the recovery from the crash. More input keeps
// arriving, because an outbox may need that to wake up.
func (c *churner) requireNoLoss() {
	c.useAimedCrashRules() // the end of the round has restored the subtest's rules
	defer c.checker.Waive()
	if c.isStopped[c.aim.victim] {
		c.restart(c.aim.victim)
	}
	mark, isHandled := c.checker.Mark(), c.handledSoFar()
	hasReturned := !c.profile.joins
	c.window, c.gap = c.unhandled()+c.profile.backlog(), time.Second
	defer func() { c.window = 0 }()
	c.linger(c.timeouts.Long, func() bool {
		hasReturned = hasReturned || slices.ContainsFunc(c.aim.news(), c.isReturnOfVictim)
		return hasReturned || isHandled()
	})
	began := time.Now()
	c.awaitRetries(isHandled)
	why := c.tryAwait(mark, isHandled)
	seemsLost := func() bool {
		return hasReturned && c.checker.Unfinished(mark).Kind == verdict.Lost && c.checker.HasResultSince(mark)
	}
	if why != nil && seemsLost() && c.began.RealTimers() == "" { // a run that logs only a risk need not wait
		why = c.awaitLease(mark, isHandled, began, *why)
	}
	if why == nil {
		c.t.Logf("servicetest: no input was lost after this event: %s", c.observer.LatestNote())
		return
	}
	f := c.checker.Unfinished(mark)
	switch {
	case !seemsLost():
		c.logRisk("cannot check for a loss, because the service had not recovered %s after this event: %s", why.waited, c.observer.LatestNote())
	case c.began.RealTimers() != "":
		c.logRisk("input %d may be lost after this event: %s; %s", f.Input.Number, c.observer.LatestNote(), c.began.RealTimers())
	default:
		c.reportUnfinished(f, why)
	}
}

// awaitLease extends a wait that has given up, because an outbox may hide the rows of a crashed instance
// until their lease ends. It returns nil if the results appear.
func (c *churner) awaitLease(mark verdict.Mark, isHandled func() bool, began time.Time, why giveUp) *giveUp {
	limit, isCut := leaseLimit(c.ctx, time.Since(began))
	c.gap = 10 * time.Second // an hour of the usual input would take seconds of real time
	resumed := time.Now()
	c.rest(limit, func() bool { return isHandled() || c.floodedTopic() != "" })
	why.waited, why.isCut = why.waited+time.Since(resumed).Round(time.Second), isCut
	return c.confirm(&why, mark, isHandled)
}

// leaseLimit returns how much longer to wait for a lease, and whether the deadline of ctx has shortened
// that time. In virtual time, the whole wait lasts as long as one for a retry.
func leaseLimit(ctx context.Context, waited time.Duration) (limit time.Duration, isCut bool) {
	const realLimit, forReport = 3 * time.Minute, 5 * time.Second
	if faketime.Enabled {
		return longestTimer - waited, false
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline)-forReport < realLimit {
		return time.Until(deadline) - forReport, true
	}
	return realLimit, false
}

func (c *churner) isReturnOfVictim(e fakekafka.Event) bool {
	isJoin := e.Kind == groups.EventJoined || e.Kind == groups.EventReplaced
	return isJoin && e.ClientID == c.aim.victim
}
