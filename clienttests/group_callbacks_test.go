package clienttests

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// callbackTime is many times what a rebalance takes with an adapter, so a wait that did not cover
// the callbacks would return during one. A correct wait passes with any value.
const callbackTime = 150 * time.Millisecond

// slowCallback takes callbackTime, and then counts the partitions that the worker gained or lost.
func (w *worker) slowCallback(gained int) {
	time.Sleep(callbackTime)
	w.change(func() { w.owned += gained })
}

func (w *worker) ownedNow() (n int) {
	w.change(func() { n = w.owned })
	return n
}

func slowCallbackClients() []matrixClient {
	return append([]matrixClient{
		{name: "franz-go range", launch: launchSlowFranz(kgo.Balancers(kgo.RangeBalancer()))},
		{name: "franz-go cooperative-sticky", launch: launchSlowFranz()},
		{name: "franz-go KIP-848", launch: launchSlowFranz(kgo.ServerSideBalancer())},
		{name: "sarama", launch: launchSlowSarama},
		{name: "kafka-go", launch: launchSlowKafkaGo},
	}, librdkafkaSlowCallbackClients()...)
}

func TestAwaitFetchingWaitsForCallbacks(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	for _, client := range slowCallbackClients() {
		t.Run(client.name, func(t *testing.T) {
			t.Parallel()
			requireCallbacksFinish(t, client, func() {})
		})
	}
}

func TestAwaitFetchingWaitsForCallbacksJava(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	j := startJVM(t)
	for _, client := range javaMatrixClients(j, fmt.Sprint("test.callback.ms=", callbackTime.Milliseconds())) {
		t.Run(client.name, func(t *testing.T) {
			requireCallbacksFinish(t, client, func() {
				ctx, cancel := context.WithTimeout(t.Context(), limit)
				defer cancel()
				require.NoError(t, j.find("java-1").do(ctx, "flush"))
			})
		})
	}
}

// requireCallbacksFinish grows and shrinks a group. Each step changes the number of partitions of
// every member, so an unfinished callback of either kind leaves a wrong count. flush returns when
// the workers know of the callbacks that have finished.
func requireCallbacksFinish(t *testing.T, client matrixClient, flush func()) {
	const partitions = 6
	k := fakekafka.Start(t, fakekafka.Topic("orders", partitions), fakekafka.WaitLimit(limit),
		// Under KIP-848, librdkafka would wait for several intervals of 5 s.
		fakekafka.Config("group.consumer.min.heartbeat.interval.ms", "100"), fakekafka.Config("group.consumer.heartbeat.interval.ms", "100"))
	g := k.Group("billing")
	var workers []*worker
	requireEvenCounts := func() {
		t.Helper()
		g.AwaitStable(t, len(workers))
		g.AwaitFetching(t)
		flush()
		var counts []int
		for _, w := range workers {
			counts = append(counts, w.ownedNow())
		}
		require.Equal(t, slices.Repeat([]int{partitions / len(workers)}, len(workers)), counts)
	}
	for _, id := range []string{"w1", "w2", "w3"} {
		workers = append(workers, client.start(t, k, id))
		requireEvenCounts()
	}
	require.NoError(t, workers[2].close())
	workers = workers[:2]
	requireEvenCounts()
}

// The broker sees the end of a callback only by the first fetch of a new partition.
func TestAwaitFetchingDoesNotWaitForMemberThatGainsNothing(t *testing.T) {
	embeddedOnly(t)
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g, called := k.Group("billing"), make(chan struct{}, 1)
		start := func(id string, opts ...kgo.Opt) {
			cl, err := kgo.NewClient(slices.Concat(kgotest.Opts(k, id), opts,
				[]kgo.Opt{kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit()})...)
			require.NoError(t, err)
			t.Cleanup(cl.Close)
		}
		start("owner")
		g.AwaitFetching(t)
		start("spare", kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) {
			called <- struct{}{}
			<-t.Context().Done()
		}))
		<-called
		g.AwaitStable(t, 2)
		g.AwaitFetching(t)
	}, fakekafka.Topic("orders", 1))
}

func launchSlowFranz(strategy ...kgo.Opt) func(*testing.T, fakekafka.Target, memberSpec) *worker {
	return func(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
		w := newWorker()
		callback := func(sign int) func(context.Context, *kgo.Client, map[string][]int32) {
			return func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
				w.slowCallback(sign * count(partitions))
			}
		}
		callbacks := []kgo.Opt{kgo.OnPartitionsAssigned(callback(1)), kgo.OnPartitionsRevoked(callback(-1))}
		w.close = launchFranz(slices.Concat(strategy, callbacks)...)(t, target, m).close
		return w
	}
}

type slowSaramaHandler struct{ w *worker }

func (h slowSaramaHandler) Setup(s sarama.ConsumerGroupSession) error {
	h.w.slowCallback(count(s.Claims()))
	return nil
}

func (h slowSaramaHandler) Cleanup(s sarama.ConsumerGroupSession) error {
	h.w.slowCallback(-count(s.Claims()))
	return nil
}

func (slowSaramaHandler) ConsumeClaim(_ sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for range c.Messages() {
	}
	return nil
}

func launchSlowSarama(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
	w, config := newWorker(), sarama.NewConfig()
	group, err := sarama.NewConsumerGroup(saramatest.Configure(target, m.id, config), m.group, config)
	require.NoError(t, err)
	return w.repeatUntilClosed(func(ctx context.Context) error {
		return group.Consume(ctx, []string{m.topic}, slowSaramaHandler{w})
	}, group.Close)
}

// launchSlowKafkaGo uses a ConsumerGroup, because a Reader has no callbacks. The application's code
// before it starts the readers of a generation, and after they end, takes their place.
func launchSlowKafkaGo(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
	reader := kafkago.ReaderConfig{Topic: m.topic}
	kafkagotest.ConfigureReader(target, m.id, &reader)
	group, err := kafkago.NewConsumerGroup(kafkago.ConsumerGroupConfig{
		ID: m.group, Topics: []string{m.topic}, Brokers: reader.Brokers, Dialer: reader.Dialer,
		HeartbeatInterval: reader.HeartbeatInterval,
	})
	require.NoError(t, err)
	w := newWorker()
	return w.repeatUntilClosed(func(ctx context.Context) error {
		generation, err := group.Next(ctx)
		if err != nil {
			return err
		}
		generation.Start(func(ctx context.Context) {
			assignments := generation.Assignments[m.topic]
			w.slowCallback(len(assignments))
			defer w.slowCallback(-len(assignments))
			for _, a := range assignments {
				config := reader
				config.Partition = a.ID
				r := kafkago.NewReader(config)
				defer r.Close()
				go func() { _, _ = r.ReadMessage(ctx) }() // the first call starts the fetches
			}
			<-ctx.Done()
		})
		return nil
	}, group.Close)
}
