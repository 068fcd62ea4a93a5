package ownership

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// This file applies a classic leader's assignment when it is stored. Members acquire their partitions
// later, in an order that depends on timing.

// applyPlan takes from absent members what the assignment no longer gives them, and reports the
// partitions that it gives away before their owners have released them.
func (g *Group) applyPlan(at time.Time) {
	if g.consumer || !g.anyHolds() { // the members of an eager rebalance hold nothing
		return
	}
	plan := g.env.Plan(g.id)
	ids := sorted.Keys(g.members)
	for _, id := range ids {
		if m := g.members[id]; len(m.held) > 0 && g.isAbsent(m) {
			isKept := func(p *partition) bool { _, ok := slices.BinarySearch(plan[id][p.topic.name], p.index); return ok }
			g.takeFromAbsent(m, slices.DeleteFunc(inOrder(m.held), isKept), at)
		}
	}
	for _, id := range ids {
		for _, topic := range sorted.Keys(plan[id]) {
			for _, index := range plan[id][topic] {
				g.checkReleased(g.find(TopicPartition{topic, index}), g.members[id], at)
			}
		}
	}
}

func (g *Group) anyHolds() bool {
	for _, m := range g.members {
		if len(m.held) > 0 {
			return true
		}
	}
	return false
}

// checkReleased reports a partition that is planned for a member, although another has claimed it in this
// round. KIP-429 forbids that. p may be nil.
func (g *Group) checkReleased(p *partition, to *member, at time.Time) {
	if p == nil || to.held[p] != nil {
		return
	}
	for _, h := range p.holdings {
		if h.member.isInRound && h.rival != to {
			h.rival = to
			g.reportDoubleOwner(p, to, h, at)
		}
	}
}

func (g *Group) isAbsent(m *member) bool {
	return m.classic && m.instance != "" && g.env.IsAbsent(g.id, m.client.Member, m.instance)
}

// takeFromAbsent releases partitions of a member that has no client to do so.
func (g *Group) takeFromAbsent(m *member, partitions []*partition, at time.Time) {
	const cause = "it had stopped, and a rebalance ended without it"
	why := g.loss(m, at, model.EventRevoked, cause)
	for _, p := range partitions {
		g.release(m, p, why)
	}
	g.recordRevocation(m, partitions, at, cause)
}

// AssignsToNobody reports whether the group is stable, and has a partition in no member's assignment.
func (g *Group) AssignsToNobody(tp TopicPartition) bool {
	if !g.comparison.stable || g.Owner(tp) != nil {
		return false
	}
	if !g.consumer { // a member owns its part only when it has synced
		for _, assigned := range g.env.Plan(g.id) {
			if slices.Contains(assigned[tp.Topic], tp.Partition) {
				return false
			}
		}
	}
	return true
}
