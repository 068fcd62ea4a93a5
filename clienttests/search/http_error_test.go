//go:build long

package search

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// eventStore is an HTTP server in memory that keeps the query of each request.
type eventStore struct{ stored []string }

func (s *eventStore) RoundTrip(req *http.Request) (*http.Response, error) {
	s.stored = append(s.stored, req.URL.RawQuery)
	return httptest.NewRecorder().Result(), nil
}

// posting requires that a worker posts each record once. The worker calls on503 for that status.
func posting(on503 func(ctx context.Context, retry func() error) error) explore.Scenario {
	s := relay(nil, fakekafka.InMemoryNetwork())
	s.Promises, s.Faults = nil, []explore.Kind{explore.HTTPError}
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		var store eventStore
		k.Topic("in").Produce(fakekafka.V("1"), fakekafka.V("2"))
		app := k.Go("worker", batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			client := &http.Client{Transport: external.RoundTripper(p, "api", &store)}
			for _, r := range records {
				var post func() error
				post = func() error {
					resp, err := client.Post("http://api/events?"+string(r.Value), "", nil)
					if err != nil {
						return err
					}
					resp.Body.Close()
					if resp.StatusCode == http.StatusServiceUnavailable {
						return on503(ctx, post)
					}
					return nil
				}
				if err := post(); err != nil {
					return err
				}
			}
			return cl.CommitRecords(ctx, records...)
		}, kgo.DisableAutoCommit()))
		k.Group("g").AwaitLag(t, 0)
		app.Stop()
		require.Equal(t, []string{"1", "2"}, store.stored)
	}
	return s
}

func TestIgnoredHTTPErrorIsFound(t *testing.T) {
	t.Parallel()
	s := posting(func(context.Context, func() error) error { return nil })
	requireFinding(t, s, "http-error:worker/External/api+POST+%2Fevents#1")

	s.Faults = nil
	s.Filter = func(f explore.Fault) bool { return f.Kind == explore.HTTPError }
	requireFinding(t, s, "http-error:worker/External/api+POST+%2Fevents#1")
	require.Contains(t, explore.Search(t, s).String(), "exclude http-error in Scenario.Filter")

	s.Filter = func(f explore.Fault) bool { return f.Kind == explore.DropConnection }
	explore.Run(t, s)
}

func TestWorkerMayStopOrRetryAtAnHTTPError(t *testing.T) {
	t.Parallel()
	for name, on503 := range map[string]func(context.Context, func() error) error{
		"exits":   func(context.Context, func() error) error { return errors.New("503") },
		"retries": func(_ context.Context, retry func() error) error { return retry() },
		"goes idle": func(ctx context.Context, _ func() error) error {
			<-ctx.Done()
			return ctx.Err()
		},
	} {
		require.Equal(t, 1, requireCore(t, posting(on503)), name)
	}
}
