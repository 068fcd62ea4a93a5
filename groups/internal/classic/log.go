package classic

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Apply applies a group metadata record (type 2). It skips a record that cannot be read.
func (co *Coordinator) Apply(r model.Record) {
	key, err := records.DecodeGroupKey(r.Key)
	if err != nil {
		return
	}
	g := co.Group(key.Group)
	if r.Value == nil {
		if g != nil {
			co.removeGroup(g)
		}
		return
	}
	value, err := records.DecodeGroupValue(r.Value)
	if err != nil {
		return
	}
	if co.ctx.Phase == effects.Loading {
		// This replaces any group with the ID, such as one that was deleted without a record.
		co.addGroup(key.Group).load(value)
		return
	}
	g.stored = &value
	for _, stored := range value.Members {
		if m := g.members[stored.ID]; m != nil {
			m.assignment = stored.Assignment
		}
	}
}

// load builds a new group from its record. The group is Stable or Empty, and each member supports
// only the recorded protocol. No timer runs yet.
func (g *Group) load(value records.GroupValue) {
	g.stored = &value
	g.generation, g.protocolType, g.protocol = value.Generation, value.ProtocolType, value.Protocol
	g.leader = names.OrEmpty(value.Leader)
	g.stateSince = time.Time{}
	if value.StateTime >= 0 {
		g.stateSince = time.UnixMilli(value.StateTime)
	}
	for _, stored := range value.Members {
		m := &member{
			id: stored.ID, instanceID: stored.InstanceID, clientID: stored.ClientID, clientHost: stored.ClientHost,
			rebalanceTimeout: effects.Millis(stored.RebalanceTimeout), sessionTimeout: effects.Millis(stored.SessionTimeout),
			assignment: stored.Assignment,
		}
		if stored.RebalanceTimeout == -1 { // a record from before that field existed
			m.rebalanceTimeout = m.sessionTimeout
		}
		if value.Protocol != nil {
			m.protocols = []records.ClassicProtocol{{Name: *value.Protocol, Metadata: stored.Subscription}}
		}
		g.insert(m, value.ProtocolType)
	}
	if len(g.members) > 0 {
		g.state = stateStable
	}
	g.updateSubscribed()
}

// Loaded starts the sessions. A group with too many members starts a rebalance.
func (g *Group) Loaded() {
	for _, m := range g.order {
		g.renewSession(m)
	}
	if len(g.members) > g.ctx.Config.MaxSize {
		g.prepareRebalance("the group was loaded with more members than group.max.size")
	}
}

// Unload rejects the waiting requests, because the group continues on another coordinator.
func (g *Group) Unload() {
	g.setState(stateDead)
	g.RejectWaiting(errcode.NotCoordinator)
}

// record returns the group's current state as a record, with the given assignments by member ID.
func (g *Group) record(assignments map[string][]byte) model.Record {
	value := records.GroupValue{
		ProtocolType: g.protocolType, Generation: g.generation, Protocol: g.protocol, StateTime: -1,
		Members: make([]records.GroupMember, 0, len(g.order)),
	}
	if g.leader != "" {
		value.Leader = &g.leader
	}
	if !g.stateSince.IsZero() {
		value.StateTime = g.stateSince.UnixMilli()
	}
	for _, m := range g.order {
		value.Members = append(value.Members, records.GroupMember{
			ID: m.id, InstanceID: m.instanceID, ClientID: m.clientID, ClientHost: m.clientHost,
			RebalanceTimeout: int32(m.rebalanceTimeout.Milliseconds()), SessionTimeout: int32(m.sessionTimeout.Milliseconds()),
			Subscription: m.metadata(g.protocol), Assignment: assignments[m.id],
		})
	}
	return model.Record{Key: records.GroupKey{Group: g.id}.Encode(), Value: value.Encode()}
}

// creationRecord returns the record that the first JoinGroup writes. It lists no members.
func (g *Group) creationRecord() model.Record {
	value := records.GroupValue{StateTime: g.stateSince.UnixMilli()}
	return model.Record{Key: records.GroupKey{Group: g.id}.Encode(), Value: value.Encode()}
}

// Tombstones returns the one record that deletes the group.
func (g *Group) Tombstones() []model.Record {
	return []model.Record{{Key: records.GroupKey{Group: g.id}.Encode()}}
}

// assignments returns the members' current assignments.
func (g *Group) assignments() map[string][]byte {
	out := make(map[string][]byte, len(g.order))
	for _, m := range g.order {
		out[m.id] = m.assignment
	}
	return out
}
