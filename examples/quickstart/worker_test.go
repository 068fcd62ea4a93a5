package quickstart

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
)

func TestEveryOrderGetsItsReceipt(t *testing.T) {
	// realkafka.FromEnv is optional. It uses the real cluster in FAKEKAFKA_BOOTSTRAP, if that is set.
	k := fakekafka.Start(t, realkafka.FromEnv(), fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	customer := newCustomer(t, k)

	stop := startWorker(t, k, "worker-1")
	customer.order(t, "ada", Order{"o-1", 1200})
	customer.order(t, "ada", Order{"o-2", 300})
	require.Equal(t, []Receipt{{"o-1", 1200}, {"o-2", 300}}, customer.receipts(t, 2))
	stop()

	// A worker that comes later goes on where the first one was.
	startWorker(t, k, "worker-2")
	customer.order(t, "ada", Order{"o-3", 50})
	require.Equal(t, []Receipt{{"o-3", 50}}, customer.receipts(t, 1))
}

func TestTwoWorkersShareTheOrders(t *testing.T) {
	k := fakekafka.Start(t, realkafka.FromEnv(), fakekafka.WaitLimit(time.Minute),
		fakekafka.Topic("orders", 6), fakekafka.Topic("receipts", 1))
	customer := newCustomer(t, k)

	startWorker(t, k, "worker-1")
	startWorker(t, k, "worker-2")
	billing := k.Group("billing")
	billing.AwaitStable(t, 2) // woken when it happens; no sleep, no polling

	var want []Receipt
	for _, who := range []string{"ada", "bob", "cem", "dee", "eve"} {
		customer.order(t, who, Order{"of-" + who, 100})
		want = append(want, Receipt{"of-" + who, 100})
	}
	require.ElementsMatch(t, want, customer.receipts(t, len(want)))
	billing.AwaitLag(t, 0) // all is committed
	billing.RequireBalanced(t)
	if !k.IsReal() { // only the embedded broker keeps the history
		billing.RequireNoDoubleOwner(t)
	}
}

// startWorker runs a worker until the returned function, or the test, ends it.
func startWorker(t *testing.T, k *fakekafka.Cluster, name string) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	connection := kgotest.Opts(k, name)
	go func() { ended <- WorkWith(ctx, connection...) }()
	stop = func() {
		cancel()
		if err, running := <-ended; running {
			close(ended)
			require.NoError(t, err)
		}
	}
	t.Cleanup(stop)
	return stop
}

type customer struct{ *kgo.Client }

func newCustomer(t *testing.T, k *fakekafka.Cluster) customer {
	cl, err := kgo.NewClient(append(kgotest.Opts(k, "customer"), kgo.ConsumeTopics("receipts"))...)
	require.NoError(t, err)
	t.Cleanup(cl.Close)
	return customer{cl}
}

func (c customer) order(t *testing.T, who string, o Order) {
	value, err := json.Marshal(o)
	require.NoError(t, err)
	require.NoError(t, c.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Key: []byte(who), Value: value}).FirstErr())
}

// receipts waits for the next n.
func (c customer) receipts(t *testing.T, n int) (got []Receipt) {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	for len(got) < n {
		fetches := c.PollFetches(ctx)
		require.NoError(t, fetches.Err(), "%d of %d receipts came", len(got), n)
		for _, r := range fetches.Records() {
			var receipt Receipt
			require.NoError(t, json.Unmarshal(r.Value, &receipt))
			got = append(got, receipt)
		}
	}
	return got
}
