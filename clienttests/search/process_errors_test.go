//go:build long

package search

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// The correct worker returns the error of a rejected write, and relies on its restart.
func TestErrorAfterAFaultCausesARestart(t *testing.T) {
	t.Parallel()
	s := relay(correct, fakekafka.InMemoryNetwork())
	s.Faults = []explore.Kind{explore.RejectedWrite}
	require.Positive(t, requireCore(t, s))
}

func TestErrorFailsTheRunWithoutFaults(t *testing.T) {
	t.Parallel()
	failsAfterEachBatch := batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			if err := forward(p, cl, r); err != nil {
				return err
			}
		}
		if err := cl.CommitRecords(ctx, records...); err != nil || len(records) == 0 {
			return err
		}
		return errors.New("bad state")
	}, kgo.DisableAutoCommit())
	s := relay(failsAfterEachBatch)
	s.Faults = []explore.Kind{explore.RejectedWrite}
	failure := faketb.Run(t, func(tb testing.TB) { explore.Run(tb, s) })
	require.Contains(t, failure, "the test fails without any fault:\nfakekafka: process \"worker\": bad state")
}

// After a crash at its last commit, the worker is stopped before it has joined again.
func TestRequireLeftChecksOnlyTheRunWithoutFaults(t *testing.T) {
	t.Parallel()
	stopping := func(w worker, opts ...fakekafka.Option) explore.Scenario {
		s := relay(nil, opts...)
		s.Faults = []explore.Kind{explore.CrashAfter}
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("in").Produce(fakekafka.V("1"))
			app := k.Go("worker", w)
			k.Group("g").AwaitCommitted(t, "in", 0, 1)
			app.Stop()
			k.Group("g").RequireLeft(t, "worker")
		}
		return s
	}
	require.Positive(t, requireCore(t, stopping(correct, fakekafka.InMemoryNetwork())))

	static := batches(func(ctx context.Context, _ *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		return cl.CommitRecords(ctx, records...)
	}, kgo.DisableAutoCommit(), kgo.InstanceID("pod-1"))
	require.Contains(t, faketb.Run(t, func(tb testing.TB) { explore.Run(tb, stopping(static)) }), "wanted worker to have left")
}
