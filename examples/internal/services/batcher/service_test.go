//go:build long

package batcher

import (
	"context"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestCorrectWorkers(t *testing.T) {
	customer := func(i int) string { return fmt.Sprint("customer-", i%7) }
	units := func(i int) int { return (i + 8) % 10 } // 0 is invalid
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("usage", 4), fakekafka.Topic("charges", 4), fakekafka.Topic("usage-dead", 1)},
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				return Run(ctx, func(string) string { return p.Bootstrap() })
			})
		},
		Group: "batcher", In: "usage", Out: "charges", DeadLetter: "usage-dead",
		Input: func(i int) fakekafka.Record {
			return fakekafka.KV(customer(i), fmt.Sprintf(`{"id":"u-%d","units":%d}`, i, units(i)))
		},
		Output: func(i int) []fakekafka.Record {
			if units(i) == 0 {
				return nil
			}
			return []fakekafka.Record{fakekafka.JSON(fmt.Sprintf(`{"id":"u-%d","cents":%d}`, i, 3*units(i))).WithKey(customer(i))}
		},
		Ordered: true, Strict: true,
	})
}
