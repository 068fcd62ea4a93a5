//go:build long || e2e

package assertions

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// marker marks every message, and calls setup at the start of each session.
type marker struct{ setup func() }

func (m marker) Setup(sarama.ConsumerGroupSession) error { m.setup(); return nil }
func (marker) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (marker) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		s.MarkMessage(m, "")
	}
	return nil
}

// rebalanceOnAFollower lets a sarama consumer read from a follower. The first record arrives during a rebalance.
func rebalanceOnAFollower(t *testing.T, initial int64) *fakekafka.Group {
	k := fakekafka.Start(t, fakekafka.Brokers(2), fakekafka.Racks("r1", "r2"), fakekafka.Topic("in", 1, fakekafka.Replicas(2)),
		fakekafka.Config("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"))
	g, in := k.Group("g"), k.Topic("in")
	require.NoError(t, in.MoveLeader(0, 1))
	fromFollower := k.On(fakekafka.Fetch).Broker(2).Observe(func(*fakekafka.Call) {})
	c := sarama.NewConfig()
	c.Consumer.Offsets.Initial, c.RackID = initial, "r2"
	c.Consumer.Group.Heartbeat.Interval, c.Consumer.Retry.Backoff = 200*time.Millisecond, 50*time.Millisecond
	c.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup(k.Addrs(), "g", c)
	require.NoError(t, err)
	var consuming sync.WaitGroup
	t.Cleanup(func() { consuming.Wait(); _ = group.Close() })
	produced := make(chan struct{})
	consuming.Go(func() {
		for sessions, ctx := 0, t.Context(); ctx.Err() == nil; {
			_ = group.Consume(ctx, []string{"in"}, marker{func() {
				sessions++
				if sessions == 2 {
					_ = in.Produce(fakekafka.V("x"))
					close(produced)
				}
			}})
		}
	})
	fromFollower.AwaitCount(t, 1)
	require.NoError(t, g.Rebalance())
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	select {
	case <-produced:
	case <-ctx.Done():
		t.Fatal("sarama has not rejoined")
	}
	return g
}

func TestSaramaReceivesFromAFollower(t *testing.T) {
	t.Parallel()
	g := rebalanceOnAFollower(t, sarama.OffsetOldest)
	g.AwaitCommitted(t, "in", 0, 1)
	g.RequireNothingSkipped(t)
}

func TestSaramaSkipsOnAFollower(t *testing.T) {
	t.Parallel()
	g := rebalanceOnAFollower(t, sarama.OffsetNewest)
	require.Eventually(t, func() bool { return len(g.Skipped()) == 1 }, time.Minute, 10*time.Millisecond)
	require.Contains(t, g.Skipped()[0], "offset 0")
}
