package main

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// lifeArea simulates the clients of one classic group. Each member joins, syncs, heartbeats and
// commits in the protocol's order, and occasionally sends something else. The group therefore
// becomes stable, rebalances and becomes stable again, whereas most requests of classicArea come
// from no valid member. Short timeouts expire in the pauses between steps: those of sessions, of
// the waits for joins and syncs, and of offsets with a retention time.
var lifeArea = area{
	name:             "life",
	partitions:       2,
	topics:           map[string]map[string]string{"t1": nil, "t2": nil},
	randomizePercent: 3,
	pause:            1200 * time.Millisecond,
	choose:           (*gen).lifeNextAPI,
	kinds: []kind{
		on(1, (*gen).lifeJoin),
		on(1, (*gen).lifeSync),
		on(1, (*gen).lifeHeartbeat),
		on(1, (*gen).lifeCommit),
		on(1, (*gen).lifeLeave),
		on(1, (*gen).describeGroups),
		on(1, (*gen).listGroups),
		on(1, (*gen).offsetFetch),
		on(1, (*gen).offsetDelete),
		on(1, (*gen).deleteGroups),
		on(1, (*gen).lifeTxnCommit),
		on(1, (*gen).lifeUpgrade),
	},
}

const shortTimeout = 900 // milliseconds

// lifeNextAPI picks a member and the API of its next request.
func (g *gen) lifeNextAPI() int16 {
	group := g.state.prefix + "g1"
	var candidates []*member
	members := 0
	for _, m := range g.state.members[group] {
		if m.phase != gone || g.percent(3) {
			members++
			if (m.phase != joining && m.phase != syncing) || g.percent(8) {
				candidates = append(candidates, m)
			}
		}
	}
	if g.percent(14) {
		return pick[kmsg.Key](g.r,
			kmsg.DescribeGroups, kmsg.DescribeGroups, kmsg.DescribeGroups, kmsg.ListGroups,
			kmsg.OffsetFetch, kmsg.OffsetFetch, kmsg.OffsetDelete, kmsg.DeleteGroups,
			kmsg.TxnOffsetCommit, kmsg.ConsumerGroupHeartbeat).Int16()
	}
	if len(candidates) == 0 || (members < 4 && g.percent(22)) {
		g.sender = nil
		return kmsg.JoinGroup.Int16()
	}
	g.sender = candidates[g.r.IntN(len(candidates))]
	switch g.sender.phase {
	case unjoined:
		return pick(g.r,
			kmsg.JoinGroup, kmsg.JoinGroup, kmsg.JoinGroup, kmsg.JoinGroup, kmsg.JoinGroup,
			kmsg.JoinGroup, kmsg.Heartbeat, kmsg.OffsetCommit, kmsg.LeaveGroup, kmsg.SyncGroup).Int16()
	case joined:
		return pick(g.r,
			kmsg.SyncGroup, kmsg.SyncGroup, kmsg.SyncGroup, kmsg.SyncGroup, kmsg.SyncGroup,
			kmsg.SyncGroup, kmsg.Heartbeat, kmsg.OffsetCommit, kmsg.JoinGroup, kmsg.LeaveGroup).Int16()
	}
	return pick(g.r,
		kmsg.Heartbeat, kmsg.Heartbeat, kmsg.Heartbeat, kmsg.OffsetCommit, kmsg.OffsetCommit,
		kmsg.JoinGroup, kmsg.JoinGroup, kmsg.SyncGroup, kmsg.LeaveGroup).Int16()
}

func (g *gen) lifeJoin(q *kmsg.JoinGroupRequest) {
	q.Group, q.ProtocolType = g.state.prefix+"g1", "consumer"
	q.SessionTimeoutMillis, q.RebalanceTimeoutMillis = 45000, pick[int32](g.r, 300000, 300000, shortTimeout)
	if g.percent(30) {
		q.SessionTimeoutMillis = max(shortTimeout, g.state.minSession)
	}
	offered := [][]string{{"range"}, {"range", "roundrobin"}, {"range", "roundrobin"}, {"roundrobin", "range"}, {"sticky"}}
	first := 0
	if g.sender != nil {
		q.MemberID, q.InstanceID = g.sender.id, g.sender.instance
		// Usually offer the same protocols as before. An ID has the same length on both brokers.
		first = len(g.sender.id) % 4
		if g.sender.instance != nil && g.percent(20) {
			q.MemberID = "" // the client has restarted
		}
	} else if g.percent(30) {
		q.InstanceID = kmsg.StringPtr(pick(g.r, "i1", "i2", "i3"))
	}
	if g.percent(50) {
		first = g.r.IntN(len(offered))
	}
	for _, name := range offered[first] {
		q.Protocols = append(q.Protocols, kmsg.JoinGroupRequestProtocol{Name: name, Metadata: subscription(g.state.topics[:1+g.r.IntN(2)]...)})
	}
}

func (g *gen) lifeSync(q *kmsg.SyncGroupRequest) {
	q.Group = g.state.prefix + "g1"
	q.MemberID, q.InstanceID, q.Generation = g.sender.id, g.sender.instance, g.lifeGeneration()
	if g.percent(80) {
		q.ProtocolType, q.Protocol = kmsg.StringPtr("consumer"), g.sender.protocol
	}
	if g.sender.isLeader != g.percent(5) {
		for i, m := range g.state.members[q.Group] {
			if m.phase != gone || g.percent(10) {
				q.GroupAssignment = append(q.GroupAssignment, kmsg.SyncGroupRequestGroupAssignment{MemberID: m.id, MemberAssignment: g.assignment(int32(i))})
			}
		}
	}
}

func (g *gen) lifeHeartbeat(q *kmsg.HeartbeatRequest) {
	q.Group = g.state.prefix + "g1"
	q.MemberID, q.InstanceID, q.Generation = g.sender.id, g.sender.instance, g.lifeGeneration()
}

func (g *gen) lifeCommit(q *kmsg.OffsetCommitRequest) {
	g.offsetCommit(q)
	q.Group = g.state.prefix + "g1"
	q.MemberID, q.InstanceID, q.Generation = g.sender.id, g.sender.instance, g.lifeGeneration()
	q.RetentionTimeMillis = pick[int64](g.r, -1, -1, 300, 0, 86400000)
	if g.percent(8) {
		q.MemberID, q.InstanceID, q.Generation = "", nil, -1
	}
}

func (g *gen) lifeTxnCommit(q *kmsg.TxnOffsetCommitRequest) {
	g.txnOffsetCommit(q)
	q.Group = g.state.prefix + "g1"
	m := g.member(q.Group)
	q.MemberID, q.InstanceID, q.Generation = m.id, m.instance, g.around(m.epoch)
}

func (g *gen) lifeLeave(q *kmsg.LeaveGroupRequest) {
	q.Group = g.state.prefix + "g1"
	q.MemberID = g.sender.id
	entry := kmsg.NewLeaveGroupRequestMember()
	entry.MemberID, entry.InstanceID = g.sender.id, g.sender.instance
	if entry.InstanceID != nil && g.percent(50) {
		entry.MemberID = ""
	}
	q.Members = append(q.Members, entry)
	if g.percent(20) {
		other := g.member(q.Group)
		entry.MemberID, entry.InstanceID = other.id, other.instance
		q.Members = append(q.Members, entry)
	}
}

// lifeUpgrade sends a heartbeat of the consumer protocol, which may try to join the classic group.
func (g *gen) lifeUpgrade(q *kmsg.ConsumerGroupHeartbeatRequest) {
	g.consumerHeartbeat(q)
	q.Group = g.state.prefix + "g1"
	// Usually choose g2, because g1 would stay a consumer group until the sequence ends.
	if g.percent(80) {
		q.Group = g.state.prefix + "g2"
	}
}

func (g *gen) lifeGeneration() int32 {
	if g.percent(93) {
		return g.sender.epoch
	}
	return pick(g.r, g.sender.epoch-1, g.sender.epoch+1, -1, 0)
}
