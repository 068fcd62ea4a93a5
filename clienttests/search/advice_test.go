//go:build long

package search

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestAdviceToRaiseTheWaitLimit(t *testing.T) {
	t.Parallel()
	report := func(limit time.Duration) string {
		s := at(unattended(explore.AtLeastOnce, func() worker {
			return batches(forwardAll, kgo.GreedyAutoCommit(), kgo.AutoCommitInterval(10*time.Minute))
		}), fakekafka.Produce)
		s.Options = append(s.Options, fakekafka.WaitLimit(limit))
		r := explore.Search(t, s)
		require.Empty(t, r.Failures)
		return r.String()
	}
	require.Contains(t, report(time.Minute), "if it commits on a slower timer, raise")
	require.NotContains(t, report(11*time.Minute), "ended by their result")
}
