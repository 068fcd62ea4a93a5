package migration_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// A classic member joins, and the last member of the consumer protocol leaves in the same turn. The
// join then completes in the classic group.
func TestJoinContinuesAfterDowngradeInSameTurn(t *testing.T) {
	t.Parallel()
	cfg := groups.DefaultConfig()
	cfg.Prompt, cfg.Assignors = true, grouptest.ServerAssignors()
	s := groups.NewShard(cfg, groups.Deps{Metadata: grouptest.NoTopics().With("foo", 4)})
	d := grouptest.NewDriver(t, s)
	d.AddConsumer("g", "n")
	join := d.JoinClassic("")
	d.RemoveConsumer("g", "n")
	require.NotContains(t, d.Responses, join)
	d.Flush()
	resp, ok := d.Responses[join].(*kmsg.JoinGroupResponse)
	require.True(t, ok, "the join must complete at the end of the turn")
	require.Zero(t, resp.ErrorCode)
	state, _ := s.State("g")
	require.Equal(t, "classic", state.Protocol)
	require.Len(t, state.Members, 1)
	require.Equal(t, state.Members[0].ID, resp.MemberID)
	require.Equal(t, state.Epoch, resp.Generation)
	require.Equal(t, resp.MemberID, resp.LeaderID)
}

// A log may hold a classic member that lists no protocol. A downgrade to a group of only that
// member cannot select a protocol, so Kafka rejects the leave that would cause it. An eviction has
// no request to reject, so it still downgrades the group.
func TestDowngradeWithoutProtocols(t *testing.T) {
	t.Parallel()
	now := grouptest.Start
	cfg := groups.DefaultConfig()
	cfg.ConsumerMigrationPolicy = "bidirectional"
	s := groups.NewShard(cfg, groups.Deps{Metadata: grouptest.NoTopics().With("foo", 3)})
	for i, r := range []groups.Record{
		{Key: records.ConsumerKey(records.TypeConsumerMember, "g", "classic"), Value: records.ConsumerMember{Names: []string{"foo"}, RebalanceTimeoutMs: 20_000,
			Classic: &records.ClassicMember{SessionTimeoutMs: 10_000}}.Encode()},
		{Key: records.ConsumerKey(records.TypeConsumerMember, "g", "last"), Value: records.ConsumerMember{Names: []string{"foo"}, RebalanceTimeoutMs: 20_000}.Encode()},
		{Key: records.ConsumerKey(records.TypeConsumerGroup, "g", ""), Value: records.ConsumerGroup{Epoch: 1}.Encode()},
	} {
		s.Replay(int64(i), r, -1)
	}
	s.Loaded(now)
	fx := s.Handle(now, groups.Command{Ticket: 1, Client: groups.Client{ID: "c"}, Request: &kmsg.ConsumerGroupHeartbeatRequest{Version: 1, Group: "g", MemberID: "last", MemberEpoch: -1}})
	s.Flush(now)
	require.Equal(t, errcode.UnknownServerError, fx.Replies[0].Response.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	state, ok := s.State("g")
	require.True(t, ok)
	require.Equal(t, "consumer", state.Protocol)
	require.Len(t, state.Members, 2)

	_, err := s.Evict(now, "g", "last", "")
	require.NoError(t, err)
	state, ok = s.State("g")
	require.True(t, ok)
	require.Equal(t, "classic", state.Protocol)
	require.Len(t, state.Members, 1)
}
