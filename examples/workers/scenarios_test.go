package workers_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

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
	k.Topic("out").ReadCommitted().RequireRecords(t, fakekafka.AtLeastOnce(results...))
}

func atMostOnce(t testing.TB, k *fakekafka.Cluster, _ *workers.Table) {
	k.Topic("out").ReadCommitted().RequireRecords(t, fakekafka.AtMostOnce(results...))
}

func exactlyOnce(t testing.TB, k *fakekafka.Cluster, _ *workers.Table) {
	out := k.Topic("out").ReadCommitted()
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

// awaitOutput waits for the results themselves, for a worker that commits ahead of them.
func awaitOutput(opts []fakekafka.Option, start starter) explore.Scenario {
	return explore.Scenario{Options: opts, Test: func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(orders...)
		start(k, "worker", nil)
		k.Topic("out").AwaitRecords(t, fakekafka.AtLeastOnce(results...))
	}}
}

func franz(run func(context.Context, ...kgo.Opt) error, more ...kgo.Opt) starter {
	return func(k *fakekafka.Cluster, name string, _ *workers.Table) *fakekafka.App {
		return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
			opts := []kgo.Opt{kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext), kgo.WithContext(p.Context())}
			if !k.InMemory() { // backoffs take real time
				const short = 10 * time.Millisecond
				opts = append(opts, kgo.ProducerLinger(0), kgo.FetchMaxWait(short), kgo.MetadataMinAge(short),
					kgo.HeartbeatInterval(5*short), kgo.RetryBackoffFn(func(int) time.Duration { return short / 5 }))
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
			return run(ctx, workers.KafkaGoConfig{Brokers: p.Addrs(), Dial: p.DialContext, Writes: p.Context()})
		})
	}
}

func sarama(run func(context.Context, []string) error) starter {
	return func(k *fakekafka.Cluster, name string, _ *workers.Table) *fakekafka.App {
		return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error { return run(ctx, p.Addrs()) })
	}
}
