package servicetest

import (
	"fmt"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file plays one round of a plan, up to the end of its condition.

func (c *churner) playRound(r plan.Round) {
	if r.IsSteady() || r.Event == plan.Quiet {
		if c.isCalm { // the end of a series of rounds has restored the subtest's rules
			c.calm("")
		}
		c.sendWave(heartbeatTime) // each client has now noticed the previous round
	}
	c.begin(r)
	switch {
	case r.IsSteady():
		c.streamSteadily()
	case r.Event == plan.HungCall:
		c.hangCall(r.Length)
	case r.Event == plan.Quiet:
		c.stayQuiet(r.Length)
	case r.Event == plan.NewPartitions:
		c.addPartitions(r.Length)
	default:
		c.playIncident(r)
	}
	if r.Event == plan.Restart || r.Event == plan.Outage {
		c.outages++
	}
	c.window = 0
}

func (b *testbed) playIncident(r plan.Round) {
	n := 1
	switch r.Input {
	case plan.Burst:
		n = b.profile.burst()
	case plan.Backlog:
		n = b.profile.deepBacklog()
	case plan.Stream:
		b.window, b.gap = b.profile.burst(), time.Second/10
	}
	send := b.input.Prepare(n)
	// A timer ends the condition, because a stop or Service.Stored may wait for that.
	over, limit := make(chan struct{}), r.Lead+r.Length
	if r.Event == plan.Start {
		limit += b.profile.startup + heartbeatTime
	}
	lift := b.impose(r, limit)
	end := sync.OnceFunc(func() { lift(); close(over) })
	defer end()
	timer := time.AfterFunc(limit, end)
	defer timer.Stop()
	send()
	if b.linger(r.Lead, b.hasHit) {
		return
	}

	switch r.Event {
	case plan.Start:
		b.startPeer()
		if r.OutlastsRebalance() {
			timer.Reset(plan.BlockedLength)
			b.linger(plan.BlockedLength, func() bool { return isShared(b.g.State(), "a", "b") || b.hasHit() })
		}
		timer.Reset(r.Length)
	case plan.Stop:
		mustLeave := r.Condition == plan.Healthy && r.Input != plan.Burst && !b.staysByDesign("b")
		b.end("b")
		remains := len(display.MembersNamed(b.g.State(), "b")) > 0 // checkLeft would count earlier crashes too
		if mustLeave && remains && !b.hasHit() {
			b.checkLeft("b")
		}
		b.apps["b"].Process().Expire() // a static member would keep its partitions
	case plan.Crash:
		b.crash("b")
	case plan.Expiry:
		resume := b.expire("a")
		defer resume()
		defer time.AfterFunc(r.Length, resume).Stop()
	case plan.Election:
		b.electLeaders()
	case plan.Restart:
		b.restartBrokers(r.Length/2, func() {}) // the clients return during the condition
	case plan.Outage:
		b.restartBrokers(r.Length, func() { b.rest(r.Length, never) })
	}
	if r.Condition != plan.Healthy || r.Event == plan.Expiry {
		b.linger(limit, func() bool { return concurrent.Closed(over) || b.hasHit() })
	}
	if r.Returns {
		b.restart("b")
	}
}

// checkExpiries checks that instance a has answered the rebalances of a deployment in time. before is the
// group at the start of the round. A service may wait for its blocked work by design, until blockedUntil.
func (c *churner) checkExpiries(r plan.Round, before fakekafka.GroupState, events []fakekafka.Event, blockedUntil time.Time) {
	// Heartbeats may wait behind a slow commit.
	blocksWork := r.Condition.IsFailure() || r.IsStall || r.Condition == plan.SlowCommits
	for _, e := range events {
		wasWorking := func(m fakekafka.MemberState) bool { return m.ID == e.Member && len(m.Owned) > 0 }
		switch {
		case e.Kind != groups.EventExpired || !slices.ContainsFunc(display.MembersNamed(before, "a"), wasWorking):
		case r.Condition == plan.Healthy:
			c.failExpired(e)
		// A client that has lost its coordinator may join as a new member, and leave the old one to expire.
		case r.Condition == plan.FailingCommits, blocksWork && !e.At.After(blockedUntil):
			c.logRisk(`a member of instance "a" did not complete a rebalance during %s, and expired: %s`, r.Condition, e.Cause)
		default:
			c.reportOwn(&report.Problem{
				Kind: verdict.Unstable, Signature: "missed rebalance", Instance: "a",
				Headline: fmt.Sprintf(`a member of instance "a" has missed a rebalance because of %s, although it could work`, r.Condition),
				Cause:    "it expired: " + e.Cause, Facts: []string{report.RejoinSooner},
			})
		}
	}
}

// reportOwn reports a problem that only the checks of the rounds find.
func (c *churner) reportOwn(p *report.Problem) {
	adviseSkip(path.Base(c.t.Name()), p)
	c.report(p, nil)
}

// streamSteadily requires commits while input arrives faster than the service's timers fire. It waits
// twice, because a timer may already be running when the stream begins.
func (c *churner) streamSteadily() {
	c.calm("")
	round, _ := c.input.Round()
	timer := max(c.profile.latency, c.profile.commitLag)
	c.window, c.gap = c.profile.backlog(), max(timer/time.Duration(round), 4*c.profile.perRecord)
	for range 2 {
		c.input.SendToAll(1)
		c.await(c.doneSoFar())
	}
}

func (c *churner) hangCall(d time.Duration) {
	hold := c.holdCall(0, d)
	if hold == nil {
		return
	}
	defer hold.release()
	if c.rest(d, hold.isOver) {
		return
	}
	results, commits := c.checker.Left(c.checker.Mark())
	blocksInput := commits > 0 || (results > 0 && c.service.Stored == nil) // the steps have not read the store
	if !hold.showsTimeout || !blocksInput {
		c.logRisk("the call %.100q has no timeout that the test can see; instance \"a\" still waited for it after %s", hold.name, d)
		return
	}
	c.reportOwn(&report.Problem{
		Kind: verdict.Risk, Signature: "timeout", Instance: "a",
		Headline: fmt.Sprintf(`the call %.100q has no timeout; it has blocked the input of instance "a" for %s`, hold.name, d),
		Facts:    []string{"give the request a deadline, or set the Timeout of its client, also in the test"},
	})
}

// addPartitions also extends the topics that have as many partitions as the input, because the service
// may rely on that.
func (c *churner) addPartitions(limit time.Duration) {
	const added = 2
	first := c.contract.Partitions
	c.checker.IgnoreOrder() // the keys of the output may move
	for _, topic := range c.topics() {
		if len(topic.Partitions) == first {
			_ = c.k.Topic(topic.Name).AddPartitions(added)
		}
	}
	isRead := func() bool { return c.observer.Fetches(int32(first)) && c.observer.Fetches(int32(first+1)) }
	c.rest(limit, func() bool { return isRead() || c.floodedTopic() != "" })
	if !isRead() && !c.endsInFlood() {
		c.restartForNewPartitions(limit, isRead)
	}
	if isRead() {
		c.sendWave(heartbeatTime)
		c.input.UseNewPartitions()
		c.input.SendToAll(1)
		if in := c.k.Topic(c.service.In); in.EndOffset(int32(first))+in.EndOffset(int32(first+1)) == 0 {
			c.t.Log("servicetest: cannot check input in the new partitions, because Service.Input has no new key for them")
		}
	}
}

// restartForNewPartitions tells a client that refreshes its metadata rarely or never from a service that
// ignores the new partitions even after a deployment.
func (c *churner) restartForNewPartitions(waited time.Duration, isRead func() bool) {
	// Without a member, the partitions may be one of the service's settings.
	if c.profile.joins && slices.Contains(c.choices().Events, plan.Stop) {
		c.end("a")
		c.apps["a"].Process().Expire() // a static member would return without a rebalance
		c.restart("a")
		c.sendWave(heartbeatTime)
		if !c.linger(c.timeouts.Long, isRead) {
			c.reportOwn(&report.Problem{
				Kind: verdict.Risk, Signature: "new partitions", Instance: "a",
				Headline: fmt.Sprintf("the service does not read the new partitions of %s, even after a restart", c.service.In),
				Facts:    []string{"assume no number of partitions; assign each one in the topic's metadata, and read each one that is assigned"},
			})
			return
		}
	}
	remedy := report.RemedyForNewPartitions(c.profile.requests.Library)
	c.logRisk("the service has not read the new partitions of %s within %s; %s", c.service.In, waited, remedy)
}
