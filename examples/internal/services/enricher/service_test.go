//go:build long

package enricher

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestCorrectWorkers(t *testing.T) {
	const invalid, unknown = 2, 5 // of every ten inputs
	customer := func(i int) string {
		if i%10 == unknown {
			return "nobody"
		}
		return fmt.Sprint("c-", i%7)
	}
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id := r.URL.Query().Get("id")
		if id == "nobody" {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]string{"tier": "tier of " + id})
	}))
	defer api.Close()
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("orders", 4), fakekafka.Topic("orders.enriched", 4), fakekafka.Topic("orders.dead", 1)},
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				return Run(ctx, p.Addrs(), api.URL, &http.Client{Transport: external.RoundTripper(p, "api", nil)})
			})
		},
		Group: "enricher", In: "orders", Out: "orders.enriched", DeadLetter: "orders.dead",
		Input: func(i int) fakekafka.Record {
			switch {
			case i == invalid: // it fits its topic, but exceeds the limit of a producer
				return fakekafka.KV(customer(i), strings.Repeat("x", 1_020_000))
			case i%10 == invalid:
				return fakekafka.KV(customer(i), fmt.Sprint("not JSON ", i))
			}
			return fakekafka.KV(customer(i), fmt.Sprintf(`{"id":"o-%d","customer_id":%q,"amount_cents":%d}`, i, customer(i), 100+i))
		},
		Output: func(i int) []fakekafka.Record {
			if i%10 == invalid || i%10 == unknown {
				return nil
			}
			value := fmt.Sprintf(`{"id":"o-%d","customer_id":%q,"amount_cents":%d,"tier":%q}`, i, customer(i), 100+i, "tier of "+customer(i))
			return []fakekafka.Record{fakekafka.JSON(value).WithKey(customer(i))}
		},
		Ordered: true, Strict: true,
	})
}
