package payments

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/examples/internal/searchtest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// paymentAPI is a fake of the API. It ignores a request whose idempotency key it has seen.
type paymentAPI struct {
	mu      sync.Mutex
	keys    map[string]bool
	charges map[string]int
}

func (a *paymentAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	order, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if key := r.Header.Get("Idempotency-Key"); key == "" || !a.keys[key] {
		a.keys[key] = true
		a.charges[string(order)]++
	}
}

// scenario describes the happy path. Each run has its own API, so runs can be parallel.
func scenario(charge charger) explore.Scenario {
	orders := []fakekafka.Record{fakekafka.KV("o-1", "10 EUR"), fakekafka.KV("o-2", "20 EUR"), fakekafka.KV("o-3", "30 EUR")}
	return explore.Scenario{
		Options:  []fakekafka.Option{fakekafka.Topic("orders", 1)},
		Parallel: 8,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			api := &paymentAPI{keys: map[string]bool{}, charges: map[string]int{}}
			server := httptest.NewServer(api)
			t.Cleanup(server.Close)
			k.Topic("orders").Produce(orders...)

			app := k.Go("billing", func(ctx context.Context, p *fakekafka.Process) error {
				client := &http.Client{Transport: external.RoundTripper(p, "payments", server.Client().Transport)}
				config := newConfig()
				brokers := saramatest.Configure(p, "billing", config)
				return consume(ctx, brokers, config, gateway{client, server.URL, slog.New(slog.DiscardHandler)}, charge)
			})
			k.Group("billing").AwaitLag(t, 0)
			app.Stop()

			server.Close() // waits for its handlers
			for _, order := range orders {
				require.NotZero(t, api.charges[string(order.Value)], "order %s was not charged", order.Key)
				require.Equal(t, 1, api.charges[string(order.Value)], "order %s was charged again", order.Key)
			}
		},
	}
}

func TestBuggyWorkers(t *testing.T) {
	for name, bug := range map[string]struct {
		charge  charger
		symptom string
	}{
		"NoKey":          {gateway.noKey, "was charged again"},
		"RandomKey":      {gateway.randomKey, "was charged again"},
		"LogAndContinue": {gateway.logAndContinue, "was not charged"},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "NoKey" { // examples/README.md shows that one
				long.Only(t)
			}
			t.Parallel()
			searchtest.RequireBug(t, scenario(bug.charge), bug.symptom)
		})
	}
}

func TestCorrectWorkers(t *testing.T) {
	long.Only(t)
	t.Parallel()
	searchtest.RequireCorrect(t, scenario(gateway.keyFromOrder))
}
