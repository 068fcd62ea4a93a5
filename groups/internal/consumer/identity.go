package consumer

import (
	"fmt"

	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// This file finds the sender of a request by its member ID and instance ID.

// memberFor returns the member of a heartbeat, or nil for a new one. A join may replace a static
// member.
func (g *Group) memberFor(r *request, instanceID *string) (*member, *effects.Error) {
	m := g.members[r.memberID]
	switch {
	case instanceID == nil && m == nil && !r.joins:
		return nil, membership.UnknownMember(r.memberID, g.id)
	case instanceID == nil:
		return m, nil
	case !r.joins:
		return g.staticMember(*instanceID, r.memberID)
	}
	owner, err := g.instanceOwner(*instanceID)
	switch {
	case err != nil:
		return nil, err
	case owner == nil:
		r.becomesStatic, r.oldAssignmentEpoch = m != nil, g.assignmentEpoch
		return m, nil
	case owner.Epoch != membership.StaticLeaveEpoch && !owner.usesClassic():
		return nil, effects.Errorf(errcode.UnreleasedInstanceID,
			"Static member %s with instance id %s cannot join the group because the instance id is owned by %s member.",
			r.memberID, *instanceID, owner.id)
	}
	return g.replaceStatic(r, *instanceID, owner), nil
}

// instanceOwner returns the member that has an instance ID, or nil. It returns an error if the ID
// still belongs to a member that has left. See indexes.static.
func (g *Group) instanceOwner(instanceID string) (*member, *effects.Error) {
	id, ok := g.static[instanceID]
	if !ok {
		return nil, nil
	}
	if m := g.members[id]; m != nil {
		return m, nil
	}
	return nil, membership.UnknownMember(id, g.id)
}

// staticMember returns the member with this ID, if the instance ID belongs to it.
func (g *Group) staticMember(instanceID, memberID string) (*member, *effects.Error) {
	owner, err := g.instanceOwner(instanceID)
	switch {
	case err != nil:
		return nil, err
	case owner == nil:
		return nil, effects.Errorf(errcode.UnknownMemberID, "Instance id %s is unknown.", instanceID)
	case owner.id != memberID:
		return nil, effects.Errorf(errcode.FencedInstanceID,
			"Static member %s with instance id %s was fenced by member %s.", memberID, instanceID, owner.id)
	}
	return owner, nil
}

// replaceStatic removes a static member and returns its successor. The successor starts at epoch 0
// with the old member's attributes, partitions and target, so the other members notice nothing.
// The old member may have another instance ID by now. See indexes.static.
func (g *Group) replaceStatic(r *request, instanceID string, old *member) *member {
	tx, id := r.tx, r.memberID
	r.replaces = true
	if id != old.id {
		tx.successor = id
	}
	if m := g.members[id]; m != nil && m != old {
		r.formerlyOwned, tx.formerTarget = []reconcile.Ownership{m.Assigned, m.Pending}, g.target[id]
		tx.countFormer(g, m.attributes)
	}
	inherited, assignment, target := old.attributes, old.Assignment, g.orderedTarget(old.id)
	assignment.Epoch, assignment.Previous = 0, 0
	tx.removeMember(old.id)
	tx.putMember(id, inherited)
	if id == old.id {
		g.members[id].memberTimers = old.memberTimers
	}
	tx.putTargetMember(id, target.Shares())
	tx.putCurrent(id, assignment)
	tx.OnCommit(func() {
		if id != old.id {
			g.orphanTimers(old)
		}
		g.emit(g.members[id], model.Event{
			Kind: model.EventReplaced, Member: id, ClientID: r.client.ID, InstanceID: instanceID, Replaces: old.id,
			Cause: fmt.Sprintf("instance %s came back as member %s in place of %s",
				names.Shorten(instanceID), names.Shorten(id), names.Shorten(old.id)),
		})
	})
	return g.members[id]
}
