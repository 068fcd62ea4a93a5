package groups

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
)

func (w *consumerSim) check() error {
	if err := checkInvariants(w.shard); err != nil {
		return err
	}
	// Abandoned requests are not checked, because a later join of the member may have replaced them.
	var waiting []Ticket
	for _, c := range w.clients {
		if c.waiting != 0 {
			waiting = append(waiting, c.waiting)
		}
	}
	if err := checkWaiting(w.shard, waiting); err != nil {
		return err
	}
	if w.epochDecreased {
		return fmt.Errorf("a member epoch decreased")
	}
	if w.step%7 == 0 {
		for ; w.shadowed < len(w.log); w.shadowed++ {
			r := w.log[w.shadowed]
			w.shadow.Replay(int64(w.shadowed), r.Record, r.producer)
		}
		if live, replayed := durableState(w.shard), durableState(w.shadow); live != replayed {
			return fmt.Errorf("the replayed state differs from the live one\nlive:\n%s\nreplayed:\n%s", live, replayed)
		}
	}
	g := w.shard.consumer.Group("g")
	if g == nil {
		return nil
	}
	for _, c := range w.clients {
		m, _, ok := g.Assignment(c.member)
		if c.classic || !ok || c.epoch == 0 || m.Epoch == membership.StaticLeaveEpoch {
			continue
		}
		for name, parts := range c.owned {
			id, _ := w.topicID(name)
			for _, p := range parts {
				if !m.Assigned.Has(id, p) && !m.Pending.Has(id, p) {
					return fmt.Errorf("%s consumes partition %d of %x, which it does not own", c.name, p, id)
				}
			}
		}
	}
	return nil
}

// unsettledReason returns why the group has not converged, or "" if every member has its target.
func (w *consumerSim) unsettledReason() string {
	state, exists := w.shard.State("g")
	if !exists {
		return "no group"
	}
	g := w.shard.consumer.Group("g")
	if g == nil {
		if state.State != "Stable" {
			return "the classic group is " + state.State
		}
		for _, c := range w.clients {
			if c.running && !c.classic && w.cfg.ConsumerMigrationPolicy != "upgrade" && w.cfg.ConsumerMigrationPolicy != "bidirectional" {
				return "" // the policy keeps this client out, so the group will not change
			}
		}
	}
	for _, c := range w.clients {
		if !c.running {
			continue
		}
		if g != nil {
			if c.classic && w.cfg.ConsumerMigrationPolicy == "disabled" {
				continue
			}
			m, target, ok := g.Assignment(c.member)
			if !ok {
				return c.name + " is not a member"
			}
			if m.State != reconcile.Stable || m.Epoch != state.AssignmentEpoch {
				return c.name + " is " + m.State.String()
			}
			if !equalSets(m.Assigned.Partitions(), target) {
				return c.name + " does not have its target"
			}
			if !c.classic {
				mine := make(assignors.Partitions)
				for name, parts := range c.owned {
					id, _ := w.topicID(name)
					mine[id] = slices.Sorted(slices.Values(parts))
				}
				if !equalSets(mine, target) {
					return c.name + " does not know its target"
				}
			}
		} else if !w.shard.HasMember("g", c.member) {
			return c.name + " is not a member of the classic group"
		}
	}
	if g == nil {
		return ""
	}
	allClassic := !slices.ContainsFunc(state.Members, func(m MemberState) bool { return m.Protocol != "classic" })
	// With librdkafka, a group runs its assignor only when Kafka does.
	hasLibrdkafka := slices.ContainsFunc(w.clients, func(c *simMember) bool { return c.software == "librdkafka" })
	if allClassic && state.Epoch > state.AssignmentEpoch && (!w.cfg.Prompt || hasLibrdkafka) {
		return "" // classic heartbeats do not run the assignor, so nothing changes until a member joins
	}
	if state.State != "Stable" && state.State != "Empty" {
		return "the group is " + state.State
	}
	for name, t := range w.meta.Topics {
		for p := range t.Partitions {
			owns := func(m MemberState) bool { return slices.Contains(m.Owned[name], p) }
			if g.SubscribedTo(name) && !slices.ContainsFunc(state.Members, owns) {
				return fmt.Sprintf("no member owns %s-%d", name, p)
			}
		}
	}
	return ""
}

// equalSets compares two sets of partitions. It ignores topics without partitions.
func equalSets(a, b assignors.Partitions) bool {
	return topicsMatch(a, b) && topicsMatch(b, a)
}

// topicsMatch reports whether b has the same partitions as a for each non-empty topic of a.
func topicsMatch(a, b assignors.Partitions) bool {
	for id, parts := range a {
		if len(parts) > 0 && !slices.Equal(parts, b[id]) {
			return false
		}
	}
	return true
}
