//go:build long

package quickstart

import (
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestBilling(t *testing.T) {
	t.Parallel()
	customer := func(i int) string { return fmt.Sprint("customer-", i%6) }
	isInvalid := func(i int) bool { return i%10 == 2 }
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("orders", 4), fakekafka.Topic("receipts", 4), fakekafka.Topic("dead-letters", 1)},
		Start:   func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App { return startWorker(k, name) },
		Group:   "billing", In: "orders", Out: "receipts", DeadLetter: "dead-letters",
		Input: func(i int) fakekafka.Record {
			if isInvalid(i) {
				return fakekafka.KV(customer(i), fmt.Sprint("not JSON ", i))
			}
			return fakekafka.KV(customer(i), fmt.Sprintf(`{"id":"o-%d","cents":1200}`, i))
		},
		Output: func(i int) []fakekafka.Record {
			if isInvalid(i) {
				return nil
			}
			return []fakekafka.Record{fakekafka.JSON(fmt.Sprintf(`{"order":"o-%d","paid":1200}`, i)).WithKey(customer(i))}
		},
		Ordered: true, Strict: true,
	})
}
