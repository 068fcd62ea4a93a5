package servicetest

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/exitnote"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest/internal/growth"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A churner plays the rounds of a plan. It keeps instance a running through them, so that each round
// meets what the earlier ones have left behind.
type churner struct {
	*testbed
	exitNote *exitnote.Note
	played   []plan.Round
	samples  []growth.Sample // one before each round, and one after the last
	outages  int
	isCalm   bool     // the latest round has ended with the rules of an undisturbed run
	isDrawn  bool     // a seed has chosen the rounds
	replay   []string // the commands that repeat the rounds, if their seed is not fixed
}

// longestTimer exceeds the usual idle timeouts and delays of retries.
const longestTimer = 65 * time.Minute

// defaultRounds is the number of rounds without Service.Churn. They take about as long as LongOutage.
const defaultRounds = 4

func shortChurn(b *testbed) {
	c := startChurn(b)
	rounds := plan.Short(b.seeds.rounds, b.choices())
	if !b.service.Churn {
		c.play(rounds[:min(len(rounds), defaultRounds)]...)
	} else if c.play(rounds...) {
		c.suspectLeaks()
		if len(c.observer.OtherInput()) > 0 {
			c.play(plan.Round{Event: plan.Quiet, Length: b.timeouts.Short})
		}
	}
}

func longChurn(b *testbed) {
	if c := startChurn(b); c.play(plan.Long(b.seeds.rounds, b.choices())...) {
		c.checkLeaks()
	}
}

// choices omits what the service does not do, and the disturbances of the subtests that Skip names.
func (b *testbed) choices() (c plan.Choices) {
	runs := b.service.runs
	joins, writes, calls := b.profile.joins, b.service.writes(b.known), b.profile.calls != 0
	for condition, applies := range []bool{
		plan.SlowCommits: true, plan.FailingCommits: runs("Faults"),
		plan.SlowWrites: writes, plan.FailingWrites: writes && runs(longBrokenWritesName),
		plan.SlowCalls: calls, plan.FailingCalls: calls && runs(moreFaultsName),
	} {
		if applies {
			c.Conditions = append(c.Conditions, plan.Condition(condition))
		}
	}
	for event, applies := range []bool{
		plan.Start: joins && runs("ScaleOut"), plan.Stop: runs(rollingRestartName) && !b.known.stopFails, plan.Crash: runs("Faults"),
		plan.Expiry: joins && runs("Zombie"), plan.Election: runs("BrokerRestart"), plan.Restart: runs("BrokerRestart"),
		plan.HungCall: calls && runs("Faults") && runs(heldCallsName), plan.Outage: runs("LongOutage"),
		plan.Quiet: runs("Trickle"), plan.NewPartitions: true,
	} {
		if applies {
			c.Events = append(c.Events, plan.Event(event))
		}
	}
	c.NoStalls = !runs(heldCallsName)
	if runs(moreFaultsName) {
		c.Refusals = []plan.Condition{plan.FailingCommits, plan.FailingCalls}
		if b.profile.requests.WeakTopic == "" { // only a write with acks=all can lack replicas
			c.Refusals = append(c.Refusals, plan.FailingWrites)
		}
	}
	c.MinLength = min(max(b.profile.latency, b.profile.commitLag).Round(time.Second)+time.Second, briefOutage)
	return c
}

func newChurner(b *testbed) *churner {
	c := &churner{testbed: b, exitNote: exitnote.Start(os.Stderr)}
	b.t.Cleanup(c.exitNote.Discard)
	return c
}

func startChurn(b *testbed) *churner {
	c := newChurner(b)
	c.isDrawn, c.replay = true, b.seeds.replay(b.t.Name())
	b.commitFirstOffsets()
	b.input.SendToAll(b.profile.burst()) // pools grow before the first sample
	b.event("one instance had started, and nothing was disturbed")
	b.start("a")
	b.awaitDone()
	c.sample()
	return c
}

// play plays rounds, and reports whether more can follow.
func (c *churner) play(rounds ...plan.Round) bool {
	base, timeouts := c.rules, c.timeouts
	defer c.setRules(base)
	for _, r := range rounds {
		if len(c.noted) > 0 || c.endsInFlood() {
			return false
		}
		// A backoff that doubles can outlast a failure by the length of that failure.
		if r.Event != plan.Quiet {
			c.timeouts.Short += r.Length
			c.timeouts.Long += r.Length
		}
		group, news := c.g.State(), c.watchWhileRunning("a")
		mark, began := c.checker.Mark(), c.k.Now()
		c.playRound(r)
		blockedUntil := c.k.Now().Add(c.k.Now().Sub(began)) // that includes such a backoff
		c.awaitRetries(c.handledSoFar())
		c.catchUp(mark)
		if events, isDeployment := news(), r.Event == plan.Start || r.Event == plan.Stop; isDeployment {
			c.checkExpiries(r, group, events, blockedUntil)
		}
		c.timeouts = timeouts
		if c.isDrawn { // only those subtests look for leaks
			c.sample()
		}
	}
	return len(c.noted) == 0
}

// watchWhileRunning is like watchGroup, but news must be called once. It omits the events after the end of the
// instance's current incarnation, because that end explains an expiry. An expiry may also cause the end.
func (b *testbed) watchWhileRunning(name string) (news func() []fakekafka.Event) {
	all, endedAt := b.watchGroup(), make(chan time.Time, 1)
	stop := context.AfterFunc(b.apps[name].Process().Context(), func() { endedAt <- b.k.Now() })
	return func() []fakekafka.Event {
		if stop() {
			return all()
		}
		end := <-endedAt
		return slices.DeleteFunc(all(), func(e fakekafka.Event) bool { return e.At.After(end) })
	}
}

// begin names a round in the report, and applies its rules.
func (c *churner) begin(r plan.Round) {
	c.endEvent()
	c.played = append(c.played, r)
	c.announce(report.Note{Text: c.describeRound(len(c.played)), Round: fmt.Sprint(len(c.played), " ", r.Brief())})
	c.setRules(rulesOfRound(r))
	c.disturb()
	c.isCalm, c.early.current = false, r
}

// announce names an event in the report, and after a panic that ends the test binary.
func (c *churner) announce(n report.Note) {
	c.note(n)
	text := fmt.Sprintf("servicetest: the latest event of %s: %s", c.t.Name(), n.Text)
	c.exitNote.Set(strings.Join(append([]string{text}, c.replay...), "; "))
}

func (c *churner) describeRound(number int) string {
	if !c.isDrawn {
		return c.played[number-1].String()
	}
	return fmt.Sprintf("in round %d of seed %d, %s", number, c.seeds.rounds, c.played[number-1])
}

// setPeer plays a round that starts or ends instance b, if that is needed.
func (c *churner) setPeer(isWanted bool) {
	switch {
	case isWanted == c.hasPeer():
	case isWanted:
		c.play(plan.Round{Event: plan.Start})
	case c.mayCrash():
		c.play(plan.Round{Event: plan.Crash})
	default:
		c.play(plan.Round{Event: plan.Stop})
	}
}

func (c *churner) mayCrash() bool { return slices.Contains(c.choices().Events, plan.Crash) }

// sendWave sends input to all partitions, and waits for its results. The group must then stay stable for d.
func (c *churner) sendWave(d time.Duration) {
	switch {
	case !c.profile.joins:
		c.input.SendToAll(1)
		c.awaitResults()
	case c.hasPeer():
		c.settleFor(d, "a", "b")
	default:
		c.settleFor(d, "a")
	}
}

// calm applies the rules of an undisturbed run to the input that follows.
func (c *churner) calm(whyOnce string) {
	r := rules{whyOnce: whyOnce}
	if c.hasPeer() { // as in ScaleOut; for example, both instances may send a row of an outbox
		r.duplicates = tolerated
	}
	c.setRules(r)
	c.checker.Calm()
	c.isCalm = true
}

// awaitRetries gives more time to a service that may have moved input to a retry topic. Repeated failures
// can lead to one with a delay of minutes.
func (b *testbed) awaitRetries(isHandled func() bool) {
	limit := b.timeouts.Long
	if faketime.Enabled {
		limit = max(limit, longestTimer)
	}
	if len(b.observer.OtherTopics()) > 0 && !b.linger(time.Second, isHandled) {
		b.rest(limit, func() bool { return isHandled() || b.floodedTopic() != "" })
	}
}

// catchUp sends input until the service handles and commits it as usual. That may take several attempts,
// because a service need not retry a commit, and a circuit breaker may park input for a while.
func (c *churner) catchUp(round verdict.Mark) {
	const maxPause = 10 * time.Second
	mark := c.checker.Mark()
	c.sendWave(0)
	began := time.Now()
	for attempt := 0; len(c.noted) == 0; attempt++ {
		hasParked, _ := c.checker.FlawsSince(round)
		stillParks, _ := c.checker.FlawsSince(mark)
		if (hasParked || attempt == 2) && !stillParks { // a few inputs may miss a breaker, or a partition
			c.input.Send(c.profile.backlog())
			c.awaitResults()
		}
		// The wait grows, because the probe may have seen a commit at a rebalance instead of the timer's.
		isDone := c.linger(time.Second+2*c.profile.commitLag+min(time.Since(began), maxPause), c.doneSoFar())
		isParked, isRepeated := c.checker.FlawsSince(mark)
		if isDone && !isParked && (!isRepeated || c.hasPeer()) {
			return
		}
		waited := time.Since(began).Round(time.Second)
		if waited > c.timeouts.Long {
			c.calm(fmt.Sprintf("although nothing was disturbed for %s", waited))
			c.input.SendToAll(c.profile.backlog())
			c.awaitDone()
			return
		}
		if isDone {
			c.linger(min(time.Second+waited, maxPause), never)
		}
		mark = c.checker.Mark()
		c.sendWave(0)
	}
}
