//go:build faketime

package tagged

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// These tests need the tag, because only its scheduler gives a poll the same records in every run.

func TestConsecutiveWritesShareAPoll(t *testing.T) {
	for name, write := range map[string]func(*fakekafka.Cluster){
		"Produce": func(k *fakekafka.Cluster) { k.Topic("orders").Produce(fakekafka.V("x")) },
		"Load":    func(k *fakekafka.Cluster) { k.Topic("orders").Load(strings.NewReader(`{"value": "x"}`)) },
		"with calls that do not wait": func(k *fakekafka.Cluster) {
			orders := k.Topic("orders")
			orders.Produce(fakekafka.KV(k.Name(orders.Name()), "x").At(k.Now()).On(int32(orders.Partitions() - 1)))
			k.Group("other").MarkHandled("orders", 0, orders.EndOffset(0)-1)
			k.ClientConfig("b")
			k.Topics()
			orders.ISR(0)
			orders.Records()
		},
	} {
		t.Run(name, func(t *testing.T) {
			k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
			cl, err := kgo.NewClient(kgo.SeedBrokers(k.Addrs()...), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"))
			require.NoError(t, err)
			defer cl.Close()
			k.Group("g").AwaitFetching(t)
			for range 3 {
				write(k)
			}
			require.Equal(t, 3, cl.PollFetches(t.Context()).NumRecords())
		})
	}
}

// Each bug loses a record only if a poll has several.
func TestSearchFindsALossWithinAPoll(t *testing.T) {
	input := []fakekafka.Record{fakekafka.V("1"), fakekafka.V("2"), fakekafka.V("3")}
	inOneCall, inSeveralCalls := [][]fakekafka.Record{input}, [][]fakekafka.Record{input[:1], input[1:2], input[2:]}
	for name, c := range map[string]struct {
		commit     func(context.Context, *kgo.Client, *kgo.Record) error // after each record
		isReversed bool
		isLossy    bool
	}{
		"correct":              {commit: commitRecord},
		"commits the poll":     {commit: commitPoll, isLossy: true},
		"handles out of order": {commit: commitRecord, isReversed: true, isLossy: true},
	} {
		worker := func(ctx context.Context, p *fakekafka.Process) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext),
				kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				records := cl.PollFetches(ctx).Records()
				if c.isReversed {
					slices.Reverse(records)
				}
				for _, r := range records {
					if err := cl.ProduceSync(p.Context(), &kgo.Record{Topic: "copies", Value: r.Value}).FirstErr(); err != nil {
						return err
					}
					if err := c.commit(p.Context(), cl, r); err != nil {
						return err
					}
				}
			}
			return nil
		}
		for shape, calls := range map[string][][]fakekafka.Record{"one call": inOneCall, "several calls": inSeveralCalls} {
			t.Run(name+"/"+shape, func(t *testing.T) {
				report := explore.Search(t, explore.Scenario{
					Options: []fakekafka.Option{fakekafka.Topic("orders", 1), fakekafka.Topic("copies", 1)},
					Faults:  []explore.Kind{explore.CrashAfter}, CoreOnly: true, MaxFailures: 1,
					Test: func(t testing.TB, k *fakekafka.Cluster) {
						k.Go("worker", worker)
						k.Group("g").AwaitFetching(t)
						for _, records := range calls {
							k.Topic("orders").Produce(records...)
						}
						k.Topic("copies").AwaitRecords(t, fakekafka.AtLeastOnce(input...))
					},
				})
				if !c.isLossy {
					require.Empty(t, report.Failures, report)
					return
				}
				require.Len(t, report.Failures, 1, report)
				require.Equal(t, "crash-after:worker/OffsetCommit/g#1", report.Failures[0].Schedule.String())
			})
		}
	}
}

func commitRecord(ctx context.Context, cl *kgo.Client, r *kgo.Record) error {
	return cl.CommitRecords(ctx, r)
}

func commitPoll(ctx context.Context, cl *kgo.Client, _ *kgo.Record) error {
	return cl.CommitUncommittedOffsets(ctx)
}
