// Package anycluster tests the quickstart's service. The tests run unchanged on a real cluster,
// so they start the service on a goroutine of their own and not with k.Go:
//
//	FAKEKAFKA_BOOTSTRAP=localhost:9092 go test -count=1 ./anycluster
package anycluster

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/examples/quickstart"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
)

const orders = `
{"key": "ada", "value": {"id": "o-1", "cents": 1200}}
{"key": "bob", "value": {"id": "o-2", "cents": 300}}
{"key": "ada", "value": {"id": "o-3", "cents": 50}}
`

func TestWorkerResumesAtCommittedOffset(t *testing.T) {
	k := fakekafka.Start(t, realkafka.FromEnv(), fakekafka.WaitLimit(time.Minute),
		fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	billing, receipts := k.Group("billing"), k.Topic("receipts")
	k.Topic("orders").Load(strings.NewReader(orders))
	billing.SetCommitted("orders", map[int32]int64{0: 1}) // o-1 is already paid

	runInBackground(t, k, "worker")

	receipts.AwaitRecords(t, fakekafka.AtLeastOnce(
		fakekafka.JSON(`{"order": "o-2", "paid": 300}`).WithKey("bob"),
		fakekafka.JSONSubset(`{"order": "o-3"}`),
	))
	billing.AwaitLag(t, 0)
	receipts.RequireNoMore(t)
}

func TestTwoWorkersShareTheOrders(t *testing.T) {
	k := fakekafka.Start(t, realkafka.FromEnv(), fakekafka.WaitLimit(time.Minute),
		fakekafka.Topic("orders", 6), fakekafka.Topic("receipts", 1))
	billing := k.Group("billing")
	runInBackground(t, k, "worker-1")
	runInBackground(t, k, "worker-2")
	billing.AwaitStable(t, 2)

	var want []fakekafka.Record
	for _, customer := range []string{"ada", "bob", "cem", "dee", "eve"} {
		k.Topic("orders").Produce(fakekafka.KV(customer, fmt.Sprintf(`{"id": "of-%s", "cents": 100}`, customer)))
		want = append(want, fakekafka.JSON(fmt.Sprintf(`{"order": "of-%s", "paid": 100}`, customer)))
	}
	k.Topic("receipts").AwaitRecords(t, fakekafka.AnyOrder(want...))
	billing.AwaitLag(t, 0)
	billing.RequireBalanced(t)
	if !k.IsReal() { // only the embedded broker keeps the history
		billing.RequireNoDoubleOwner(t)
	}
}

func TestNextWorkerContinues(t *testing.T) {
	k := fakekafka.Start(t, realkafka.FromEnv(), fakekafka.WaitLimit(time.Minute),
		fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	receipts := k.Topic("receipts")
	for _, id := range []string{"o-1", "o-2"} {
		stop := runInBackground(t, k, "worker-of-"+id)
		k.Topic("orders").Produce(fakekafka.KV("ada", fmt.Sprintf(`{"id": %q, "cents": 100}`, id)))
		receipts.AwaitRecords(t, fakekafka.InOrder(fakekafka.JSONSubset(fmt.Sprintf(`{"order": %q}`, id))))
		stop()
	}
	receipts.RequireNoMore(t)
}

// runInBackground runs the service until stop is called or the test ends.
func runInBackground(t *testing.T, k *fakekafka.Cluster, name string) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var worker sync.WaitGroup
	worker.Go(func() {
		noEnv := func(string) string { return "" }
		if err := quickstart.Run(ctx, noEnv, kgotest.Opts(k, name)...); err != nil {
			t.Error(err)
		}
	})
	stop = func() {
		cancel()
		worker.Wait()
	}
	t.Cleanup(stop)
	return stop
}
