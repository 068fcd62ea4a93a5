package classic_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// An old record stores no rebalance timeout (-1). The member then uses its session timeout.
func TestLoadWithoutRebalanceTimeout(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	protocol, leader := "range", "a"
	value := records.GroupValue{ProtocolType: "consumer", Generation: 7, Protocol: &protocol, Leader: &leader, StateTime: -1}
	for _, id := range []string{"a", "b"} {
		value.Members = append(value.Members, records.GroupMember{ID: id, ClientID: id, ClientHost: "/", RebalanceTimeout: -1, SessionTimeout: 20_000})
	}
	s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
	s.Replay(0, groups.Record{Key: records.GroupKey{Group: "g"}.Encode(), Value: value.Encode()}, -1)
	s.Loaded(start)

	join := kmsg.NewPtrJoinGroupRequest()
	join.Version, join.Group, join.MemberID, join.ProtocolType = 9, "g", "a", "consumer"
	join.SessionTimeoutMillis, join.RebalanceTimeoutMillis = 6_000, 1_000 // shorter than the other member's
	join.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range"}}
	require.Empty(t, s.Handle(start, groups.Command{Ticket: 1, Request: join}).Replies)
	next, ok := s.NextTimer(func(timer groups.Timer) bool { return timer.WaitsForClients })
	require.True(t, ok)
	require.Equal(t, start.Add(20*time.Second), next.Deadline)
}

// If the record does not say when the group became Empty, offsets expire by their commit time.
func TestLoadWithoutStateTime(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	cfg := groups.DefaultConfig()
	cfg.OffsetsRetention, cfg.OffsetsRetentionCheck = time.Hour, time.Minute
	s := groups.NewShard(cfg, groups.Deps{})
	group := records.GroupValue{ProtocolType: "consumer", Generation: 7, StateTime: -1}
	s.Replay(0, groups.Record{Key: records.GroupKey{Group: "g"}.Encode(), Value: group.Encode()}, -1)
	offset := records.OffsetValue{Offset: 5, LeaderEpoch: -1, Commit: start.Add(-30 * time.Minute).UnixMilli(), Expire: -1}
	s.Replay(1, groups.Record{Key: records.OffsetKey{Group: "g", Topic: "t"}.Encode(), Value: offset.Encode()}, -1)
	s.Loaded(start)
	for minute := 1; minute <= 30; minute++ {
		require.Len(t, s.GroupIDs(), 1, "minute %d", minute)
		s.Tick(start.Add(time.Duration(minute) * time.Minute))
	}
	require.Empty(t, s.GroupIDs())
}

// A record may have members but no protocol. These members can send heartbeats. They support no
// protocol, so no join matches the group.
func TestLoadWithoutProtocol(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	value := records.GroupValue{ProtocolType: "consumer", Generation: 7, StateTime: -1, Members: []records.GroupMember{
		{ID: "a", InstanceID: kmsg.StringPtr("one"), ClientID: "a", ClientHost: "/", RebalanceTimeout: 20_000, SessionTimeout: 20_000},
	}}
	s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
	s.Replay(0, groups.Record{Key: records.GroupKey{Group: "g"}.Encode(), Value: value.Encode()}, -1)
	s.Loaded(start)
	state, ok := s.State("g")
	require.True(t, ok)
	require.Equal(t, "Stable", state.State)
	require.Empty(t, state.Assignor)

	heartbeat := kmsg.NewPtrHeartbeatRequest()
	heartbeat.Version, heartbeat.Group, heartbeat.MemberID, heartbeat.Generation = 4, "g", "a", 7
	require.Equal(t, errcode.None, s.Handle(start, groups.Command{Ticket: 1, Request: heartbeat}).Replies[0].Response.(*kmsg.HeartbeatResponse).ErrorCode)
	for _, id := range []string{"a", ""} {
		join := kmsg.NewPtrJoinGroupRequest()
		join.Version, join.Group, join.MemberID, join.InstanceID, join.ProtocolType = 9, "g", id, kmsg.StringPtr("one"), "consumer"
		join.SessionTimeoutMillis = 6_000
		join.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range"}}
		require.Equal(t, errcode.InconsistentGroupProtocol, s.Handle(start, groups.Command{Ticket: 2, Request: join}).Replies[0].Response.(*kmsg.JoinGroupResponse).ErrorCode)
	}
}

// An unreadable record is skipped, and leaves the group unchanged.
func TestReplaySkipsUnreadableGroupRecords(t *testing.T) {
	t.Parallel()
	s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
	key := records.GroupKey{Group: "g"}.Encode()
	value := records.GroupValue{ProtocolType: "consumer", Generation: 7, StateTime: -1}.Encode()
	s.Replay(0, groups.Record{Key: key[:len(key)-1], Value: value}, -1)
	s.Replay(1, groups.Record{Key: key, Value: value[:len(value)-1]}, -1)
	require.Empty(t, s.GroupIDs())
	s.Replay(2, groups.Record{Key: key, Value: value}, -1)
	require.Equal(t, []string{"g"}, s.GroupIDs())
	s.Replay(3, groups.Record{Key: key, Value: value[:3]}, -1)
	epoch, ok := s.Epoch("g")
	require.True(t, ok)
	require.Equal(t, int32(7), epoch)
	s.Replay(4, groups.Record{Key: key}, -1)
	s.Replay(5, groups.Record{Key: key}, -1)
	require.Empty(t, s.GroupIDs())
}
