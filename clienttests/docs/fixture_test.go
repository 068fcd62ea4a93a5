package docs

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// A fixture supplies what a block takes for granted: k, g, startWorker and runWorker.
type fixture struct {
	run
	t         *testing.T
	waitLimit time.Duration // zero keeps the test's own
	k         *fakekafka.Cluster
	g         *fakekafka.Group
}

// start replaces fakekafka.Start. It adds the short WaitLimit and the fault of a broken run.
func (f *fixture) start(t *testing.T, opts ...fakekafka.Option) *fakekafka.Cluster {
	if f.waitLimit > 0 {
		opts = append(opts, fakekafka.WaitLimit(f.waitLimit))
	}
	f.k = fakekafka.Start(t, opts...)
	f.g = f.k.Group("billing")
	if f.fault != nil {
		f.fault(f.k)
	}
	return f.k
}

// billing starts a cluster with the topics orders and receipts, and waits for the named workers.
func (f *fixture) billing(partitions int, workers ...string) {
	f.start(f.t, fakekafka.Topic("orders", partitions), fakekafka.Topic("receipts", 1))
	if len(workers) == 0 {
		return
	}
	f.g.ExpectMembers(len(workers))
	for _, name := range workers {
		f.worker(name)
	}
	f.g.AwaitStable(f.t, len(workers))
}

// startWorker acts like the function of test-your-service.md. Its service is consume, unless the
// example has its own.
func (f *fixture) startWorker(k *fakekafka.Cluster, name string, env ...string) *fakekafka.App {
	return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
		opts := []kgo.Opt{kgo.SeedBrokers(p.Addrs()...)}
		var registry string
		for _, setting := range env {
			switch variable, value, _ := strings.Cut(setting, "="); variable {
			case "KAFKA_INSTANCE_ID":
				if f.bug != noInstanceID {
					opts = append(opts, kgo.InstanceID(value))
				}
			case "SCHEMA_REGISTRY_URL":
				registry = value
			default:
				f.t.Errorf("the service has no setting %s", variable)
			}
		}
		switch {
		case registry != "":
			return f.consumeAvro(ctx, registry, opts)
		case f.service != nil:
			return f.service(f, ctx, opts)
		}
		return f.consume(ctx, opts)
	})
}

func (f *fixture) runWorker(ctx context.Context, opts ...kgo.Opt) error {
	return f.onRunWorker(f, ctx, opts)
}

// worker runs consume in the group billing until the test ends.
func (f *fixture) worker(name string, opts ...kgo.Opt) {
	f.background(func(ctx context.Context) error {
		return f.consume(ctx, append([]kgo.Opt{kgo.SeedBrokers(f.k.Addrs()...), kgo.WithContext(ctx), kgo.ClientID(name)}, opts...))
	})
}

// background runs an application until the test ends. Its error is only logged, because the
// documented test has to notice a broken application by itself.
func (f *fixture) background(application func(context.Context) error) {
	var wg sync.WaitGroup
	wg.Go(func() { f.t.Log("the application returned:", application(f.t.Context())) })
	f.t.Cleanup(wg.Wait)
}

// client returns a client of the cluster that is closed when the test ends.
func (f *fixture) client(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(f.k.Addrs()...))...)
	require.NoError(f.t, err)
	f.t.Cleanup(cl.Close)
	return cl
}
