package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// manualMember is a member of the group "g" that reads "o". It sends a heartbeat only when the test
// calls for one.
type manualMember struct {
	*raw
	protocol, id string
	epoch        int32
	assigned     []int32 // partitions, or tasks of the only subtopology
	topic        [16]byte
}

// joinManualMember joins with a client ID that is also the member ID, except in the classic
// protocol.
func joinManualMember(t *testing.T, k *fk.Cluster, protocol, id string) *manualMember {
	m := &manualMember{raw: dialRaw(t, k, id), protocol: protocol, id: id}
	m.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
	if protocol != "classic" {
		m.sendHeartbeat(nil)
		return m
	}
	joined := m.Do(m.join("")).(*kmsg.JoinGroupResponse)
	m.id, m.epoch = joined.MemberID, joined.Generation
	require.Zero(t, m.Do(&kmsg.SyncGroupRequest{Group: "g", MemberID: m.id, Generation: m.epoch}).(*kmsg.SyncGroupResponse).ErrorCode)
	return m
}

func (m *manualMember) join(id string) kmsg.Request {
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{"o"}}
	return &kmsg.JoinGroupRequest{Version: 3, Group: "g", MemberID: id, SessionTimeoutMillis: 45000, RebalanceTimeoutMillis: 60000,
		ProtocolType: "consumer", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}}}
}

// heartbeat returns a heartbeat that lists the owned partitions, unless owned is nil.
func (m *manualMember) heartbeat(owned []int32) kmsg.Request {
	joins := m.epoch == 0
	switch m.protocol {
	case "classic":
		return &kmsg.HeartbeatRequest{Version: 1, Group: "g", MemberID: m.id, Generation: m.epoch}
	case "share":
		return &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: "g", MemberID: m.id, MemberEpoch: m.epoch, SubscribedTopicNames: []string{"o"}}
	case "streams":
		req := kmsg.NewPtrStreamsGroupHeartbeatRequest()
		req.Group, req.MemberID, req.MemberEpoch = "g", m.id, m.epoch
		if joins || owned != nil {
			req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = []kmsg.TaskIDs{}, []kmsg.TaskIDs{}, []kmsg.TaskIDs{}
		}
		if len(owned) > 0 {
			req.ActiveTasks = []kmsg.TaskIDs{{SubtopologyID: "0", Partitions: owned}}
		}
		if joins {
			req.RebalanceTimeoutMillis, req.ProcessID = 60000, &m.id
			req.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{
				Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: []string{"o"}}},
			}
		}
		return req
	}
	req := versioned(kmsg.NewPtrConsumerGroupHeartbeatRequest(), 1)
	req.Group, req.MemberID, req.MemberEpoch = "g", m.id, m.epoch
	if joins {
		req.RebalanceTimeoutMillis, req.SubscribedTopicNames, req.Topics = 60000, []string{"o"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	}
	if owned != nil {
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{{TopicID: m.topic, Partitions: owned}}
	}
	return req
}

// sendHeartbeat sends a heartbeat, which must succeed, and applies its response.
func (m *manualMember) sendHeartbeat(owned []int32) {
	m.t.Helper()
	var code int16
	switch resp := m.Do(m.heartbeat(owned)).(type) {
	case *kmsg.HeartbeatResponse:
		code = resp.ErrorCode
	case *kmsg.ShareGroupHeartbeatResponse:
		code, m.epoch = resp.ErrorCode, resp.MemberEpoch
	case *kmsg.StreamsGroupHeartbeatResponse:
		code, m.epoch = resp.ErrorCode, resp.MemberEpoch
		for _, ids := range resp.ActiveTasks {
			m.assigned = ids.Partitions
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		code, m.epoch = resp.ErrorCode, resp.MemberEpoch
		if resp.Assignment != nil {
			for _, t := range resp.Assignment.Topics {
				m.topic, m.assigned = t.TopicID, t.Partitions
			}
		}
	}
	require.Zero(m.t, code)
}

func TestRevokeAckHoldsOnlyTheAcknowledgement(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"consumer", "streams"} {
		t.Run(protocol, func(t *testing.T) {
			k := fk.Start(t, fk.Topic("o", 2), fk.ManualClock(startTime), fk.Config("group.streams.initial.rebalance.delay.ms", "0"))
			hold := k.Group("g").Hold(fk.RevokeAck)
			a := joinManualMember(t, k, protocol, "a")
			both := a.assigned
			require.Len(t, both, 2)
			a.sendHeartbeat(both) // confirms the assignment
			b := joinManualMember(t, k, protocol, "b")
			b.sendHeartbeat([]int32{}) // owns nothing yet
			a.sendHeartbeat(both)      // is told to revoke
			require.Len(t, a.assigned, 1)
			a.sendHeartbeat(both) // has not revoked yet
			a.sendHeartbeat(nil)
			require.ErrorContains(t, checkNow(hold.Reached), "no member has acknowledged a revocation")

			ack := a.heartbeat(a.assigned)
			a.Send(ack)
			hold.Await(t)
			b.sendHeartbeat([]int32{})
			require.Empty(t, b.assigned)
			hold.Release()
			_, err := a.TryReceive(ack)
			require.NoError(t, err)
			b.sendHeartbeat([]int32{})
			require.Len(t, b.assigned, 1)
		})
	}
}

func TestTwoHoldsOfOneStepBlockUntilBothAreReleased(t *testing.T) {
	t.Parallel()
	for step, protocol := range map[fk.Step]fk.Protocol{fk.JoinBarrier: fk.Classic, fk.Sync: fk.Classic, fk.Assign: fk.Consumer} {
		k := fk.Start(t, fk.Topic("o", 1), fk.ManualClock(startTime))
		g := k.Group("g")
		first, second := g.Hold(step), g.Hold(step)
		k.Join("g", fk.Member{Protocol: protocol, Topics: []string{"o"}})
		first.Await(t)
		first.Release()
		second.Await(t)
		require.Empty(t, g.State().Members[0].Owned, step)
		second.Release()
		g.AwaitOwner(t, "o", 0, "member-1")
	}
}

func TestUnreachedStepsOfShareGroups(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1), fk.ManualClock(startTime))
	joinManualMember(t, k, "share", "a")
	require.ErrorContains(t, checkNow(k.Group("g").Hold(fk.Assign).Reached), "passed this step before the hold")
	require.ErrorContains(t, checkNow(k.Group("g").Hold(fk.RevokeAck).Reached), "a share group does not acknowledge revocations")
}
