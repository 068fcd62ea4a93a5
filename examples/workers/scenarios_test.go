package workers_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	ibmsarama "github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/examples/workers"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// The scenarios describe the happy path only. None of them mentions a fault.

var (
	orders = []fakekafka.Record{
		fakekafka.KV("a", "1").On(0), fakekafka.KV("b", "2").On(0), fakekafka.KV("c", "3").On(0),
		fakekafka.KV("d", "4").On(1), fakekafka.KV("e", "5").On(1), fakekafka.KV("f", "6").On(1),
	}
	results = []fakekafka.Record{
		fakekafka.KV("a", "1"), fakekafka.KV("b", "2"), fakekafka.KV("c", "3"),
		fakekafka.KV("d", "4"), fakekafka.KV("e", "5"), fakekafka.KV("f", "6"),
	}
	rows = []string{"1", "2", "3", "4", "5", "6"}

	overTCP  = []fakekafka.Option{fakekafka.Topic("in", 2), fakekafka.Topic("out", 2)}
	inBubble = with(overTCP, fakekafka.InMemoryNetwork())
)

func with(opts []fakekafka.Option, more ...fakekafka.Option) []fakekafka.Option {
	return slices.Concat(opts, more)
}

// A starter starts one instance of a worker. A guarantee checks the outcome.
type (
	starter   func(k *fakekafka.Cluster, name string, db *workers.Table) *fakekafka.App
	guarantee func(t testing.TB, k *fakekafka.Cluster, db *workers.Table)
)

func scenario(opts []fakekafka.Option, instances int, start starter, check guarantee) explore.Scenario {
	return explore.Scenario{Options: opts, Test: func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(orders...)
		db := new(workers.Table)
		var apps []*fakekafka.App
		for i := range instances {
			apps = append(apps, start(k, fmt.Sprint("worker-", i+1), db))
		}
		k.Group("g").AwaitLag(t, 0)
		for _, app := range apps {
			app.Stop()
		}
		check(t, k, db)
	}}
}

func atLeastOnce(t testing.TB, k *fakekafka.Cluster, _ *workers.Table) {
	k.Topic("out").RequireRecords(t, fakekafka.AtLeastOnce(results...))
}

func atMostOnce(t testing.TB, k *fakekafka.Cluster, _ *workers.Table) {
	k.Topic("out").RequireRecords(t, fakekafka.AtMostOnce(results...))
}

func exactlyOnce(t testing.TB, k *fakekafka.Cluster, _ *workers.Table) {
	out := k.Topic("out")
	out.RequireRecords(t, fakekafka.AnyOrder(results...))
	out.RequireNoMore(t)
}

func storedOnce(t testing.TB, _ *fakekafka.Cluster, db *workers.Table) {
	require.Equal(t, rows, db.Values())
}

// archivedOnce runs the second stage of a pipeline.
func archivedOnce(t testing.TB, k *fakekafka.Cluster, db *workers.Table) {
	app := franzWithTable(workers.ReadUncommitted)(k, "archiver", db)
	k.Group("archive").AwaitLag(t, 0)
	app.Stop()
	storedOnce(t, k, db)
}

// promised does not wait for a lag of 0. An instance that was evicted while it rejoined can commit an
// old offset of a partition that it has lost. That leaves a lag, but loses nothing.
func promised(opts []fakekafka.Option, instances int, start starter) explore.Scenario {
	return explore.Scenario{
		Options:  opts,
		Promises: []explore.Promise{{Topic: "out", Guarantee: explore.AtLeastOnce}},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("in").Produce(orders...)
			for i := range instances {
				start(k, fmt.Sprint("worker-", i+1), nil)
			}
		},
	}
}

// awaitOutput waits for the results themselves, for a worker that commits ahead of them.
func awaitOutput(opts []fakekafka.Option, start starter) explore.Scenario {
	return explore.Scenario{Options: opts, Test: func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(orders...)
		start(k, "worker", nil)
		k.Topic("out").AwaitRecords(t, fakekafka.AtLeastOnce(results...))
	}}
}

// timers keeps the application's timers in a bubble, where they cost no real time.
func timers(k *fakekafka.Cluster) []fakekafka.ClientOption {
	if k.InMemory() {
		return []fakekafka.ClientOption{fakekafka.KeepTimers()}
	}
	return nil
}

func franz(run func(context.Context, ...kgo.Opt) error, more ...kgo.Opt) starter {
	return func(k *fakekafka.Cluster, name string, _ *workers.Table) *fakekafka.App {
		return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
			opts := kgotest.Opts(p, name, timers(k)...)
			if !k.InMemory() { // backoffs take real time
				opts = append(opts, kgo.RetryBackoffFn(func(int) time.Duration { return 2 * time.Millisecond }))
			}
			return run(ctx, append(opts, more...)...)
		})
	}
}

func franzWithTable(run func(context.Context, *workers.Table, ...kgo.Opt) error) starter {
	return func(k *fakekafka.Cluster, name string, db *workers.Table) *fakekafka.App {
		return franz(func(ctx context.Context, opts ...kgo.Opt) error { return run(ctx, db, opts...) })(k, name, db)
	}
}

func transactional(k *fakekafka.Cluster, name string, db *workers.Table) *fakekafka.App {
	return franz(workers.Transactional, kgo.TransactionalID(name))(k, name, db)
}

func kafkaGo(run func(context.Context, workers.KafkaGoConfig) error) starter {
	return func(k *fakekafka.Cluster, name string, _ *workers.Table) *fakekafka.App {
		return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
			return run(ctx, workers.KafkaGoConfig{Writes: p.Context(), Connect: func(r *kafka.ReaderConfig, w *kafka.Writer) {
				kafkagotest.ConfigureReader(p, name, r)
				kafkagotest.ConfigureWriter(p, name, w)
			}})
		})
	}
}

func sarama(run func(workers.SaramaConnect, context.Context) error) starter {
	return func(k *fakekafka.Cluster, name string, _ *workers.Table) *fakekafka.App {
		return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
			return run(func(c *ibmsarama.Config) []string {
				c.Metadata.Retry.Backoff, c.Producer.Retry.Backoff = 10*time.Millisecond, 10*time.Millisecond // they take real time
				return saramatest.Configure(p, name, c)
			}, ctx)
		})
	}
}
