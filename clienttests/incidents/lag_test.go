//go:build long || e2e

package incidents

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestStalledFollowerBlocksAcksAllUntilItLeavesTheISR(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		cl, follower, began := c.client(), c.follower(0), time.Now()
		require.NoError(t, follower.Stall())
		require.NoError(t, c.produce(c.client(kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite()), "a"))
		require.Zero(t, c.topic.EndOffset(0))
		require.Len(t, c.topic.ISR(0), 3)

		require.NoError(t, c.produce(cl, "b"))
		require.GreaterOrEqual(t, time.Since(began), 30*time.Second)
		require.Greater(t, c.Requests(fakekafka.Produce).Count(), 2, "the write timed out and was retried")
		require.Equal(t, "ab", c.log())
		m, err := kadm.NewClient(c.client()).Metadata(c.ctx, "t")
		require.NoError(t, err)
		require.Len(t, m.Topics["t"].Partitions[0].ISR, 2)
		require.Zero(t, m.Topics["t"].Partitions[0].LeaderEpoch)

		require.NoError(t, follower.Resume())
		require.Len(t, c.topic.ISR(0), 3)
	})
}

func TestHighWatermarkFollowsTheSlowestInSyncReplica(t *testing.T) {
	c := start(t, fakekafka.ManualClock(time.Now()), fakekafka.Config("replica.lag.time.max.ms", "5000"))
	for i := range 2 {
		c.seed("a")
		require.NoError(t, c.follower(i).Stall())
	}
	c.seed("a")
	require.EqualValues(t, 1, c.topic.EndOffset(0))
	require.NoError(t, c.follower(0).Resume())
	require.NoError(t, c.FastForward(4*time.Second))
	require.EqualValues(t, 2, c.topic.EndOffset(0))
	require.NoError(t, c.FastForward(time.Second))
	require.EqualValues(t, 3, c.topic.EndOffset(0))
	require.Len(t, c.topic.ISR(0), 2)
}

func TestSaramaDuplicatesOnTimeoutAndFailsBelowMinISR(t *testing.T) {
	t.Parallel()
	c := start(t, fakekafka.Config("min.insync.replicas", "3"))
	cfg := sarama.NewConfig()
	cfg.Producer.RequiredAcks, cfg.Producer.Return.Successes = sarama.WaitForAll, true
	cfg.Producer.Timeout, cfg.Producer.Retry.Max = time.Millisecond, 1
	p, err := sarama.NewSyncProducer(c.Addrs(), cfg)
	require.NoError(t, err)
	defer p.Close()
	send := func(value string) error {
		_, _, err := p.SendMessage(&sarama.ProducerMessage{Topic: "t", Value: sarama.StringEncoder(value)})
		return err
	}
	require.NoError(t, c.follower(0).Stall())
	require.ErrorIs(t, send("a"), sarama.ErrRequestTimedOut)
	require.NoError(t, c.follower(0).DropFromISR())
	require.ErrorIs(t, send("b"), sarama.ErrNotEnoughReplicas)
	require.NoError(t, c.follower(0).Resume())
	require.NoError(t, send("c"))
	require.Equal(t, "aac", c.log())
}

func TestFailoverToStalledFollowerLosesOnlyAcksOne(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		cl, done := c.client(), make(chan error, 1)
		require.NoError(t, c.produce(cl, "a"))
		require.NoError(t, c.follower(0).Stall())
		require.NoError(t, c.produce(c.client(kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite()), "b"))
		go func() { done <- c.produce(cl, "c") }()
		c.topic.AwaitCount(t, 3)
		require.NoError(t, c.leader().Stop())
		require.NoError(t, <-done)
		require.Equal(t, "ac", c.log())
	})
}

func TestRackConsumerSeesOnlyWhatItsFollowerHas(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		cl := c.client(kgo.ConsumeTopics("t"), kgo.Rack(fmt.Sprint(c.topic.Followers(0)[0])))
		c.seed("a")
		require.NoError(t, c.expect(cl, "a"))
		require.NoError(t, c.follower(0).DropFromISR())
		c.seed("b")
		ctx, cancel := context.WithTimeout(c.ctx, 10*time.Second)
		defer cancel()
		require.Zero(t, cl.PollFetches(ctx).NumRecords())
		require.NoError(t, c.follower(0).Resume())
		require.NoError(t, c.expect(cl, "b"))
	}, fakekafka.Racks("1", "2", "3"), fakekafka.Config("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"))
}

func TestInvalidReplicaCallsLoseNothing(t *testing.T) {
	c := start(t)
	c.seed("a")
	require.NoError(t, c.follower(1).DropFromISR())
	c.seed("b")
	leader := c.topic.Replica(0, c.leader().ID())
	for want, err := range map[string]error{
		"the followers are":        leader.Stall(),
		"the leader already":       leader.ElectUnclean(),
		"no batch holds offset 2":  leader.Corrupt(2),
		"no batch holds offset -1": leader.Corrupt(-1),
		"it has every record":      c.follower(0).ElectUnclean(),
		"-1 is out of range":       c.follower(0).ElectUncleanAt(-1),
		"ends at 1":                c.follower(1).ElectUncleanAt(2),
		"is stalled":               c.topic.MoveLeader(0, c.topic.Followers(0)[1]),
		"no such replica":          c.topic.Replica(0, 9).Stall(),
		"no partition 1":           c.topic.Replica(1, 1).Resume(),
		"no topic":                 c.Topic("u").Replica(0, 1).Repair(),
		"internal topics":          c.Topic("__consumer_offsets").Replica(0, 1).Stall(),
	} {
		require.ErrorContains(t, err, want)
	}
	require.Equal(t, "ab", c.log())
}
