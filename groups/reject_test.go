package groups

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// A broker that does not coordinate a group validates the request before it returns
// NOT_COORDINATOR. A shard rejects an invalid request with the same error.
func TestUnreachedValidatesRequestFirst(t *testing.T) {
	t.Parallel()
	meta := grouptest.NoTopics().With("foo", 2)
	foo, _ := meta.Topic("foo")
	join := func(group string, session int32) *kmsg.JoinGroupRequest {
		req := grouptest.Join("member", nil)
		req.Group, req.SessionTimeoutMillis = group, session
		return req
	}
	sync := func(group string, version int16, protocol *string) *kmsg.SyncGroupRequest {
		req := kmsg.NewPtrSyncGroupRequest()
		req.Group, req.Version, req.ProtocolType, req.Protocol = group, version, kmsg.StringPtr("consumer"), protocol
		return req
	}
	heartbeat := func(group string) *kmsg.HeartbeatRequest { r := grouptest.Heartbeat("m"); r.Group = group; return r }
	leave := func(group string) *kmsg.LeaveGroupRequest {
		r := kmsg.NewPtrLeaveGroupRequest()
		r.Version, r.Group, r.Members = 5, group, []kmsg.LeaveGroupRequestMember{{MemberID: "m"}}
		return r
	}
	remove := func(group string) *kmsg.OffsetDeleteRequest {
		r := kmsg.NewPtrOffsetDeleteRequest()
		r.Group = group
		return r
	}
	describe := func(groups ...string) *kmsg.ConsumerGroupDescribeRequest {
		r := kmsg.NewPtrConsumerGroupDescribeRequest()
		r.Groups = groups
		return r
	}
	consumer := func(group string) *kmsg.ConsumerGroupHeartbeatRequest {
		r := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		r.Version, r.Group, r.MemberID, r.MemberEpoch = 1, group, "m", 5
		return r
	}
	code := func(resp kmsg.Response) int16 {
		switch r := resp.(type) {
		case *kmsg.JoinGroupResponse:
			return r.ErrorCode
		case *kmsg.SyncGroupResponse:
			return r.ErrorCode
		case *kmsg.HeartbeatResponse:
			return r.ErrorCode
		case *kmsg.LeaveGroupResponse:
			return r.ErrorCode
		case *kmsg.OffsetDeleteResponse:
			return r.ErrorCode
		case *kmsg.ConsumerGroupHeartbeatResponse:
			return r.ErrorCode
		case *kmsg.ConsumerGroupDescribeResponse:
			require.NotEmpty(t, r.Groups)
			return r.Groups[0].ErrorCode
		}
		require.Failf(t, "unexpected response", "%T", resp)
		return 0
	}
	for _, tc := range []struct {
		req  kmsg.Request
		want int16
	}{
		{join("", 1), errcode.InvalidGroupID},
		{join("g", 1), errcode.InvalidSessionTimeout},
		{join("g", 10_000), errcode.NotCoordinator},
		{sync("", 5, nil), errcode.InconsistentGroupProtocol},
		{sync("", 5, kmsg.StringPtr("range")), errcode.InvalidGroupID},
		{sync("", 4, nil), errcode.InvalidGroupID},
		{sync("g", 4, nil), errcode.NotCoordinator},
		{sync("g", 5, kmsg.StringPtr("range")), errcode.NotCoordinator},
		{heartbeat(""), errcode.InvalidGroupID},
		{heartbeat("g"), errcode.NotCoordinator},
		{leave(""), errcode.InvalidGroupID},
		{leave("g"), errcode.NotCoordinator},
		{remove(""), errcode.InvalidGroupID},
		{remove("g"), errcode.NotCoordinator},
		{describe(""), errcode.InvalidGroupID},
		{describe("g"), errcode.NotCoordinator},
		{consumer(""), errcode.InvalidRequest},
		{consumer("g"), errcode.NotCoordinator},
	} {
		resp := Unreached(DefaultConfig(), meta, Command{Request: tc.req}, errcode.NotCoordinator)
		require.Equal(t, tc.want, code(resp), "%T", tc.req)
		if j, ok := resp.(*kmsg.JoinGroupResponse); ok {
			require.Equal(t, int32(-1), j.Generation)
			require.Equal(t, map[bool]string{true: "", false: "member"}[tc.want == errcode.NotCoordinator], j.MemberID)
		}
		if tc.want == errcode.NotCoordinator {
			continue
		}
		s := NewShard(DefaultConfig(), Deps{Metadata: meta})
		s.Loaded(grouptest.Start)
		fx := s.Handle(grouptest.Start, Command{Ticket: 1, Request: tc.req})
		require.Equal(t, tc.want, code(fx.Replies[0].Response), "%T", tc.req)
	}

	// Any broker reports unknown partitions.
	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Version, commit.Generation = 9, -1
	commit.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "foo", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: 1}, {Partition: 2}}}}
	partitions := Unreached(DefaultConfig(), meta, Command{Request: commit}, errcode.NotCoordinator).(*kmsg.OffsetCommitResponse).Topics[0].Partitions
	require.Equal(t, []int16{errcode.UnknownTopicOrPartition, errcode.NotCoordinator}, []int16{partitions[0].ErrorCode, partitions[1].ErrorCode})
	commit.Version, commit.Topics[0].Topic, commit.Topics[0].TopicID = 10, "", foo.ID
	topic := Unreached(DefaultConfig(), meta, Command{Request: commit}, errcode.NotCoordinator).(*kmsg.OffsetCommitResponse).Topics[0]
	require.Equal(t, foo.ID, topic.TopicID)
	require.Equal(t, []int16{errcode.UnknownTopicOrPartition, errcode.NotCoordinator}, []int16{topic.Partitions[0].ErrorCode, topic.Partitions[1].ErrorCode})

	txn := kmsg.NewPtrTxnOffsetCommitRequest()
	txn.Version = 3
	txn.Topics = []kmsg.TxnOffsetCommitRequestTopic{{Topic: "foo", Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Partition: 1}, {Partition: 2}}}}
	for _, tc := range []struct {
		group    string
		verified int16
		want     int16
	}{{"", 48, errcode.InvalidGroupID}, {"g", 48, 48}, {"g", errcode.None, errcode.NotCoordinator}} {
		txn.Group = tc.group
		calls := 0
		c := Command{Request: txn, Verify: func() int16 { calls++; return tc.verified }}
		got := Unreached(DefaultConfig(), meta, c, errcode.NotCoordinator).(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions
		require.Equal(t, []int16{errcode.UnknownTopicOrPartition, tc.want}, []int16{got[0].ErrorCode, got[1].ErrorCode})
		require.Equal(t, tc.group == "g", calls == 1)
	}
	txn.Topics[0].Partitions = txn.Topics[0].Partitions[1:]
	c := Command{Request: txn, Verify: func() int16 { t.Error("Verify was called although no partition is valid"); return 48 }}
	require.Equal(t, errcode.UnknownTopicOrPartition, Unreached(DefaultConfig(), meta, c, errcode.NotCoordinator).(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
}
