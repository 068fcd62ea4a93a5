package classic

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/groups/model"
)

// This file has what package migration needs to convert a group to or from a consumer group.

// Protocol returns the chosen protocol, or nil before the first generation.
func (g *Group) Protocol() *string { return g.protocol }

// Size returns the number of members.
func (g *Group) Size() int { return len(g.members) }

// Export returns the members in the order of Kafka's hash map.
func (g *Group) Export() []membership.ClassicMember {
	out := make([]membership.ClassicMember, 0, len(g.order))
	for _, m := range javaorder.MapOrder(g.order, g.maxSize, func(m *member) string { return m.id }) {
		out = append(out, membership.ClassicMember{
			ID: m.id, InstanceID: m.instanceID, ClientID: m.clientID, ClientHost: m.clientHost,
			RebalanceTimeoutMs: int32(m.rebalanceTimeout.Milliseconds()),
			SessionTimeoutMs:   int32(m.sessionTimeout.Milliseconds()),
			Protocols:          m.protocols, Assignment: m.assignment,
		})
	}
	return out
}

// Retire deletes the group within a transaction. At the commit, each member's client moves to the
// state that successor returns, unless that is nil.
func (g *Group) Retire(tx *effects.Tx, cause string, successor func(memberID string) *shortcut.Member) {
	running := slices.DeleteFunc(g.timers(), func(t *effects.Timer) bool { return !t.Running() })
	tx.OnRollback(func() {
		for _, t := range running {
			g.ctx.Start(t, t.At().Sub(g.ctx.Now))
		}
	})
	tx.OnRollback(g.groups.Checkpoint(g.id))
	tx.Append(g.Tombstones()[0])
	tx.OnCommit(func() {
		g.ctx.Emit(model.Event{Group: g.id, Kind: model.EventConverted, Epoch: g.generation, Cause: cause})
		for _, m := range g.order {
			if to := successor(m.id); to != nil {
				*to = m.client
			}
		}
	})
}

// Import creates a Stable group within a transaction, in place of a consumer group that the
// transaction has deleted. The sessions start at the commit.
func (co *Coordinator) Import(tx *effects.Tx, d membership.Downgrade) {
	tx.OnRollback(co.groups.Checkpoint(d.Group))
	g := co.addGroup(d.Group)
	g.generation = d.Generation
	for _, from := range d.Members {
		g.insert(&member{
			id: from.ID, instanceID: from.InstanceID, clientID: from.ClientID, clientHost: from.ClientHost,
			rebalanceTimeout: effects.Millis(from.RebalanceTimeoutMs), sessionTimeout: effects.Millis(from.SessionTimeoutMs),
			protocols: from.Protocols, assignment: from.Assignment,
			syncing: from.ID == d.Joining && d.RebalanceCause == "",
		}, subscription.ProtocolType)
	}
	protocol, ok := g.vote()
	if !ok {
		protocol = g.fallbackProtocol()
	}
	g.protocol, g.state = &protocol, stateStable
	g.updateSubscribed()
	tx.Append(g.record(g.assignments()))
	tx.OnCommit(func() {
		for _, m := range g.order {
			g.renewSession(m)
		}
		if d.RebalanceCause != "" {
			g.prepareRebalance(d.RebalanceCause)
		}
	})
}
