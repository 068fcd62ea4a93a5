package quickstart

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestRedelivery(t *testing.T) {
	t.Parallel()
	var keyed atomic.Int32
	payments := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Idempotency-Key") == "o-1" {
			keyed.Add(1)
		}
	}))
	t.Cleanup(payments.Close)
	k := startCluster(t)
	commits := k.On(fakekafka.OffsetCommit).Hold()
	worker := startWorker(k, "worker", "PAYMENTS_URL="+payments.URL)
	k.Topic("orders").Produce(order)
	commits.Await(t)

	worker.Crash()
	commits.Release()
	worker.Restart()
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt, receipt))
	if keyed.Load() != 2 {
		t.Errorf("%d of 2 charges had the order's key", keyed.Load())
	}
}
