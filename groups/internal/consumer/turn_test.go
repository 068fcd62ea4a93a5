package consumer_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// With shortcuts, a member of a consumer group gets its response at the end of the turn. By then, a
// later request of the same turn may have removed the member or the group.

// groupOfOneConsumer returns a shard with shortcuts, whose consumer group "g" has the member "n".
func groupOfOneConsumer(t *testing.T, more ...assignors.ServerAssignor) (*groups.Shard, *grouptest.Driver) {
	cfg := groups.DefaultConfig()
	cfg.Prompt, cfg.Assignors = true, append(grouptest.ServerAssignors(), more...)
	s := groups.NewShard(cfg, groups.Deps{Metadata: grouptest.NoTopics().With("foo", 4)})
	d := grouptest.NewDriver(t, s)
	d.AddConsumer("g", "n")
	return s, d
}

// A member joins and leaves. In the same turn, the empty group is deleted or a classic group takes
// its ID.
func TestHeartbeatFailsIfGroupEndsInSameTurn(t *testing.T) {
	t.Parallel()
	for _, end := range []func(d *grouptest.Driver){
		func(d *grouptest.Driver) { d.Send(&kmsg.DeleteGroupsRequest{Version: 2, Groups: []string{"g"}}) },
		func(d *grouptest.Driver) { d.JoinClassic("") },
	} {
		_, d := groupOfOneConsumer(t)
		m := d.Send(grouptest.ConsumerJoin("m"))
		d.RemoveConsumer("g", "m")
		d.RemoveConsumer("g", "n")
		end(d)
		d.Flush()
		require.Contains(t, d.Responses, m)
		require.Equal(t, errcode.UnknownMemberID, d.Responses[m].(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	}
}

func TestJoinsFailIfCoordinatorMovesInSameTurn(t *testing.T) {
	t.Parallel()
	s, d := groupOfOneConsumer(t)
	m, c := d.Send(grouptest.ConsumerJoin("m")), d.JoinClassic("")
	d.Collect(s.Unload(d.Now))
	require.Equal(t, errcode.NotCoordinator, d.Responses[m].(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	require.Equal(t, errcode.NotCoordinator, d.Responses[c].(*kmsg.JoinGroupResponse).ErrorCode)
}

// A classic member rejoins, and switches to the consumer protocol before it gets the response. Both
// requests succeed, although the member will never sync.
func TestMemberSwitchesProtocolInTurnOfItsJoin(t *testing.T) {
	t.Parallel()
	_, d := groupOfOneConsumer(t)
	c := d.JoinClassic("")
	d.Flush()
	id := d.Responses[c].(*kmsg.JoinGroupResponse).MemberID
	req := grouptest.Join(id, grouptest.Subscription([]string{"foo", "bar"}, nil))
	rejoined, heartbeat := d.Send(req), d.Send(grouptest.ConsumerJoin(id))
	d.Flush()
	require.Zero(t, d.Responses[rejoined].(*kmsg.JoinGroupResponse).ErrorCode)
	require.Equal(t, id, d.Responses[rejoined].(*kmsg.JoinGroupResponse).MemberID)
	require.Zero(t, d.Responses[heartbeat].(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
}

// If the assignor fails at the end of the turn, the new member gets an error. It stays in the group
// until its session expires.
func TestMemberWithoutTargetExpires(t *testing.T) {
	t.Parallel()
	s, d := groupOfOneConsumer(t, grouptest.FailingKafkaAssignor{})
	failing := "failing-kafka"
	req := grouptest.ConsumerJoin("n")
	req.ServerAssignor = &failing
	d.Send(req)
	d.Flush()
	req = grouptest.ConsumerJoin("m")
	req.ServerAssignor = &failing
	m := d.Send(req)
	d.Flush()
	require.Equal(t, errcode.UnknownServerError, d.Responses[m].(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	require.True(t, s.HasMember("g", "m"))
	for at := range grouptest.Deadlines(s, d.Now, d.Now.Add(groups.DefaultConfig().ConsumerSessionTimeout)) {
		d.Now = at
		d.Collect(s.Tick(at))
		d.Flush()
	}
	require.False(t, s.HasMember("g", "m"))
}
