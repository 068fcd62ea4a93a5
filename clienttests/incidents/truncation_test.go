//go:build long || e2e

package incidents

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestConsumerDetectsTruncation(t *testing.T) {
	for _, next := range []string{"x", "xyz"} { // the new log ends before and after the old position
		inBubble(t, func(t *testing.T, c *cluster) {
			cl, g := c.client(kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit()), c.Group("g")
			c.seed("a")
			require.NoError(t, c.follower(0).DropFromISR())
			c.seed("bc")
			require.NoError(t, c.expect(cl, "abc"))
			require.NoError(t, c.follower(0).ElectUnclean())
			require.NoError(t, cl.CommitUncommittedOffsets(c.ctx)) // beyond the new end
			c.seed(next)

			var loss *kgo.ErrDataLoss
			require.ErrorAs(t, c.expect(cl, next), &loss)
			require.Equal(t, []int64{3, 1}, []int64{loss.ConsumedTo, loss.ResetTo})
			require.NoError(t, cl.CommitUncommittedOffsets(c.ctx))
			g.RequireCommitted(t, "t", 0, int64(1+len(next)))
			g.RequireNothingSkipped(t)
			g.RequireSafeCommits(t)
			require.Len(t, c.topic.ISR(0), 3)
			require.Contains(t, c.Timeline(), "t-0 lost offsets 1 to 2")

			require.NoError(t, cl.CommitRecords(c.ctx, &kgo.Record{Topic: "t", Offset: 9}))
			require.Len(t, g.UnsafeCommits(), 1)
		})
	}
}

func TestKafkaGoSkipsRecordsAtReusedOffsets(t *testing.T) {
	t.Parallel()
	c := start(t)
	read := func(want string) {
		r := kafka.NewReader(kafka.ReaderConfig{Brokers: c.Addrs(), GroupID: "g", Topic: "t"})
		defer r.Close()
		for _, letter := range want {
			m, err := r.ReadMessage(c.ctx)
			require.NoError(t, err)
			require.Equal(t, string(letter), string(m.Value))
		}
	}
	c.seed("abc")
	read("abc")
	require.NoError(t, c.follower(0).ElectUncleanAt(1))
	c.seed("xyz")
	read("z")
	require.Contains(t, fmt.Sprint(c.Group("g").Skipped()), "never sent offsets 1-2, and the committed offset 3 refers to records that a truncation removed")
}

func TestStoppedReplicaIsElectedUncleanly(t *testing.T) {
	for _, automatic := range []bool{false, true} {
		inBubble(t, func(t *testing.T, c *cluster) {
			followers := c.topic.Followers(0)
			for _, id := range append(followers, c.leader().ID()) {
				c.seed("a")
				require.NoError(t, c.Broker(id).Stop())
			}
			require.NoError(t, c.Broker(followers[1]).Start())
			if !automatic {
				require.Equal(t, "aaa", c.log())
				_, err := kadm.NewClient(c.client()).ElectLeaders(c.ctx, kadm.ElectLiveReplica, kadm.TopicsSet{"t": {0: {}}})
				require.NoError(t, err)
			}
			require.Equal(t, "aa", c.log())
		}, fakekafka.Config("unclean.leader.election.enable", fmt.Sprint(automatic)))
	}
}

func TestIdempotentProducerDetectsTruncation(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		cl := c.client(kgo.StopProducerOnDataLossDetected())
		require.NoError(t, c.produce(cl, "a"))
		require.NoError(t, c.produce(cl, "b"))
		require.NoError(t, c.follower(0).ElectUncleanAt(1))
		require.ErrorIs(t, c.produce(cl, "c"), kerr.OutOfOrderSequenceNumber)
	})
}

func TestOnlyUncleanElectionLosesAMarker(t *testing.T) {
	for _, unclean := range []bool{false, true} {
		inBubble(t, func(t *testing.T, c *cluster) {
			cl := c.client(kgo.TransactionalID("x"))
			require.NoError(t, cl.BeginTransaction())
			require.NoError(t, c.produce(cl, "a"))
			require.NoError(t, c.follower(0).Stall())
			require.NoError(t, cl.EndTransaction(c.ctx, kgo.TryCommit))
			synctest.Wait()
			elect, visible := c.leader().Kill, 1
			if unclean {
				elect, visible = c.follower(0).ElectUnclean, 0
			}
			require.NoError(t, elect())
			require.Len(t, c.topic.ReadCommitted().Records(), visible)
		})
	}
}

func TestRecordAssertionsSeeReusedOffsets(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		c.seed("ab")
		c.topic.AwaitCount(t, 2)
		require.NoError(t, c.follower(0).ElectUncleanAt(1))
		c.seed("x")
		c.topic.RequireRecords(t, fakekafka.InOrder(fakekafka.V("x")))
		c.topic.RequireNoMore(t)

		c.seed("y")
		done := make(chan error)
		go func() { done <- c.topic.Has(c.ctx, fakekafka.AnyOrder(fakekafka.V("y"), fakekafka.V("z"))) }()
		synctest.Wait()
		require.NoError(t, c.follower(0).ElectUncleanAt(2))
		c.seed("zz")
		require.Error(t, <-done, "a waiting assertion must not count a lost record")
	})
}

func TestRestartKeepsTruncationAndEndsOtherReplicaFaults(t *testing.T) {
	dir := fakekafka.DataDir(t.TempDir())
	c := start(t, dir)
	c.seed("abc")
	require.NoError(t, c.follower(0).ElectUncleanAt(1))
	c.seed("xyz")
	require.NoError(t, c.follower(0).DropFromISR())
	require.NoError(t, c.topic.Replica(0, c.leader().ID()).Corrupt(2))
	c.Close()

	c = start(t, dir)
	require.Equal(t, "axyz", c.log())
	require.Len(t, c.topic.ISR(0), 3)
	cl := c.client(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"t": {0: kgo.NewOffset().At(3).WithEpoch(0)}}))
	require.ErrorAs(t, c.expect(cl, "xyz"), new(*kgo.ErrDataLoss))
}
