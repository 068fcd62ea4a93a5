package clienttests

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestAdviceOnAClosedClientAtAStop(t *testing.T) {
	t.Parallel()
	for advice, run := range map[string]func(ctx context.Context, opts []kgo.Opt, follows bool) error{
		"kgo.WithContext, return nil for kgo.ErrClientClosed": func(ctx context.Context, opts []kgo.Opt, follows bool) error {
			cl, err := kgo.NewClient(append(opts, kgo.WithContext(ctx), kgo.ConsumeTopics("orders"))...)
			if err != nil {
				return err
			}
			defer cl.Close()
			err = cl.PollFetches(context.Background()).Err() // with ctx, either error can win
			if follows && ctx.Err() != nil && errors.Is(err, kgo.ErrClientClosed) {
				return nil
			}
			return err
		},
		"do not pass the context of the stop": func(ctx context.Context, opts []kgo.Opt, follows bool) error {
			if !follows {
				opts = append(opts, kgo.WithContext(ctx))
			}
			cl, err := kgo.NewClient(opts...)
			if err != nil {
				return err
			}
			defer cl.Close()
			<-ctx.Done()
			return cl.ProduceSync(context.Background(), &kgo.Record{Topic: "orders"}).FirstErr()
		},
		"close the client last": func(ctx context.Context, opts []kgo.Opt, follows bool) error {
			cl, err := kgo.NewClient(opts...)
			if err != nil {
				return err
			}
			<-ctx.Done()
			if follows {
				defer cl.Close()
			} else {
				cl.Close()
			}
			return cl.ProduceSync(context.Background(), &kgo.Record{Topic: "orders"}).FirstErr()
		},
	} {
		t.Run(advice, func(t *testing.T) {
			stop := func(follows bool) (failures string) {
				synctest.Test(t, func(t *testing.T) {
					tb := faketb.New(t)
					k := fakekafka.Start(tb, fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 1))
					app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
						return run(ctx, kgotest.Opts(p, "worker"), follows)
					})
					synctest.Wait()
					app.Stop()
					failures = tb.End()
				})
				return failures
			}
			require.Contains(t, stop(false), advice)
			require.Empty(t, stop(true))
		})
	}
}
