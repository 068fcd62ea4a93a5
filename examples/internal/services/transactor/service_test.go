//go:build long

package transactor

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestCorrectWorkers(t *testing.T) {
	customer := func(i int) string { return fmt.Sprint("customer-", i%7) }
	items := func(i int) []string { return []string{"pen", "ink", "pad"}[:1+i%3] }
	const invalid, unpaid = 2, 5 // of every ten inputs
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("orders", 4), fakekafka.Topic("shipments", 4)},
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				env := map[string]string{"KAFKA_BOOTSTRAP_SERVERS": p.Bootstrap(), "INSTANCE": name}
				return Run(ctx, func(key string) string { return env[key] })
			})
		},
		Group: "transactor", In: "orders", Out: "shipments",
		Input: func(i int) fakekafka.Record {
			status := "paid"
			switch i % 10 {
			case invalid:
				return fakekafka.KV(customer(i), "not JSON")
			case unpaid:
				status = "open"
			}
			return fakekafka.KV(customer(i), fmt.Sprintf(`{"id":"o-%d","status":%q,"items":["%s"]}`, i, status, strings.Join(items(i), `","`)))
		},
		Output: func(i int) (shipments []fakekafka.Record) {
			if i%10 == invalid || i%10 == unpaid {
				return nil
			}
			for n, item := range items(i) {
				value := fmt.Sprintf(`{"order":"o-%d","line":%d,"item":%q}`, i, n+1, item)
				shipments = append(shipments, fakekafka.JSON(value).WithKey(customer(i)))
			}
			return shipments
		},
		Ordered: true, Strict: true, ExactlyOnce: true,
	})
}
