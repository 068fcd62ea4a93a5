//go:build long

package shapes

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
	"github.com/fakekafka/fakekafka/servicetest"
)

func alert(i int) fakekafka.Record {
	return fakekafka.KV(fmt.Sprint("host-", i%6), fmt.Sprint("alert ", i))
}

func TestNotify(t *testing.T) {
	t.Parallel()
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("alerts", 4)},
		Group:   "notifier", In: "alerts", Strict: true,
		Input: func(i int) fakekafka.Record { return fakekafka.V(fmt.Sprint("alert ", i)) },
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			var mu sync.Mutex
			received := map[string]int{}
			api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				mu.Lock()
				defer mu.Unlock()
				received[string(body)]++
			}))
			t.Cleanup(api.Close)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
					return Notify(ctx, p.Bootstrap(), api.URL, &http.Client{Transport: external.RoundTripper(p, "api", nil)})
				})
			}
			s.Stored = func(_ testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
				mu.Lock()
				defer mu.Unlock()
				return received[fmt.Sprint("alert ", i)], 1
			}
		},
	})
}

// startAPI starts a server. position returns the rank of an alert's first request, or 0 if it has none.
func startAPI(t testing.TB) (url string, position func(i int) int) {
	var mu sync.Mutex
	first := map[string]int{}
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		if first[string(body)] == 0 {
			first[string(body)] = len(first) + 1
		}
	}))
	t.Cleanup(api.Close)
	return api.URL, func(i int) int {
		mu.Lock()
		defer mu.Unlock()
		return first[fmt.Sprint("alert ", i)]
	}
}

func TestOrderOfAlerts(t *testing.T) {
	t.Parallel()
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("alerts", 4)},
		Group:   "notifier", In: "alerts", Input: alert,
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			url, position := startAPI(t)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
					return Notify(ctx, p.Bootstrap(), url, &http.Client{Transport: external.RoundTripper(p, "api", nil)})
				})
			}
			s.Stored = func(t testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
				if before := i - 6; position(i) > 0 && position(before) > position(i) {
					t.Errorf("alert %d has overtaken alert %d of the same key", i, before)
				}
				return min(position(i), 1), 1
			}
		},
	})
}

func TestRetryTopic(t *testing.T) {
	t.Parallel()
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{
			fakekafka.Topic("alerts", 4), fakekafka.Topic("alerts-retry", 2),
			fakekafka.WaitLimit(20 * time.Second), // longer than all delays of one retry
		},
		Group: "notifier", In: "alerts", Churn: true,
		Input: alert,
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			url, position := startAPI(t)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
					return NotifyLater(ctx, p.Bootstrap(), url, &http.Client{Transport: external.RoundTripper(p, "api", nil)})
				})
			}
			s.Stored = func(_ testing.TB, _ *fakekafka.Cluster, i int) (got, want int) { return min(position(i), 1), 1 }
		},
	})
}

func TestWelcome(t *testing.T) {
	t.Parallel()
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("signups", 4), fakekafka.Topic("greetings", 1)},
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error { return Welcome(ctx, p.Bootstrap()) })
		},
		Group: "welcome", In: "signups", Out: "greetings",
		Setup: func(t testing.TB, k *fakekafka.Cluster, s *servicetest.Service) {
			registry := schemaregistry.Start(t, k)
			registry.Register("signups-value", "AVRO", SignupSchema)
			s.Input = func(i int) fakekafka.Record {
				value, _ := registry.Encode("signups-value", fmt.Sprintf(`{"user":"u-%d"}`, i)) // an error fails t
				return fakekafka.Record{Value: value}
			}
		},
		Output: func(i int) []fakekafka.Record { return []fakekafka.Record{fakekafka.V(fmt.Sprint("welcome, u-", i))} },
	})
}

func TestRoute(t *testing.T) {
	t.Parallel()
	payment := func(i int) fakekafka.Record { return fakekafka.V(fmt.Sprint("payment ", i)) }
	service := servicetest.Service{
		Options: []fakekafka.Option{
			fakekafka.Topic("sales", 2), fakekafka.Topic("refunds", 2), fakekafka.Topic("payments", 1), fakekafka.Topic("audit", 1),
		},
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error { return Route(ctx, p.Bootstrap()) })
		},
		Group: "router", Input: payment,
		Output: func(i int) []fakekafka.Record { return []fakekafka.Record{payment(i)} },
	}
	for _, path := range [][2]string{{"sales", "payments"}, {"refunds", "payments"}, {"refunds", "audit"}} {
		service.In, service.Out = path[0], path[1]
		t.Run(service.In+" to "+service.Out, func(t *testing.T) { servicetest.Run(t, service) })
	}
}
