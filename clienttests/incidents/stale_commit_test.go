//go:build long || e2e

package incidents

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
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

// A member polls the record at offset 0. The log loses it, and the member polls the record that reuses
// the offset. It then commits the first record.
func TestCommitOfATruncatedRecord(t *testing.T) {
	for _, tc := range []struct {
		software  string
		withEpoch bool
		lag       int64
	}{
		{"kgo", true, 1},
		{"apache-kafka-java", true, 1},
		{"kafka-python", true, 1},
		{"kgo", false, 0},
		{"sarama", true, 0}, // it sends the same epoch for the new record
	} {
		t.Run(fmt.Sprint(tc), func(t *testing.T) {
			inBubble(t, func(t *testing.T, c *cluster) {
				g, cl := c.Group("g"), c.client(kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit(),
					kgo.SoftwareNameAndVersion(tc.software, "1"))
				c.seed("a")
				lost := cl.PollFetches(c.ctx).Records()[0]
				g.MarkHandled("t", 0, 0)
				require.NoError(t, c.follower(0).ElectUncleanAt(0))
				c.seed("x")
				require.ErrorAs(t, c.expect(cl, "x"), new(*kgo.ErrDataLoss))
				if !tc.withEpoch {
					lost.LeaderEpoch = -1
				}
				require.NoError(t, cl.CommitRecords(c.ctx, lost))
				g.RequireLag(t, tc.lag)
				g.RequireSafeCommits(t)
				require.Equal(t, tc.lag == 0, faketb.FatalMessage(t, g.RequireHandled) != "", "the commit covers an unhandled record")

				// The commit of the new record covers it, although no handler has finished it.
				lost.LeaderEpoch = 1
				require.NoError(t, cl.CommitRecords(c.ctx, lost))
				g.RequireLag(t, 0)
				require.Contains(t, faketb.FatalMessage(t, g.RequireHandled), "offset 0 never handled")
			})
		})
	}
}

// A commit that the application builds without a leader epoch has Go's zero value. Only the handler's
// reports tell it from the commit of the lost record.
func TestCommitWithLeaderEpochZeroAfterATruncation(t *testing.T) {
	const advice = "the commit's leader epoch 0 is older than the record at its offset: commit each record with its own leader epoch, or with -1"
	for _, tc := range []struct {
		name    string
		steps   string // see the switch below
		isStale bool
	}{
		{"both records are reported", "report truncate produce report", false},
		{"the lost record was committed", "report commit truncate produce report", false},
		{"the lost record is reported beyond the log end", "truncate report produce report", false},
		{"the lost record is reported late", "truncate produce report report", false},
		{"another client reports the new record", "truncate restart produce report", false},
		{"nothing is reported", "truncate produce", true},
		{"only the lost record is reported", "report truncate produce", true},
		{"only the lost record is reported, but late", "truncate produce report", true},
		{"only two lost records are reported", "truncate produce truncate produce report report", true},
		{"only two lost records are reported, in turn", "truncate produce report truncate produce report", true},
		{"two lost records and the new one are reported", "truncate produce truncate produce report report report", false},
		{"only the lost record is reported, after a rebalance", "truncate rebalance produce report", true},
		{"only the lost record is reported, after an eviction", "truncate evict produce report", true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, c *cluster) {
				member := []kgo.Opt{kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit(), kgo.Balancers(kgo.RangeBalancer())}
				g, cl := c.Group("g"), c.client(member...)
				commit := func(epoch int32) {
					require.NoError(t, cl.CommitRecords(c.ctx, &kgo.Record{Topic: "t", LeaderEpoch: epoch}))
				}
				c.seed("a")
				require.NoError(t, c.expect(cl, "a"))
				for step := range strings.FieldsSeq(tc.steps) {
					switch step {
					case "report":
						g.MarkHandled("t", 0, 0)
					case "commit":
						commit(0)
					case "truncate":
						require.NoError(t, c.follower(0).ElectUncleanAt(0))
					case "rebalance":
						require.NoError(t, g.Rebalance())
						g.AwaitStable(t, 1)
					case "evict":
						require.NoError(t, g.Member(g.State().Leader).Evict())
						g.AwaitStable(t, 1)
					case "restart":
						cl.Close()
						cl = c.client(member...)
					case "produce":
						c.seed("x")
						_ = c.expect(cl, "x") // the first client also reports the truncation
					}
				}
				commit(0)
				if tc.isStale {
					require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { g.AwaitLag(tb, 0) }), advice)
					commit(-1)
				} else {
					g.RequireHandled(t)
				}
				g.RequireLag(t, 0)
				g.RequireSafeCommits(t)
				g.RequireNothingSkipped(t)
			})
		})
	}
}

// The commit is that of the lost records, which really had the epoch 0. Only the last new record is done.
func TestCommitWithLeaderEpochZeroNeedsAReportOfEachRecord(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		g, cl := c.Group("g"), c.client(kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
		c.seed("ab")
		require.NoError(t, c.expect(cl, "ab"))
		g.MarkHandled("t", 0, 0)
		g.MarkHandled("t", 0, 1)
		require.NoError(t, c.follower(0).ElectUncleanAt(0))
		c.seed("xy")
		require.ErrorAs(t, c.expect(cl, "xy"), new(*kgo.ErrDataLoss))
		g.MarkHandled("t", 0, 1)
		require.NoError(t, cl.CommitRecords(c.ctx, &kgo.Record{Topic: "t", Offset: 1}))
		g.RequireLag(t, 2)

		g.MarkHandled("t", 0, 0)
		require.NoError(t, cl.CommitUncommittedOffsets(c.ctx))
		g.RequireLag(t, 0)
		g.RequireHandled(t)
	})
}

// The member has started behind the lost record, so its first report is of the new one.
func TestCommitWithLeaderEpochZeroIfTheLostRecordWasNeverSent(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		g := c.Group("g")
		c.seed("a")
		require.NoError(t, g.SetCommitted("t", map[int32]int64{0: 1}))
		cl := c.client(kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
		g.AwaitFetching(t)
		require.NoError(t, c.follower(0).ElectUncleanAt(0))
		time.Sleep(10 * time.Second) // the client finds that its offset is beyond the log
		c.seed("x")
		_ = c.expect(cl, "x") // it may also report the truncation
		g.MarkHandled("t", 0, 0)
		require.NoError(t, cl.CommitRecords(c.ctx, &kgo.Record{Topic: "t"}))
		g.RequireLag(t, 0)
	})
}

// The next owner trusts the stale commit, although its predecessor has only prefetched the new record.
func TestStartAtTheCommitOfATruncatedRecord(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		member := []kgo.Opt{kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit()}
		g, cl := c.Group("g"), c.client(member...)
		c.seed("a")
		lost := cl.PollFetches(c.ctx).Records()[0]
		require.NoError(t, c.follower(0).ElectUncleanAt(0))
		c.seed("x")
		for cl.BufferedFetchRecords() == 0 && c.ctx.Err() == nil {
			time.Sleep(100 * time.Millisecond)
		}
		require.NoError(t, cl.CommitRecords(c.ctx, lost))
		cl.Close()

		c.client(append(member, kgo.AdjustFetchOffsetsFn(func(context.Context, map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
			return map[string]map[int32]kgo.Offset{"t": {0: kgo.NewOffset().At(1)}}, nil
		}))...)
		g.AwaitFetching(t)
		require.Regexp(t, "offset 0 of t-0", g.Skipped())
	})
}

// A slow worker commits a lost record after the group has committed the records that reuse its offset.
func TestCommitOfATruncatedRecordCanGoBackwards(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		g, cl := c.Group("g"), c.client(kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
		c.seed("a")
		lost := cl.PollFetches(c.ctx).Records()[0]
		require.NoError(t, c.follower(0).ElectUncleanAt(0))
		c.seed("xyz")
		require.ErrorAs(t, c.expect(cl, "xyz"), new(*kgo.ErrDataLoss))
		require.NoError(t, cl.CommitUncommittedOffsets(c.ctx))
		require.NoError(t, cl.CommitRecords(c.ctx, lost))
		require.Regexp(t, "backwards from offset 3", g.UnsafeCommits())
		g.RequireLag(t, 2)
	})
}
