package quickstart

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestRetry(t *testing.T) {
	var calls atomic.Int32
	payments := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if calls.Add(1) <= 2 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(payments.Close)
	k := startCluster(t)
	worker := startWorker(k, "worker", "PAYMENTS_URL="+payments.URL)
	k.Topic("orders").Produce(order)

	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt))
	if calls.Load() != 3 || worker.Err() != nil {
		t.Errorf("got %d calls and error %v, want 3 and none", calls.Load(), worker.Err())
	}
}
