package realkafka_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// ended returns a context with which a wait checks its condition and does not wait.
func ended(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}

func TestShareGroupWithAMemberIsNotEmpty(t *testing.T) {
	t.Parallel()
	k := start(t, fk.Topic("queue", 1))
	g, c := k.Group("queue"), client(t, k)
	heartbeat := func(epoch int32) {
		// Old versions of franz-go cannot route this request.
		coordinator := kadm.NewClient(c).FindGroupCoordinators(t.Context(), g.ID())[g.ID()]
		require.NoError(t, coordinator.Err)
		req := kmsg.NewPtrShareGroupHeartbeatRequest()
		req.GroupID, req.MemberID, req.MemberEpoch, req.SubscribedTopicNames = g.ID(), "member", epoch, []string{"queue"}
		resp, err := req.RequestWith(t.Context(), c.Broker(int(coordinator.NodeID)))
		require.NoError(t, err)
		require.Zero(t, resp.ErrorCode)
	}
	g.AwaitStable(t, 0)
	heartbeat(0) // joins
	for _, err := range []error{g.Stable(ended(t), 0), g.Stable(ended(t), 1), g.LagAtMost(ended(t), 0)} {
		require.ErrorContains(t, err, "a share group with members; fakekafka cannot check")
	}
	tb := faketb.New(t)
	tb.Stops(func() { g.RequireCommitted(tb, "queue", 0, 0) })
	require.Contains(t, tb.End(), "a share group with members; fakekafka cannot check")
	k.Group("absent").AwaitStable(t, 0)
	heartbeat(-1) // leaves
	g.AwaitStable(t, 0)
}

// Kafka assigns a new topic that matches a regex only after several seconds.
func TestLagCoversAnUnassignedTopicOfARegex(t *testing.T) {
	remote, k := faulty(t, fk.Topic("orders-1", 1))
	member := remote.Join("g", fk.Member{Protocol: fk.Consumer, Regex: "orders-.*"})
	g := k.Group("g")
	g.AwaitBalanced(t)
	require.NoError(t, member.FallSilent())
	for _, name := range []string{"orders-2", "other"} {
		require.NoError(t, k.Topic(name).Create(1))
		require.NoError(t, k.Topic(name).Produce(fk.V("a")))
	}
	g.RequireLag(t, 1)
	require.NoError(t, g.Balanced(ended(t)), "the assignment can take longer than the default WaitLimit")
	require.Error(t, g.Balanced(ended(t), "orders-2"))
	require.NoError(t, k.Topic("orders-2").Delete())
	g.RequireLag(t, 0)
}

// Kafka never assigns a topic that ACLs hide from the group's members.
func TestLagOmitsAnUnassignedTopicThatACLsMayHide(t *testing.T) {
	remote, k := faulty(t, fk.Topic("orders-1", 1), fk.SuperUsers("ANONYMOUS"))
	member := remote.Join("g", fk.Member{Protocol: fk.Consumer, Regex: "orders-.*"})
	g := k.Group("g")
	g.AwaitBalanced(t)
	require.NoError(t, member.FallSilent())
	require.NoError(t, k.Topic("orders-2").Create(1))
	require.NoError(t, k.Topic("orders-2").Produce(fk.V("a")))
	g.RequireLag(t, 0)
}

func TestStableListsGroupsOncePerPoll(t *testing.T) {
	remote, k := faulty(t)
	k.Group("absent").AwaitStable(t, 0)
	require.Equal(t, 1, remote.Requests(fk.ListGroups).Count())
}
