// Package anycluster tests the quickstart's worker without a client of its own. The test runs
// unchanged on a real cluster:
//
//	FAKEKAFKA_BOOTSTRAP=localhost:9092 go test -count=1 ./anycluster
package anycluster

import (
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

	var worker sync.WaitGroup
	t.Cleanup(worker.Wait)
	worker.Go(func() {
		if err := quickstart.WorkWith(t.Context(), kgotest.Opts(k, "worker")...); err != nil {
			t.Error(err)
		}
	})

	receipts.AwaitRecords(t, fakekafka.AtLeastOnce(
		fakekafka.JSON(`{"order": "o-2", "paid": 300}`).WithKey("bob"),
		fakekafka.JSONSubset(`{"order": "o-3"}`),
	))
	billing.AwaitLag(t, 0)
	receipts.RequireNoMore(t)
}
