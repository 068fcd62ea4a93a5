//go:build long && cgo

package incidents

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// These tests show the behaviors of librdkafka that the assertions allow for or explain. Package
// fakekafka tests the rules with hand-written requests.

// startOrders returns a cluster with the one partition orders-0, and its group "billing".
func startOrders(t *testing.T) (*fk.Cluster, *fk.Group) {
	k := fk.Start(t, fk.Brokers(2), fk.Topic("orders", 1), fk.WaitLimit(time.Minute))
	return k, k.Group("billing")
}

// startLibrdkafka starts an instance whose consumer polls orders and commits automatically.
func startLibrdkafka(k *fk.Cluster, name string, opts ...fk.ClientOption) *fk.App {
	return k.Go(name, func(ctx context.Context, p *fk.Process) error {
		own := map[string]string{
			"group.id": "billing", "auto.offset.reset": "earliest", "auto.commit.interval.ms": "500", "log_level": "0",
		}
		config := kafka.ConfigMap{}
		for key, value := range p.ClientConfig(name+"-client", opts...).Librdkafka(own) {
			config[key] = value
		}
		consumer, err := kafka.NewConsumer(&config)
		if err != nil {
			return err
		}
		defer consumer.Close()
		err = consumer.Subscribe("orders", nil)
		for err == nil && ctx.Err() == nil {
			consumer.Poll(20)
		}
		return err
	})
}

func eventually(t *testing.T, condition func() bool) {
	t.Helper()
	require.Eventually(t, condition, time.Minute, 10*time.Millisecond)
}

func TestLibrdkafkaRepeatsARejectedCommit(t *testing.T) {
	t.Parallel()
	// The client's timers decide whether a newer commit overtakes the rejected one.
	for deadline := time.Now().Add(time.Minute); !overtakeRejectedCommit(t); {
		require.True(t, time.Now().Before(deadline), "no commit has moved the offset backwards")
	}
}

// overtakeRejectedCommit rejects a commit, and reports whether its repeat has moved the offset
// backwards. It uses a new cluster with only two records. So every commit that the client queues
// has either the rejected offset or the newest one, and is safe in any order.
func overtakeRejectedCommit(t *testing.T) bool {
	k, g := startOrders(t)
	defer startLibrdkafka(k, "a").Stop()
	g.AwaitFetching(t)
	rejection := k.On(fk.OffsetCommit).Times(1).Fail(fk.NotCoordinator)
	k.Topic("orders").Produce(fk.V("rejected"))
	rejection.AwaitCount(t, 1)
	k.Topic("orders").Produce(fk.V("newer"))
	g.AwaitLag(t, 0)
	time.Sleep(200 * time.Millisecond) // outlasts retry.backoff.ms

	commits := slices.DeleteFunc(g.History(), func(e fk.Event) bool { return e.Kind != groups.EventCommitted })
	eventually(t, func() bool { return len(g.UnsafeCommits()) == 0 })
	return !slices.IsSortedFunc(commits, func(a, b fk.Event) int { return int(a.Offset - b.Offset) })
}

func TestLibrdkafkaFetchesALostPartition(t *testing.T) {
	t.Parallel()
	k, g := startOrders(t)
	awaitFetchesOfB := func(offset int64) {
		isAtOffset := func(c *fk.Call) bool {
			topics := c.Request.(*kmsg.FetchRequest).Topics
			return len(topics) == 1 && topics[0].Partitions[0].FetchOffset == offset
		}
		k.On(fk.Fetch).From("b").When(isAtOffset).Times(2).Observe(func(*fk.Call) {}).AwaitCount(t, 2)
	}
	lookup := k.On(fk.ListOffsets).From("b").Times(1).Hold()
	startLibrdkafka(k, "b")
	lookup.Await(t)
	a := startLibrdkafka(k, "a")
	g.AwaitStable(t, 2)
	g.RequireOwner(t, "orders", 0, "a")
	lookup.Release()
	k.Topic("orders").Produce(fk.V("committed by a"))
	g.AwaitLag(t, 0)
	a.Crash()
	k.Topic("orders").Produce(fk.V("discarded by b"))
	awaitFetchesOfB(2)

	position := k.On(fk.OffsetFetch).From("b").Times(1).Hold()
	k.FastForward(time.Minute)
	position.Await(t)
	eventually(t, func() bool { return strings.Contains(strings.Join(g.Skipped(), ""), "did not own the partition") })
	position.Release()
	g.RequireNothingSkipped(t)
	g.AwaitLag(t, 0)
	require.NotContains(t, g.Timeline(), "skipped")
}

// lagFailure returns the message of a wait for the group's lag that gets no time, or "".
func lagFailure(g *fk.Group) string {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := g.LagAtMost(ctx, 0); err != nil {
		return err.Error()
	}
	return ""
}

func TestLibrdkafkaAbandonsAFailedOffsetFetch(t *testing.T) {
	t.Parallel()
	t.Run("fault before the request", func(t *testing.T) {
		t.Parallel()
		k, g := startOrders(t)
		k.Topic("orders").Produce(fk.V("unread"))
		lookup := k.On(fk.OffsetFetch).Times(1).Hold()
		startLibrdkafka(k, "a")
		lookup.Await(t)
		g.MoveCoordinator(3 - g.Coordinator())
		lookup.Release()
		eventually(t, func() bool { return strings.Contains(lagFailure(g), "call AwaitFetching before a fault") })
		time.Sleep(time.Second) // outlasts retry.backoff.max.ms
		require.Equal(t, 1, k.Requests(fk.OffsetFetch).Count())
	})
	t.Run("fault after AwaitFetching", func(t *testing.T) {
		t.Parallel()
		k, g := startOrders(t)
		startLibrdkafka(k, "a")
		g.AwaitFetching(t)
		g.MoveCoordinator(3 - g.Coordinator())
		k.Topic("orders").Produce(fk.V("read"))
		g.AwaitLag(t, 0)
	})
}

func TestLibrdkafkaPilesUpSlowCommits(t *testing.T) {
	t.Parallel()
	startSlow := func(t *testing.T, opts ...fk.ClientOption) (*fk.Cluster, *fk.Group, *fk.FaultRule) {
		t.Parallel()
		k, g := startOrders(t)
		startLibrdkafka(k, "a", opts...)
		g.AwaitFetching(t)
		slow := k.On(fk.OffsetCommit).Delay(200 * time.Millisecond)
		k.Topic("orders").Produce(fk.V("first"))
		return k, g, slow
	}
	t.Run("adapter", func(t *testing.T) {
		k, g, slow := startSlow(t)
		defer slow.Remove()
		slow.AwaitCount(t, 2) // for one record
		eventually(t, func() bool {
			k.Topic("orders").Produce(fk.V("next"))
			return strings.Contains(lagFailure(g), "pass fakekafka.KeepTimers()")
		})
	})
	t.Run("KeepTimers", func(t *testing.T) {
		k, g, _ := startSlow(t, fk.KeepTimers())
		g.AwaitLag(t, 0)
		k.Topic("orders").Produce(fk.V("next"))
		g.AwaitLag(t, 0)
	})
}
