//go:build long || e2e

package assertions

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// withTwoMembers runs a test in a bubble, in which a owns partition 0 and b owns partition 1. A hold
// keeps a from rejoining, so that no rebalance can end.
func withTwoMembers(t *testing.T, test func(t *testing.T, f fixture, b *kgo.Client)) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t, 2, fakekafka.InMemoryNetwork())
		require.NoError(t, f.g.ExpectMembers(2))
		f.consumer("a")
		b := f.consumer("b")
		f.g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {0}}, "b": {"in": {1}}})
		f.g.AwaitFetching(t)
		defer f.k.ReleaseAll()
		f.k.On(fakekafka.Heartbeat).From("a").Optional().Hold()
		time.Sleep(time.Second)
		test(t, f, b)
	})
}

func TestReloadGivesARemovedMemberItsPartitionsAgain(t *testing.T) {
	withTwoMembers(t, func(t *testing.T, f fixture, b *kgo.Client) {
		require.NoError(t, f.g.Member("b").Evict())
		require.NoError(t, f.g.ReloadCoordinator())
		f.g.RequireOwner(t, "in", 1, "b")
		f.k.ReleaseAll()
		require.NoError(t, f.k.FastForward(time.Hour)) // b is a live member again
		f.g.AwaitStable(t, 2)
		f.g.AwaitFetching(t)

		require.NoError(t, f.k.Topic("in").Produce(fakekafka.V("x").On(1)))
		require.Len(t, poll(b), 1)
		f.commit(b, 1, 1)
		f.g.RequireSafeCommits(t)
		f.g.RequireNothingSkipped(t)
		f.g.RequireNoDoubleOwner(t)

		b.PauseFetchTopics("in")
		time.Sleep(time.Second)
		require.NoError(t, f.k.Topic("in").Produce(fakekafka.V("x").On(1)))
		f.commit(b, 1, 2)
		require.Regexp(t, "had not been sent the records from offset 1 on", f.g.UnsafeCommits())
	})
}

// The brokers cannot tell an operator's request from the member's own, until the member sends a heartbeat.
func TestReloadUndoesARemovalByAnOperator(t *testing.T) {
	withTwoMembers(t, func(t *testing.T, f fixture, b *kgo.Client) {
		admin := f.client("admin")
		id, _ := b.GroupMetadata()
		req := kmsg.LeaveGroupRequest{Group: "g", Members: []kmsg.LeaveGroupRequestMember{{MemberID: id}}}
		_, err := req.RequestWith(t.Context(), admin)
		require.NoError(t, err)
		require.NoError(t, f.g.ReloadCoordinator())
		f.g.AwaitOwner(t, "in", 1, "b")
	})
}

func TestReloadGivesNothingToAClientThatHasGivenUp(t *testing.T) {
	for name, giveUp := range map[string]func(fixture, *kgo.Client){
		"has left": func(_ fixture, b *kgo.Client) { b.Close() },
		"knows of its eviction": func(f fixture, _ *kgo.Client) {
			join := f.g.Hold(fakekafka.Join)
			require.NoError(f.t, f.g.Member("b").Evict())
			join.Await(f.t)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withTwoMembers(t, func(t *testing.T, f fixture, b *kgo.Client) {
				giveUp(f, b)
				require.NoError(t, f.g.ReloadCoordinator())
				time.Sleep(time.Second)
				require.Len(t, f.g.State().Members, 2)
				_, isOwned := f.g.Owner("in", 1)
				require.False(t, isOwned)
			})
		})
	}
}

// loseFirstJoin starts an instance, and lets the coordinator lose its join. The instance asks again after
// a backoff.
func (f fixture) loseFirstJoin(backoff time.Duration) {
	barrier := f.g.Hold(fakekafka.Sync)
	f.k.Go("a", func(ctx context.Context, p *fakekafka.Process) error {
		cl, err := kgo.NewClient(kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext), kgo.ConsumerGroup("g"),
			kgo.ConsumeTopics("in"), kgo.RetryBackoffFn(func(int) time.Duration { return backoff }))
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil {
			_ = cl.CommitRecords(ctx, cl.PollFetches(ctx).Records()...)
		}
		return nil
	})
	barrier.Await(f.t)
	require.NoError(f.t, f.k.Broker(1).Restart())
	barrier.Release()
}

func TestAwaitIdleWaitsForALostJoin(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		f.loseFirstJoin(time.Second)
		require.ErrorContains(t, f.k.Idle(canceled(t)), `process "a" is about to join group g`)
		f.k.AwaitIdle(t)
		f.g.RequireCommitted(t, "in", 0, 1)
	})
}

func TestAwaitIdleGivesUpOnALostJoin(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.loseFirstJoin(time.Hour)
		require.Error(t, f.k.Idle(canceled(t)))
		f.k.AwaitIdle(t)
		require.Empty(t, f.g.State().Members)
		require.NoError(t, f.g.ReloadCoordinator())
		require.NoError(t, f.k.Idle(canceled(t)), "the join has had its time")
	})
}

// kafka-go sends LeaveGroup after the error, although it joins again.
func TestAwaitIdleWaitsForKafkaGoAfterALostJoin(t *testing.T) {
	t.Parallel()
	f := start(t, 1, fakekafka.WaitLimit(time.Minute))
	f.fill(1)
	barrier := f.g.Hold(fakekafka.Sync)
	f.k.Go("a", func(ctx context.Context, p *fakekafka.Process) error {
		r := kafkago.NewReader(kafkago.ReaderConfig{Brokers: p.Addrs(), GroupID: "g", Topic: "in", JoinGroupBackoff: time.Second})
		defer r.Close()
		for ctx.Err() == nil {
			_, _ = r.ReadMessage(ctx)
		}
		return nil
	})
	barrier.Await(t)
	require.NoError(t, f.k.Broker(1).Restart())
	barrier.Release()
	f.k.AwaitIdle(t)
	f.g.RequireCommitted(t, "in", 0, 1)
}
