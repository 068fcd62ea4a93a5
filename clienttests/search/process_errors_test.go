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
func TestNoProcessErrorsAllowsErrorsAfterAFault(t *testing.T) {
	t.Parallel()
	s := relay(correct, fakekafka.InMemoryNetwork(), fakekafka.NoProcessErrors())
	s.Faults = []explore.Kind{explore.RejectedWrite}
	require.Positive(t, requireCore(t, s))
}

func TestNoProcessErrorsFailsTheRunWithoutFaults(t *testing.T) {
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
	s := relay(failsAfterEachBatch, fakekafka.NoProcessErrors())
	s.Faults = []explore.Kind{explore.RejectedWrite}
	failure := faketb.Run(t, func(tb testing.TB) { explore.Run(tb, s) })
	require.Contains(t, failure, "the test fails without any fault:\nfakekafka: process \"worker\": bad state")
}
