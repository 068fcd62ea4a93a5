//go:build long

package search

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// migratingRelay makes the step "commit" at its start, and then for each record. onError returns the
// worker's error if that step fails for a record.
func migratingRelay(onError func(error) error) explore.Scenario {
	consume := batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			if err := onError(p.Step("commit", func() error { return forward(p, cl, r) })); err != nil {
				return err
			}
		}
		return cl.CommitRecords(ctx, records...)
	}, kgo.DisableAutoCommit())
	s := relay(func(ctx context.Context, p *fakekafka.Process) error {
		if err := p.Step("commit", func() error { return nil }); err != nil {
			return err
		}
		return consume(ctx, p)
	}, fakekafka.InMemoryNetwork())
	s.Faults = []explore.Kind{explore.DropConnection}
	s.Filter = func(f explore.Fault) bool { return f.Step.API == fakekafka.External }
	return s
}

func TestCoreReachesTheCallThatFollowsTheStartup(t *testing.T) {
	t.Parallel()
	r := explore.Search(t, migratingRelay(func(error) error { return nil }))
	require.Len(t, r.Failures, 1, r)
	require.Equal(t, "drop-connection:worker/External/commit#2", r.Failures[0].Schedule.String())
	require.Equal(t, 1, r.Passed, "the call at the start is searched too")

	r = explore.Search(t, migratingRelay(func(err error) error { return err }))
	require.Empty(t, r.Failures, r)
	require.Equal(t, 2, r.Passed, r)
}

func TestCallThatFollowsTheStartupGetsTheBudgetLast(t *testing.T) {
	t.Parallel()
	s := relay(func(ctx context.Context, p *fakekafka.Process) error {
		if err := p.Step("commit", func() error { return nil }); err != nil {
			return err
		}
		api := &http.Client{Transport: external.RoundTripper(p, "api", new(eventStore))}
		return batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			for _, r := range records {
				resp, err := api.Post("http://api/events", "", nil)
				if err != nil {
					return err
				}
				resp.Body.Close()
				if resp.StatusCode != http.StatusOK {
					continue // the bug
				}
				if err := p.Step("commit", func() error { return forward(p, cl, r) }); err != nil {
					return err
				}
			}
			return cl.CommitRecords(ctx, records...)
		}, kgo.DisableAutoCommit())(ctx, p)
	}, fakekafka.InMemoryNetwork())
	s.Faults = []explore.Kind{explore.DropConnection, explore.HTTPError}
	s.Filter = func(f explore.Fault) bool { return f.Step.Resource == "commit" || f.Kind == explore.HTTPError }
	s.MaxRuns = 4 // two without faults, the call at the start, and the status
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1, r)
	require.Equal(t, "http-error:worker/External/api+POST+%2Fevents#1", r.Failures[0].Schedule.String())
}

func TestHTTPErrorAfterTheStartupIsCombinedWithOtherFaults(t *testing.T) {
	t.Parallel()
	search := func(afterRetry error) *explore.Report {
		s := relay(func(ctx context.Context, p *fakekafka.Process) error {
			api := &http.Client{Transport: external.RoundTripper(p, "api", new(eventStore))}
			logIn := func() bool {
				resp, err := api.Post("http://api/token", "", nil)
				if err != nil {
					return false
				}
				resp.Body.Close()
				return resp.StatusCode == http.StatusOK
			}
			logIn()
			return batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
				if len(records) == 0 {
					return nil
				}
				isLoggedIn := logIn()
				if !isLoggedIn {
					isLoggedIn = logIn()
				}
				switch {
				case isLoggedIn:
				case afterRetry != nil:
					return afterRetry
				default:
					return cl.CommitRecords(ctx, records...) // the bug
				}
				if err := forwardAll(ctx, p, cl, records); err != nil {
					return err
				}
				return cl.CommitRecords(ctx, records...)
			}, kgo.DisableAutoCommit())(ctx, p)
		}, fakekafka.InMemoryNetwork())
		s.Faults, s.CoreOnly = []explore.Kind{explore.HTTPError}, false
		return explore.Search(t, s)
	}
	r := search(nil)
	require.Len(t, r.Failures, 1, r)
	const call = "http-error:worker/External/api+POST+%2Ftoken"
	require.Equal(t, call+"#2,"+call+"#3", r.Failures[0].Schedule.String())

	r = search(errors.New("cannot log in"))
	require.Empty(t, r.Failures, r)
}

// A full-length outage would take 35 seconds.
func TestOutageOfTheCallThatFollowsTheStartupStaysShortOverTCP(t *testing.T) {
	t.Parallel()
	consume := batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			for p.Step("commit", func() error { return forward(p, cl, r) }) != nil && ctx.Err() == nil {
				time.Sleep(20 * time.Millisecond)
			}
		}
		return cl.CommitRecords(ctx, records...)
	}, kgo.DisableAutoCommit())
	s := relay(func(ctx context.Context, p *fakekafka.Process) error {
		if err := p.Step("commit", func() error { return nil }); err != nil {
			return err
		}
		return consume(ctx, p)
	})
	s.Faults = []explore.Kind{explore.Outage}
	s.Filter = func(f explore.Fault) bool { return f.Step.API == fakekafka.External }
	r := explore.Search(t, s)
	require.Empty(t, r.Failures, r)
	require.NotContains(t, r.String(), "long faults")
	require.Contains(t, r.String(), "not covered: 1 outage ended after")
}
