package clienttests

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// workerKind is a client library with one of its strategies.
type workerKind struct {
	name  string
	start func(addr, group, topic string) (*worker, error)
}

func workerKinds() []workerKind {
	return append([]workerKind{
		{"kgo range", franzWorker(kgo.Balancers(kgo.RangeBalancer()))},
		{"kgo sticky", franzWorker(kgo.Balancers(kgo.StickyBalancer()))},
		{"kgo cooperative-sticky", franzWorker(kgo.Balancers(kgo.CooperativeStickyBalancer()))},
		{"kafka-go range", kafkaGoWorker},
		{"sarama range", saramaWorker},
	}, confluentWorkers()...)
}

// await waits until ok returns true. It checks again when the first worker changes, and on a timer.
func await(ctx context.Context, what string, ok func() bool, workers ...*worker) error {
	tick := time.NewTicker(10 * time.Millisecond) // ok may depend on the broker's state
	defer tick.Stop()
	for !ok() {
		wake := workers[0].moved
		select {
		case <-wake:
		case <-tick.C:
		case <-ctx.Done():
			var have []int
			for _, w := range workers {
				have = append(have, w.has())
			}
			return fmt.Errorf("waiting for %s: %w; the members have %v partitions", what, ctx.Err(), have)
		}
	}
	return nil
}

// A second member joins and leaves while records arrive. No record is lost. The test logs how long
// both rebalances take with default settings.
func TestRebalancesWhileRecordsArrive(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, kind := range workerKinds() {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			rebalances(t, kind)
		})
	}
}

func rebalances(t *testing.T, kind workerKind) {
	const topicPartitions = 4
	var k *fakekafka.Cluster
	var e *env
	topic, group := "orders", "workers"
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") == "" {
		k = fakekafka.Start(t, fakekafka.Topic(topic, topicPartitions))
		e = &env{addr: k.Bootstrap()}
		var cancel context.CancelFunc
		e.ctx, cancel = context.WithTimeout(context.Background(), limit)
		defer cancel()
	} else {
		e = broker(t)
		topic, group = e.topic(t, topic), e.group(t, group)
		require.NoError(t, franz{}.create(e.ctx, e.addr, topic, topicPartitions))
		e.awaitTopic(t, topic, topicPartitions)
	}
	settled := func() {
		if k == nil { // an external broker's fetches cannot be observed
			time.Sleep(4 * time.Second)
			return
		}
		k.Group(group).AwaitFetching(t)
	}

	first, err := kind.start(e.addr, group, topic)
	require.NoError(t, err)
	require.NoError(t, await(e.ctx, "the first assignment", func() bool { return first.has() == topicPartitions }, first))
	settled()
	stop := make(chan struct{})
	sent := produceSteadily(e.ctx, e.addr, topic, stop)

	start := time.Now()
	second, err := kind.start(e.addr, group, topic)
	require.NoError(t, err)
	require.NoError(t, await(e.ctx, "both members' share", func() bool { return first.has() == 2 && second.has() == 2 }, first, second))
	join := time.Since(start)
	settled()

	start = time.Now()
	require.NoError(t, second.close())
	closing := time.Since(start)
	require.NoError(t, await(e.ctx, "all partitions again", func() bool { return first.has() == topicPartitions }, first))
	leave := time.Since(start)

	close(stop)
	<-sent.done
	require.NoError(t, sent.err)
	values := sent.soFar()
	twice := 0
	for _, v := range values {
		require.NoError(t, await(e.ctx, v, func() bool { return first.received(v)+second.received(v) > 0 }, first))
	}
	require.NoError(t, first.close())
	for _, v := range values {
		if first.received(v)+second.received(v) > 1 {
			twice++
		}
	}
	t.Logf("%-24s join %6.0f ms   leave %6.0f ms (its Close alone %.0f ms)   %d records, %d more than once",
		kind.name, ms(join), ms(leave), ms(closing), len(values), twice)
	if k != nil && strings.HasPrefix(kind.name, "librdkafka") {
		k.Group(group).RequireNoDoubleOwner(t)
		k.Group(group).RequireNothingSkipped(t)
	}
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
