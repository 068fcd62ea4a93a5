// Package controls tests the promises of single controls with franz-go, mostly in virtual time. Package
// pairs tests that every control has taken effect when it returns.
package controls

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

var (
	classic = kgo.Balancers(kgo.RangeBalancer())
	kip848  = kgo.ServerSideBalancer()

	orders = fk.Topic("orders", 1)
)

// connect returns a client that is not polled. It is closed when the test ends.
func connect(t *testing.T, k *fk.Cluster, id string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(k.Addrs()...), kgo.Dialer(k.DialContext), kgo.ClientID(id))...)
	require.NoError(t, err)
	t.Cleanup(cl.Close)
	return cl
}

// memberOf returns the options of a member that reads orders and does not commit by itself.
func memberOf(group string, protocol kgo.Opt) []kgo.Opt {
	return []kgo.Opt{protocol, kgo.ConsumerGroup(group), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit()}
}

// poll starts an instance that polls a client.
func poll(k *fk.Cluster, name string, opts ...kgo.Opt) *fk.App {
	return k.Go(name, func(ctx context.Context, p *fk.Process) error { return pollUntilDone(ctx, p, opts) })
}

// pollAll starts an instance with several clients, which start one gap apart.
func pollAll(k *fk.Cluster, name string, gap time.Duration, clients ...[]kgo.Opt) *fk.App {
	return k.Go(name, func(ctx context.Context, p *fk.Process) (err error) {
		ended := make(chan error)
		for i, opts := range clients {
			go func() {
				time.Sleep(time.Duration(i) * gap)
				ended <- pollUntilDone(ctx, p, opts)
			}()
		}
		for range clients {
			err = errors.Join(err, <-ended)
		}
		return err
	})
}

func pollUntilDone(ctx context.Context, p *fk.Process, opts []kgo.Opt) error {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext)}, opts...)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		cl.PollFetches(ctx)
	}
	return nil
}

func countEvents(g *fk.Group, kind groups.EventKind) (n int) {
	for _, e := range g.History() {
		if e.Kind == kind {
			n++
		}
	}
	return n
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// read returns the values that a client gets within a time.
func read(t *testing.T, cl *kgo.Client, d time.Duration) (values string) {
	for ctx := within(t, d); ctx.Err() == nil; {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { values += string(r.Value) })
	}
	return values
}
