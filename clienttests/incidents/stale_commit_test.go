//go:build long || e2e

package incidents

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestLagCountsRecordsAtReusedOffsets(t *testing.T) {
	for _, next := range []string{"x", "xy", "xyz"} { // the new log ends before, at and after the commit
		for _, late := range []bool{false, true} {
			inBubble(t, func(t *testing.T, c *cluster) {
				cl, g := c.client(kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit()), c.Group("g")
				c.seed("abc")
				require.NoError(t, c.expect(cl, "abc"))
				if !late {
					require.NoError(t, cl.CommitUncommittedOffsets(c.ctx))
				}
				require.NoError(t, c.follower(0).ElectUncleanAt(1))
				require.NoError(t, cl.CommitUncommittedOffsets(c.ctx))
				g.RequireLag(t, 0)
				c.seed(next)
				g.RequireLag(t, int64(len(next)))

				require.ErrorAs(t, c.expect(cl, next), new(*kgo.ErrDataLoss))
				require.NoError(t, cl.CommitUncommittedOffsets(c.ctx))
				g.AwaitLag(t, 0)
			})
		}
	}
}

func TestLagWaitNamesTheTruncation(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		c.seed("abc")
		require.NoError(t, c.Group("g").SetCommitted("t", map[int32]int64{0: 3}))
		require.NoError(t, c.follower(0).ElectUncleanAt(1))
		c.seed("x")
		require.ErrorContains(t, c.Group("g").LagAtMost(c.ctx, 0), "committed 3 but the log was truncated to 1")
	})
}
