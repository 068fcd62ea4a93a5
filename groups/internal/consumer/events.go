package consumer

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// event fills in the group and the member of an event. m may be nil.
func (g *Group) event(m *member, e model.Event) model.Event {
	e.Group = g.id
	if m != nil {
		e.Member, e.ClientID, e.InstanceID = m.id, m.clientID, names.OrEmpty(m.instanceID)
		e.Epoch = cmp.Or(e.Epoch, m.Epoch)
	}
	return e
}

func (g *Group) emit(m *member, e model.Event) { g.ctx.Emit(g.event(m, e)) }

func (g *Group) emitJoin(m *member, isNew bool, oldEpoch int32) {
	if isNew {
		g.emit(m, model.Event{Kind: model.EventJoined, Epoch: g.groupEpoch, Cause: "subscribes to " + m.describeSubscription()})
	} else {
		g.emit(m, model.Event{Kind: model.EventRejoined, Epoch: g.groupEpoch, Cause: fmt.Sprintf("joined again at epoch %d", oldEpoch)})
	}
}

// emitAssignmentChange reports a member's step towards its target.
func (g *Group) emitAssignmentChange(m *member, before reconcile.Assignment) {
	owned := reconcile.Union(m.Assigned, m.Pending)
	if revoked := reconcile.Union(before.Assigned, before.Pending).Without(owned); len(revoked) > 0 {
		g.emit(m, model.Event{Kind: model.EventRevoked, Partitions: g.byName(revoked), Cause: "acknowledged the revocation"})
	}
	if toRevoke := m.Pending.Without(before.Pending); len(toRevoke) > 0 {
		g.emit(m, model.Event{
			Kind: model.EventToldToRevoke, Partitions: g.byName(toRevoke),
			Cause: fmt.Sprintf("they are not in its target of epoch %d", g.assignmentEpoch),
		})
	}
	if before.Epoch == 0 || len(m.Assigned.Without(before.Assigned)) > 0 {
		cause := fmt.Sprintf("its target of epoch %d", g.assignmentEpoch)
		if m.State == reconcile.Unreleased {
			cause += "; others have not revoked the rest"
		}
		g.emit(m, model.Event{Kind: model.EventAssigned, Partitions: g.byName(m.Assigned), Cause: cause})
	}
	if g.stableEventAt != g.assignmentEpoch && g.stateName() == "Stable" {
		g.stableEventAt = g.assignmentEpoch
		g.ctx.Emitf(model.Event{Group: g.id, Kind: model.EventStable, Epoch: g.groupEpoch},
			"all %d members are at their target", len(g.members))
	}
}

func (m *member) describeSubscription() string {
	topics, regex := names.Summary(m.topics, names.Shorten), "/"+names.Shorten(m.regex)+"/"
	switch {
	case m.regex == "":
		return topics
	case len(m.topics) == 0:
		return regex
	}
	return topics + " and " + regex
}

func describePartitions(byName map[string][]int32) string {
	var list []string
	for _, name := range sorted.Keys(byName) {
		list = append(list, fmt.Sprintf("%s%v", name, byName[name]))
	}
	return names.List(list)
}

// byName returns partitions by topic name. The name of a deleted topic says so.
func (e *env) byName(o reconcile.Ownership) map[string][]int32 {
	out := make(map[string][]int32, len(o))
	for _, t := range o {
		out[e.topicName(t.Topic)] = t.Partitions
	}
	return out
}

func (e *env) topicName(id assignors.TopicID) string {
	if t, ok := e.ctx.Metadata.TopicByID(id); ok {
		return t.Name
	}
	if name, ok := e.deletedTopics[id]; ok {
		return name + " (deleted)"
	}
	return "deleted topic " + hex.EncodeToString(id[:])
}

// trackDeletedTopics keeps the name of each deleted topic for as long as a member owns its partitions.
func (e *env) trackDeletedTopics(all []*Group, old model.Metadata) {
	maps.DeleteFunc(e.deletedTopics, func(id assignors.TopicID, _ string) bool {
		return !slices.ContainsFunc(all, func(g *Group) bool { return g.owners[id] != nil })
	})
	for _, g := range all {
		for id := range g.owners {
			if _, exists := e.ctx.Metadata.TopicByID(id); exists {
				continue
			}
			if t, ok := old.TopicByID(id); ok {
				e.deletedTopics[id] = t.Name
			}
		}
	}
}
