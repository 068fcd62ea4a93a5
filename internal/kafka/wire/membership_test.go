package wire

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestJoinsAndLeaves(t *testing.T) {
	t.Parallel()
	instance := new("i")
	dynamic, static := Member{ID: "m"}, Member{"m", instance}
	leaver := kmsg.LeaveGroupRequestMember{MemberID: "m", InstanceID: instance}
	for _, c := range []struct {
		req      kmsg.Request
		join     Member
		leave    Leave
		consumer bool
	}{
		{req: &kmsg.JoinGroupRequest{MemberID: "m", InstanceID: instance, ProtocolType: "consumer"}, join: static, consumer: true},
		{req: &kmsg.JoinGroupRequest{MemberID: "m", ProtocolType: "connect"}, join: dynamic},
		{req: &kmsg.HeartbeatRequest{MemberID: "m"}},
		{req: &kmsg.LeaveGroupRequest{Version: 2, MemberID: "m"}, leave: Leave{Member: dynamic, Final: true}},
		{req: &kmsg.LeaveGroupRequest{Version: 3, Members: []kmsg.LeaveGroupRequestMember{leaver}}, leave: Leave{Member: static, Final: true}},
		{req: &kmsg.LeaveGroupRequest{Version: 3, Members: []kmsg.LeaveGroupRequestMember{leaver, leaver}}, leave: Leave{Final: true}},
		{req: &kmsg.ConsumerGroupHeartbeatRequest{MemberID: "m"}, join: dynamic, consumer: true},
		{req: &kmsg.ConsumerGroupHeartbeatRequest{MemberID: "m", MemberEpoch: 1}, consumer: true},
		{req: &kmsg.ConsumerGroupHeartbeatRequest{MemberID: "m", MemberEpoch: -2}, leave: Leave{Member: dynamic}, consumer: true},
		{
			req:   &kmsg.ConsumerGroupHeartbeatRequest{MemberID: "m", InstanceID: instance, MemberEpoch: -2},
			leave: Leave{Member: static, Temporary: true}, consumer: true,
		},
		{req: &kmsg.ShareGroupHeartbeatRequest{MemberID: "m", MemberEpoch: -1}, leave: Leave{Member: dynamic, Final: true}, consumer: true},
		{req: &kmsg.StreamsGroupHeartbeatRequest{MemberID: "m", InstanceID: instance}, join: static, consumer: true},
	} {
		join, joins := JoinOf(c.req)
		leave, leaves := LeaveOf(c.req)
		require.Equal(t, []any{c.join, c.join != Member{}, c.leave, c.leave != Leave{}, c.consumer},
			[]any{join, joins, leave, leaves, IdentifiesConsumer(c.req)}, "%#v", c.req)
	}
}

func TestAssigns(t *testing.T) {
	t.Parallel()
	for resp, want := range map[kmsg.Response]bool{
		nil:                       false,
		&kmsg.SyncGroupResponse{}: true,
		&kmsg.SyncGroupResponse{ErrorCode: int16(RebalanceInProgress)}: false,
		&kmsg.ConsumerGroupHeartbeatResponse{}:                         false,
		&kmsg.ShareGroupHeartbeatResponse{}:                            false,
		&kmsg.StreamsGroupHeartbeatResponse{}:                          false,

		&kmsg.ConsumerGroupHeartbeatResponse{Assignment: &kmsg.ConsumerGroupHeartbeatResponseAssignment{}}: true,
		&kmsg.ShareGroupHeartbeatResponse{Assignment: &kmsg.ShareGroupHeartbeatResponseAssignment{}}:       true,
		&kmsg.StreamsGroupHeartbeatResponse{ActiveTasks: []kmsg.TaskIDs{}}:                                 true,
	} {
		require.Equal(t, want, Assigns(resp), "%#v", resp)
	}
}
