package servicetest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/servicetest/internal/growth"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file checks that the connections and the goroutines of instance a do not grow without bound.

// sample counts them. The instance must be idle.
func (c *churner) sample() {
	p := c.apps["a"].Process()
	label, connections := core.Of(c.k).Resources(p)
	s := growth.Sample{State: growth.State{Incarnation: p.Incarnation(), HasPeer: c.hasPeer()}, Outages: c.outages, Counts: label.Origins()}
	s.Counts[growth.Connections] = connections
	for _, m := range display.MembersNamed(c.g.State(), "a") {
		for _, owned := range m.Owned {
			s.State.Partitions += len(owned)
		}
	}
	c.samples = append(c.samples, s)
}

func (c *churner) latest() growth.Sample { return c.samples[len(c.samples)-1] }

func describeResource(r growth.Resource) string {
	if r == growth.Connections {
		return "broker connections"
	}
	return "goroutines (" + r.Describe() + ")"
}

// suspectLeaks logs a resource that keeps growing for as long as a short run can repeat its rounds.
func (c *churner) suspectLeaks() {
	spare := 4 // rounds for the attempts that find nothing
	for _, s := range growth.Suspects(c.samples) {
		if s.Rises[0].Rounds() > spare {
			continue
		}
		spare -= s.Rises[0].Rounds()
		if facts, extra := c.repeat(s.Resource, s.Rises[0], 1, 1, 1); extra > 0 {
			c.logSuspect(s.Resource, facts+"; LongChurn can tell a leak from a pool")
			return
		}
	}
}

func (c *churner) logSuspect(r growth.Resource, facts string) {
	c.logRisk(`instance "a" may leak %s; %s`, describeResource(r), facts)
}

// checkLeaks fails the run if a resource keeps growing. A pool stops growing under the same load, or
// shrinks when it is idle.
func (c *churner) checkLeaks() {
	const maxSuspects, maxRises, manyRises = 3, 3, 6
	suspects := growth.Suspects(c.samples)
	for _, s := range suspects[:min(len(suspects), maxSuspects)] {
		if len(s.Rises) == 1 { // a leak would show in several of so many rounds
			break
		}
		if c.growsWithKeys(s.Resource) {
			continue
		}
		for _, rise := range s.Rises[:min(len(s.Rises), maxRises)] {
			if facts, extra := c.repeat(s.Resource, rise, 2, 2, 4, 8, 16, 32); extra > 0 {
				c.requireRelease(s.Resource, rise, facts, extra)
				break
			}
		}
	}
	if len(c.noted) > 0 {
		return
	}
	// Pools grow again after each restart, and connections after each outage.
	isOld := func(r growth.Rise) bool { return c.samples[r.To].State.Incarnation != c.latest().State.Incarnation }
	for _, s := range suspects {
		rises := len(slices.DeleteFunc(s.Rises, isOld))
		if s.Resource != growth.Connections && min(rises, c.latest().Counts[s.Resource]) >= manyRises {
			c.logSuspect(s.Resource, fmt.Sprintf("their number grew in %d rounds, but did not keep growing when the test repeated some of them", rises))
		}
	}
}

// growsWithKeys logs a resource that grows with each new key. The test cannot know how many keys exist.
func (c *churner) growsWithKeys(r growth.Resource) bool {
	keys, count := c.input.Keys(), c.latest().Counts[r]
	c.play(plan.Round{Input: plan.Burst, Condition: plan.SlowCommits, Length: time.Second})
	keys, count = c.input.Keys()-keys, c.latest().Counts[r]-count
	grows := keys > 0 && count > keys/10
	if grows {
		c.logSuspect(r, fmt.Sprintf("their number grew by %d for %d new keys", count, keys))
	}
	return grows
}

// requireRelease waits for the idle timeouts of a resource, and fails the run unless it shrinks.
func (c *churner) requireRelease(r growth.Resource, rise growth.Rise, facts string, extra int) {
	if !slices.Contains(c.choices().Events, plan.Quiet) {
		c.logSuspect(r, facts+"; only a time without input can tell a leak from a pool, and Skip names Trickle")
		return
	}
	peak, idle := c.latest().Counts[r], plan.Round{Event: plan.Quiet, Length: longestTimer}
	if !c.play(idle) || c.latest().Counts[r] < peak-extra/4 {
		return
	}
	c.conclude(&report.Problem{
		Kind: verdict.Leak, Headline: `instance "a" leaks ` + describeResource(r), Event: c.describeRound(rise.To),
		Facts: []string{facts, fmt.Sprintf("it still had %d after %s without input", c.latest().Counts[r], idle.Length)},
	})
}

// repeat plays the rounds of a rise again, in blocks of some repetitions. It returns by how much a
// resource has grown, or 0 unless it has grown in each block.
func (c *churner) repeat(r growth.Resource, rise growth.Rise, blocks ...int) (facts string, extra int) {
	const largestPool = 2000
	cycle := slices.DeleteFunc(slices.Clone(c.played[rise.From:rise.To]), func(r plan.Round) bool { return r.Event >= plan.HungCall })
	c.setPeer(c.samples[rise.From].State.HasPeer)
	first, times := c.latest(), 0
	for _, n := range blocks {
		before := c.latest().Counts[r]
		isComparable := c.play(slices.Repeat(cycle, n)...) && c.latest().State.Incarnation == first.State.Incarnation
		if !isComparable || c.latest().Counts[r] <= before+n/4 {
			return "", 0
		}
		times += n
		if c.latest().Counts[r] > first.Counts[r]+largestPool {
			break
		}
	}
	var names []string
	for _, round := range cycle {
		names = append(names, round.Brief())
	}
	return fmt.Sprintf("their number in the idle instance grew from %d to %d in %d repetitions of: %s",
		first.Counts[r], c.latest().Counts[r], times, strings.Join(names, ", ")), c.latest().Counts[r] - first.Counts[r]
}
