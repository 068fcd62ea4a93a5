package fakekafka

import (
	"context"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/check/wait"
)

// Lag returns the number of records that the group can receive and has not committed. It covers
// every partition of every topic that the group reads, with or without a commit or an owner.
// Transaction markers and compacted records do not count. For a read_committed consumer, neither do
// aborted records and those that an open transaction withholds. Until a partition's owner has fetched,
// that level applies if all of the group's fetches have had it. Lag also returns 0 for a group that
// has not started; [Group.RequireLag] detects that case.
//
// A commit beyond the log end covers only the records that the group was sent. After a truncation,
// a commit of lost records does not cover the records that reuse their offsets.
//
// In a share group, the lag is the number of records that are neither acknowledged nor archived.
// [Group.Only] limits the lag to some topics.
//
// A topic with a commit counts even if no member subscribes to it. The exception is a topic that a
// member gave up while it stayed in the group. That topic counts again when the group is empty.
func (g *Group) Lag() int64 { return g.lag().Total }

// PartitionLag is a group's progress on one partition.
type PartitionLag struct {
	Topic     string
	Partition int32
	Committed int64 // the committed offset, or the start offset of a share group; -1 for none
	EndOffset int64
	Lag       int64
}

// LagByPartition returns the terms of [Group.Lag], sorted by topic and partition.
func (g *Group) LagByPartition() (lags []PartitionLag) {
	for _, p := range g.lag().Partitions {
		lags = append(lags, PartitionLag{p.Topic, p.Partition, p.Committed, p.End, p.Lag})
	}
	return lags
}

func (g *Group) lag() (lag progress.Lag) {
	g.k.core.Backend.Look(func() { lag = g.limitedProgress().Lag(g.id, progress.Exact) })
	return lag
}

// LagAtMost is like [Group.AwaitLag], but returns an error. The context bounds the wait.
func (g *Group) LagAtMost(ctx context.Context, n int64) error {
	if n < 0 {
		return g.wrapError(fmt.Errorf("wanted a lag of at most %d: must be at least 0", n))
	}
	c := g.limitedProgress()
	return g.explainLag(g.k.waits.Until(ctx, wait.Spec{
		Wanted: fmt.Sprintf("a lag of at most %d", n), Group: g.id, Drain: true, AwaitsSearch: true, Checker: c, Joiners: c.Joiners(g.id),
		Check: wait.Condition(func() (bool, string) { return c.LagAtMost(g.id, n) }),
	}))
}

// AwaitLag waits until [Group.Lag] is at most n; 0 means that the group is caught up. It keeps
// waiting while
//   - the group has neither members nor committed offsets,
//   - a supervised process is starting and may join the group,
//   - a supervised process that is neither paused nor held has a transaction open that withholds
//     records from the group, or
//   - a consumer asks for a topic that the test has not created and that has no records, while a topic
//     with a similar name has records of the test that no client has fetched or subscribed to.
//
// If the group has members, a new process has 1 s from its start to join, and at most half of the
// time that the wait has left. In a bubble, it must join before it blocks. For a slower start, call
// [Group.AwaitStable] first.
//
// A failure points out skipped records, a topic without a subscriber, and commits that are one
// short.
//
// In a classic group, the wait does not cover a new topic that matches a regex until the client has
// noticed it. On a real cluster, that applies to every group unless the handles created the topic and
// the cluster has no authorizer. Call [Group.AwaitOwner] for that topic first.
func (g *Group) AwaitLag(tb testing.TB, n int64) {
	tb.Helper()
	g.await(tb, func(ctx context.Context) error { return g.LagAtMost(ctx, n) })
}

// RequireLag fails the test unless the lag is exactly n. It also fails if the group has neither
// members nor committed offsets.
func (g *Group) RequireLag(tb testing.TB, n int64) {
	tb.Helper()
	g.k.drain(tb)
	fatalIfError(tb, g.explainLag(g.k.checkNow(fmt.Sprintf("a lag of %d", n), func() (bool, string) {
		lag := g.limitedProgress().Lag(g.id, progress.Exact)
		return lag.Unknown == "" && lag.Total == n, lag.String()
	})))
}
