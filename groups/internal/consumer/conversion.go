package consumer

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// This file has the consumer group's part in conversions from and to classic groups.

// Migrant is a member of a classic group that is being upgraded.
type Migrant struct {
	membership.ClassicMember
	Subscription assignors.Subscription
	Assigned     assignors.Partitions
}

// Adopt creates a consumer group from the members of a classic group, which the transaction has
// deleted. The generation becomes the group epoch, and the assignments become the target.
func (t *Tx) Adopt(generation int32, members []Migrant) {
	sorted.Func(members, func(a, b Migrant) int { return strings.Compare(a.ID, b.ID) })
	for _, m := range members {
		t.putMember(m.ID, classicAttributes(m.ClassicMember, m.Subscription))
	}
	var metadataHash int64
	if g := t.group(); g != nil { // nil if the classic group had only pending member IDs
		metadataHash = g.currentHash()
	}
	t.putGroup(generation, metadataHash)
	for _, m := range members {
		t.putTargetMember(m.ID, m.Assigned.Shares())
		for id, partitions := range m.Assigned {
			topic, _ := t.env.ctx.Metadata.TopicByID(id)
			missing := func(p int32) bool { return p < 0 || p >= topic.Partitions }
			t.invalidTarget = t.invalidTarget || slices.ContainsFunc(partitions, missing)
		}
	}
	t.putTarget(generation, 0)
	for _, m := range members {
		t.putCurrent(m.ID, reconcile.Assignment{
			Epoch: generation, Previous: generation, State: reconcile.Stable,
			Assigned: reconcile.OwnershipOf(m.Assigned, generation),
		})
	}
	g := t.group()
	t.OnCommit(func() {
		for _, id := range g.order {
			if m := g.members[id]; m.usesClassic() {
				g.renewSession(m)
			}
		}
	})
}

// Client returns the shortcut state of a member of the transaction's group, or nil.
func (t *Tx) Client(memberID string) *shortcut.Member {
	if g := t.group(); g != nil && g.members[memberID] != nil {
		return &g.members[memberID].client
	}
	return nil
}

// DeletedByJoinCause is the cause of the event for a group that MarkDeleted has deleted. Simulations
// use it to recognize a deletion that is not in the log.
const DeletedByJoinCause = "a classic member with an id wanted to join it while it was empty"

// MarkDeleted deletes an empty group without a record. Kafka does that for a JoinGroup with a member
// ID, which it then rejects. The group's records stay in the log, so a load restores it.
func (g *Group) MarkDeleted() {
	g.groups.MarkDeleted(g.id, func() {
		g.ctx.Emit(model.Event{Group: g.id, Kind: model.EventGroupDeleted, Epoch: g.groupEpoch, Cause: DeletedByJoinCause})
		g.ctx.Stop(&g.assignTimer)
	})
}

// discard removes a group that MarkDeleted has marked, because a new group takes its ID.
func (g *Group) discard(tx *Tx) {
	g.ctx.Stop(&g.assignTimer)
	tx.OnRollback(g.groups.Checkpoint(g.id))
	g.groups.Remove(g.id)
}

// Dissolve returns a transaction that deletes an empty group, because a classic member joins.
func (g *Group) Dissolve() *effects.Tx {
	tx := g.begin(g.id)
	if g.groups.ForWrite(g.id) == nil {
		g.discard(tx)
	} else {
		g.ctx.Stop(&g.assignTimer)
		tx.add(g.Tombstones()...)
	}
	tx.OnCommit(func() {
		g.ctx.Emit(model.Event{Group: g.id, Kind: model.EventConverted, Cause: "a classic member joins the empty consumer group"})
	})
	return &tx.Tx
}

// mayDowngrade reports whether the configs allow a classic group of this size to replace the group.
func (g *Group) mayDowngrade(size int) bool {
	policy := g.ctx.Config.ConsumerMigrationPolicy
	return (policy == "downgrade" || policy == "bidirectional") && size <= g.ctx.Config.MaxSize
}

// downgradesWithout reports whether the group becomes classic when these members leave. At least one
// member must stay, and all that stay must be classic.
func (g *Group) downgradesWithout(leaving []*member) bool {
	classicMembers := g.classicMembers
	for _, m := range leaving {
		if m.usesClassic() {
			classicMembers--
		}
	}
	staying := len(g.members) - len(leaving)
	return staying > 0 && classicMembers == staying && g.mayDowngrade(staying)
}

// downgradesIfClassic reports whether the group becomes classic when this static member, or its
// successor, joins with the classic protocol.
func (g *Group) downgradesIfClassic(m *member) bool {
	return !m.usesClassic() && g.classicMembers == len(g.members)-1 && g.mayDowngrade(len(g.members))
}

// canChooseProtocol reports whether the classic members that stay have a protocol in common. If not,
// Kafka fails the downgrade and the request that caused it.
func (g *Group) canChooseProtocol(leaving []*member) bool {
	supported, staying := maps.Clone(g.classicProtocols), g.classicMembers
	for _, m := range leaving {
		if m.usesClassic() {
			staying--
			for _, p := range m.classic.Protocols {
				supported[p.Name]--
			}
		}
	}
	return slices.Contains(slices.Collect(maps.Values(supported)), staying)
}

// downgrade replaces the group with a classic one, whose assignments are the targets. It fills in
// d.Group and d.Members. droppedRegex is a regex that the transaction has already deleted, or "".
func (g *Group) downgrade(tx *Tx, leaving []*member, droppedRegex string, d membership.Downgrade) {
	d.Group = g.id
	leaves := make(map[*member]bool, len(leaving))
	for _, m := range leaving {
		leaves[m] = true
	}
	for id, m := range javaorder.All(&g.javaOrder) {
		if !leaves[m] && id != d.Joining {
			d.Members = append(d.Members, g.export(m))
		}
	}
	if m := g.members[d.Joining]; m != nil {
		d.Members = append(d.Members, g.export(m))
	}
	all := make([]*member, len(g.order))
	for i, id := range g.order {
		all[i] = g.members[id]
	}
	tx.add(g.tombstones(droppedRegex)...)
	tx.OnCommit(func() {
		g.ctx.Emit(model.Event{
			Group: g.id, Kind: model.EventConverted, Epoch: d.Generation, Cause: "only members of the classic protocol are left",
		})
		for _, m := range all {
			g.stopTimers(m)
		}
		g.stopGroupTimers()
	})
	g.migrator.Downgrade(&tx.Tx, d)
}

func (g *Group) export(m *member) membership.ClassicMember {
	return membership.ClassicMember{
		ID: m.id, InstanceID: m.instanceID, ClientID: m.clientID, ClientHost: m.clientHost,
		RebalanceTimeoutMs: m.rebalanceTimeoutMs, SessionTimeoutMs: m.classic.SessionTimeoutMs,
		Protocols: m.classic.Protocols, Assignment: g.encodeAssignment(m, g.target[m.id]),
	}
}

// downgradeForJoin handles the JoinGroup of a static member that is, or replaces, the last member of
// the consumer protocol. The response is sent at once. If a target is due, the classic group starts a
// rebalance, and the response has the member's old epoch. That is 0 after a replacement.
func (g *Group) downgradeForJoin(r *request, m *member, next attributes, req *kmsg.JoinGroupRequest) int16 {
	d := membership.Downgrade{Generation: g.groupEpoch, Joining: m.id}
	oldEpoch, topicsChanged := m.Epoch, !slices.Equal(m.topics, next.topics)
	regex, err := checkRegexChange(g, m.regex, next.regex)
	if err != nil {
		return err.Code
	}
	r.tx.putMember(m.id, next)
	if regex.dropped != "" {
		r.tx.put(records.TypeConsumerRegex, regex.dropped, nil)
	}
	g.updateEpoch(r.tx, topicsChanged || regex.needsEpoch || r.cause != "", m.name()+" joined with the classic protocol")
	generation := d.Generation
	if g.needsTarget() {
		generation, d.RebalanceCause = oldEpoch, m.name()+" came back with the classic protocol"
	} else if _, err := g.reconcile(r, m); err != nil {
		return err.Code
	}
	if !g.canChooseProtocol(nil) {
		return errcode.UnknownServerError
	}
	g.downgrade(r.tx, nil, regex.dropped, d)
	if err := r.tx.CommitRequest(); err != nil {
		return err.Code
	}
	g.ctx.Reply(r.ticket, joinResponse(req, r.memberID, generation))
	return errcode.None
}
