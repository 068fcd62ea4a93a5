//go:build long

package search

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestStaticKIP848MemberSurvivesCrashes(t *testing.T) {
	t.Parallel()
	s := relay(batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			if err := forward(p, cl, r); err != nil {
				return err
			}
		}
		return cl.CommitRecords(ctx, records...)
	}, kgo.DisableAutoCommit(), kgo.ServerSideBalancer(), kgo.InstanceID("pod")), fakekafka.InMemoryNetwork())
	s.Faults = []explore.Kind{explore.CrashBefore, explore.CrashAfter}
	r := explore.Search(t, s)
	require.Empty(t, r.Failures, r)
	require.Positive(t, r.Passed, r)
}
