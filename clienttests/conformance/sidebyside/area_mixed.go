package main

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// mixedArea simulates the clients of one consumer group, some of which still use the classic
// protocol. All follow their protocol as real clients do, and report the partitions that they own.
// The classic members are static, and the assignor is usually range, which orders them by instance
// ID and not by the IDs that a broker chose.
var mixedArea = area{
	name:             "mixed",
	partitions:       3,
	topics:           map[string]map[string]string{"t1": nil, "t2": nil},
	randomizePercent: 2,
	choose:           (*gen).mixedNextAPI,
	kinds: []kind{
		on(1, (*gen).mixedHeartbeat),
		on(1, (*gen).mixedJoin),
		on(1, (*gen).lifeSync),
		on(1, (*gen).lifeHeartbeat),
		on(1, (*gen).lifeCommit),
		on(1, (*gen).lifeLeave),
		on(1, (*gen).consumerDescribe),
		on(1, (*gen).describeGroups),
		on(1, (*gen).listGroups),
		on(1, (*gen).offsetFetch),
		on(1, (*gen).offsetDelete),
	},
}

// mixedNextAPI picks a member and the API of its next request.
func (g *gen) mixedNextAPI() int16 {
	candidates := slices.DeleteFunc(slices.Clone(g.state.members[g.state.prefix+"g1"]), func(m *member) bool { return m.phase == gone || m.phase == joining || m.phase == syncing })
	switch {
	case g.percent(12):
		return pick[kmsg.Key](g.r,
			kmsg.ConsumerGroupDescribe, kmsg.ConsumerGroupDescribe, kmsg.ConsumerGroupDescribe,
			kmsg.DescribeGroups, kmsg.ListGroups, kmsg.OffsetFetch, kmsg.OffsetDelete).Int16()
	case len(candidates) == 0 || (len(candidates) < 5 && g.percent(25)):
		g.sender = nil
		return pick[kmsg.Key](g.r, kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.JoinGroup).Int16()
	}
	g.sender = candidates[g.r.IntN(len(candidates))]
	switch {
	case !g.sender.classic:
		return pick[kmsg.Key](g.r,
			kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupHeartbeat,
			kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.OffsetCommit).Int16()
	case g.sender.phase == unjoined:
		return pick[kmsg.Key](g.r,
			kmsg.JoinGroup, kmsg.JoinGroup, kmsg.JoinGroup, kmsg.JoinGroup, kmsg.Heartbeat).Int16()
	case g.sender.phase == joined:
		return pick[kmsg.Key](g.r,
			kmsg.SyncGroup, kmsg.SyncGroup, kmsg.SyncGroup, kmsg.SyncGroup, kmsg.Heartbeat).Int16()
	}
	return pick[kmsg.Key](g.r,
		kmsg.Heartbeat, kmsg.Heartbeat, kmsg.Heartbeat, kmsg.Heartbeat, kmsg.OffsetCommit,
		kmsg.JoinGroup, kmsg.SyncGroup, kmsg.LeaveGroup).Int16()
}

func (g *gen) mixedHeartbeat(q *kmsg.ConsumerGroupHeartbeatRequest) {
	q.Group = g.state.prefix + "g1"
	m := g.sender
	if m == nil || g.percent(4) {
		g.consumerJoin(q)
		q.MemberID = pick(g.r, "m1", "m2", "m3", "m4")
		if q.ServerAssignor != nil {
			q.ServerAssignor = kmsg.StringPtr("range")
		}
		return
	}
	q.MemberID, q.InstanceID, q.MemberEpoch, q.RebalanceTimeoutMillis = m.id, m.instance, m.epoch, -1
	switch {
	case g.percent(7):
		q.MemberEpoch = pick[int32](g.r, -1, -1, -2)
		return
	case g.percent(12):
		g.subscribe(q)
	}
	q.Topics = pick(g.r, nil, m.topics, m.topics, m.topics)
}

// mixedJoin joins as a static member that reports the partitions that it owns.
func (g *gen) mixedJoin(q *kmsg.JoinGroupRequest) {
	q.Group, q.ProtocolType, q.SessionTimeoutMillis, q.RebalanceTimeoutMillis = g.state.prefix+"g1", "consumer", 45000, 300000
	q.Version = max(q.Version, 5)
	q.InstanceID = kmsg.StringPtr(pick(g.r, "i1", "i2", "i3"))
	s := kmsg.NewConsumerMemberMetadata()
	s.Version, s.Topics = pick[int16](g.r, 1, 1, 3, 0), pick(g.r, g.state.topics, g.state.topics, g.state.topics[:1])
	if m := g.sender; m != nil {
		q.MemberID, q.InstanceID = m.id, m.instance
		if g.percent(15) {
			q.MemberID = ""
		}
		if g.percent(85) {
			s.OwnedPartitions, s.Generation = m.owned, m.epoch
		}
	}
	for _, name := range pick(g.r, []string{"range"}, []string{"range", "roundrobin"}, []string{"cooperative-sticky", "range"}) {
		q.Protocols = append(q.Protocols, kmsg.JoinGroupRequestProtocol{Name: name, Metadata: s.AppendTo(nil)})
	}
}

// ownedBy returns the partitions of an assignment, in the form that a subscription uses.
func ownedBy(assignment []byte) (owned []kmsg.ConsumerMemberMetadataOwnedPartition) {
	var a kmsg.ConsumerMemberAssignment
	if a.ReadFrom(assignment) != nil {
		return nil
	}
	for _, t := range a.Topics {
		entry := kmsg.NewConsumerMemberMetadataOwnedPartition()
		entry.Topic, entry.Partitions = t.Topic, t.Partitions
		owned = append(owned, entry)
	}
	slices.SortFunc(owned, func(a, b kmsg.ConsumerMemberMetadataOwnedPartition) int { // their order is arbitrary
		if a.Topic < b.Topic {
			return -1
		}
		return 1
	})
	return owned
}
