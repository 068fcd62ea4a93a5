package controls

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

func TestFastForwardAfterTheCoordinatorStops(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("reports") // its partition of __consumer_offsets is the last to move
		connect(t, k, "a", memberOf("reports", classic)...)
		for range 200 { // the race is a narrow one
			g.AwaitStable(t, 1)
			g.MoveCoordinator(1)
			k.Topic("orders").MoveLeader(0, 1)
			time.Sleep(11 * time.Second) // the client finds both, and may refresh its metadata again
			g.AwaitFetching(t)

			k.Broker(1).Stop()
			k.FastForward(time.Minute)
			k.Broker(1).Start()
		}
		require.Zero(t, countEvents(g, groups.EventExpired))
	}, fk.Brokers(3), fk.Topic("orders", 2, fk.Replicas(3)))
}

func TestAwaitStableAfterAReloadHasRejectedAJoin(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		connect(t, k, "a", memberOf("g", classic)...)
		g.AwaitFetching(t)
		barrier := g.Hold(fk.JoinBarrier)
		g.Rebalance()
		barrier.Await(t)

		g.ReloadCoordinator()
		barrier.Release()
		g.AwaitStable(t, 1)
		rebalances := countEvents(g, groups.EventRebalance)
		time.Sleep(10 * time.Second)
		require.Equal(t, rebalances, countEvents(g, groups.EventRebalance))
	}, orders)
}

func TestFastForwardExpiresAMemberWhoseFirstHeartbeatIsHeld(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		connect(t, k, "a", memberOf("g", classic)...)
		g.AwaitFetching(t)
		beat := g.Hold(fk.Beat)
		defer beat.Release()
		beat.Await(t)
		k.FastForward(time.Minute)
		require.Equal(t, 1, countEvents(g, groups.EventExpired))
	}, orders)
}

// Kafka 4.3 also restores a member that has left, if it restarts before the rebalance ends.
func TestReloadDuringAClassicRebalance(t *testing.T) {
	for name, tt := range map[string]struct {
		remove  func(*fk.App, *fk.Group)
		returns bool
	}{
		"leave":    {func(a *fk.App, _ *fk.Group) { a.Stop() }, true},
		"eviction": {func(a *fk.App, g *fk.Group) { a.Crash(); g.Member("a").Evict() }, true},
		"restart":  {func(a *fk.App, _ *fk.Group) { a.Crash(); a.Restart() }, false},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				a := poll(k, "a", memberOf("g", classic)...)
				poll(k, "b", memberOf("g", classic)...)
				g.AwaitStable(t, 2)
				old, _ := g.Member("a").State()

				barrier := g.Hold(fk.JoinBarrier)
				defer barrier.Release()
				tt.remove(a, g)
				g.ReloadCoordinator()
				_, err := g.Member(old.ID).State()
				require.Equal(t, tt.returns, err == nil)
			}, fk.Topic("orders", 2))
		})
	}
}

func TestFenceRejectsCommitsUntilTheMemberRejoins(t *testing.T) {
	k := fk.Start(t, orders) // the client's commit holds a mutex, which would stop virtual time
	g := k.Group("g")
	k.Topic("orders").Produce(fk.V("a"))
	cl := connect(t, k, "a", memberOf("g", kip848)...)
	record := cl.PollFetches(t.Context()).Records()[0]

	commit, result := g.Hold(fk.Commit), make(chan error, 1)
	go func() { result <- cl.CommitRecords(t.Context(), record) }()
	commit.Await(t) // heartbeats wait behind it, so it is the member's next request
	g.Member("a").Fence()
	commit.Release()
	require.ErrorIs(t, <-result, kerr.UnknownMemberID)

	for cl.PollFetches(t.Context()).NumRecords() == 0 { // it rejoins, and gets the record again
	}
	require.NoError(t, cl.CommitRecords(t.Context(), record))
	g.RequireCommitted(t, "orders", 0, 1)
}

func TestFenceRejectsCommitsAfterTheFailedHeartbeat(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		member, other := connect(t, k, "a", memberOf("g", kip848)...), connect(t, k, "a")
		g.AwaitFetching(t)
		info, err := k.Topic("orders").Describe()
		require.NoError(t, err)
		req := kmsg.NewPtrOffsetCommitRequest()
		req.Group = "g"
		req.MemberID, req.Generation = member.GroupMetadata()
		req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders", TopicID: info.ID,
			Partitions: []kmsg.OffsetCommitRequestTopicPartition{{LeaderEpoch: -1}}}}
		commit := func() error { // the member's own connection waits behind its join
			resp, err := req.RequestWith(t.Context(), other)
			require.NoError(t, err)
			return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
		}
		require.NoError(t, commit())

		join := g.Hold(fk.Join)
		defer join.Release()
		g.Member("a").Fence()
		join.Await(t)
		require.ErrorIs(t, commit(), kerr.UnknownMemberID)
	}, orders)
}

// franz-go repeats a heartbeat whose response is lost, so it never learns of the fence.
func TestAcceptedHeartbeatEndsAFence(t *testing.T) {
	for name, opts := range map[string][]kgo.Opt{"dynamic": memberOf("g", kip848), "static": static("a", kip848)} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				k.Topic("orders").Produce(fk.V("a"))
				cl := connect(t, k, "a", opts...)
				record := cl.PollFetches(t.Context()).Records()[0]

				lost := k.On(fk.ConsumerGroupHeartbeat).Times(1).LoseReply()
				g.Member("a").Fence()
				lost.AwaitCount(t, 1)
				g.AwaitStable(t, 1)
				time.Sleep(10 * time.Second)
				require.Equal(t, 1, countEvents(g, groups.EventFenced))
				require.Zero(t, countEvents(g, groups.EventRejoined))
				require.NoError(t, cl.CommitRecords(t.Context(), record))
				g.RequireCommitted(t, "orders", 0, 1)
				g.RequireSafeCommits(t)
			}, orders)
		})
	}
}

func TestDefaultLimitSufficesForANewPartition(t *testing.T) {
	for _, phase := range []time.Duration{10 * time.Millisecond, time.Second, 4900 * time.Millisecond} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g, topic := k.Group("g"), k.Topic("orders")
			poll(k, "a", kip848, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"))
			g.AwaitFetching(t)
			time.Sleep(phase)

			topic.AddPartitions(1)
			topic.Produce(fk.V("a").On(1))
			g.AwaitLag(t, 0)
		}, orders)
	}
}
