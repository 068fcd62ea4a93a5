package progress

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// AwaitsTarget reports whether the coordinator will compute another target assignment for a group
// without the test's help. It may first let the assignment interval or the pause between two
// resolutions of a regex pass, and then needs a heartbeat for each step. It needs the embedded broker.
func (c *Checker) AwaitsTarget(id string) bool {
	g, ok := c.members(id)
	if !ok || g.Protocol == groupstate.Classic {
		return false
	}
	if g.testBlocksAssignor() || !slices.ContainsFunc(g.Members, g.isLive) {
		return false
	}
	return g.AssignmentEpoch < g.Epoch || g.regexIsStale()
}

// AwaitsClient reports whether a change of a group waits for a live client. It needs the embedded broker.
func (c *Checker) AwaitsClient(id string) bool {
	g, _ := c.members(id)
	return c.broker.Groups.Clients(id).AwaitsClient(time.Now(), g.State, c.broker.Groups.Ledger().Ownership(id))
}

func (g group) isLive(m groups.MemberState) bool {
	return g.broker.Groups.Status(g.ID, m.ID).SendsNext()
}

// findPartitionLimit is how long a member may take to fetch a partition that its client did not know
// when it was assigned. franz-go waits up to 5 s for metadata, and then as long for its current fetch.
const findPartitionLimit = 12 * time.Second

// HasNewPartitions reports whether a topic of a live member has grown within findPartitionLimit. A
// classic group has none, because its leader finds them. It needs the embedded broker.
func (c *Checker) HasNewPartitions(id string) bool {
	g, ok := c.members(id)
	if !ok || g.Protocol == groupstate.Classic {
		return false
	}
	if isUnassigned := g.AssignmentEpoch < g.Epoch; isUnassigned { // AwaitsTarget covers that
		return false
	}
	meta := c.broker.Meta.Load()
	for _, m := range g.Members {
		for name := range m.Target {
			if t := meta.Topic(name); t != nil && time.Since(t.Grown) < findPartitionLimit && g.isLive(m) {
				return true
			}
		}
	}
	return false
}

// testBlocksAssignor reports whether the group's next assignment waits for a call of the test.
func (g group) testBlocksAssignor() bool {
	co := g.broker.Groups
	needsTime := g.Protocol != groupstate.Classic && co.TargetNeedsFastForward(g.State)
	return len(g.HeldAt) > 0 || co.Expected(g.ID).Waits() || needsTime
}

// regexIsStale reports whether a member's regex matches a topic that no member has in its target,
// although the assignor would not have left it out.
func (g group) regexIsStale() bool {
	if !diagnose.AssignsAll(g.Assignor) {
		return false
	}
	assigned := map[string]bool{}
	for _, m := range g.Members {
		for topic := range m.Target {
			assigned[topic] = true
		}
	}
	return slices.ContainsFunc(g.Members, func(m groups.MemberState) bool {
		return slices.ContainsFunc(g.matching(m.SubscribedRegex), func(topic string) bool {
			return !assigned[topic] && g.maySee(g.ID, m.ID, topic)
		})
	})
}
