package quickstart

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestRetry(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	payments := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if calls.Add(1) <= 2 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(payments.Close)
	k := startCluster(t)
	startWorker(k, "worker", "PAYMENTS_URL="+payments.URL)
	k.Topic("orders").Produce(order)

	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt))
	if calls.Load() != 3 {
		t.Errorf("got %d calls, want 3", calls.Load())
	}
}
