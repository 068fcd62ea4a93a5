package explore_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestCrashAtProgressIgnoresHowCommitsAreGrouped(t *testing.T) {
	for want, offsets := range map[string][]int64{
		"1, 2, restarted":    {1, 2, 3, 4},
		"restarted":          {4},
		"2, 1, 2, restarted": {2, 1, 2, 3},
	} {
		var j journal
		explore.Replay(t, j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
			if p.Incarnation() > 1 {
				j.add("restarted")
				return nil
			}
			for _, offset := range offsets {
				if err := commit(ctx, p, offset); err != nil {
					return err
				}
				j.add("%d", offset)
			}
			return nil
		}), "crash-at-progress:job/OffsetCommit/g#3")
		require.Equal(t, want, j.String())
	}
}
