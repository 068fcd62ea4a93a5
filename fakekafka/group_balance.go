package fakekafka

import (
	"context"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
)

const wantedBalance = "partitions spread evenly"

// RequireBalanced fails the test if a partition could move to a subscriber of its topic that owns
// at least two partitions fewer than its owner, or if no member owns a partition. In a streams group
// it counts active tasks.
//
// It judges the present moment, even during a rebalance, and ignores partitions that have no owner.
// [Group.AwaitBalanced] does neither.
func (g *Group) RequireBalanced(tb testing.TB) {
	tb.Helper()
	c := g.k.progress()
	err := g.checkMembersNow(wantedBalance, func() (bool, string) { return c.BalancedNow(g.id) })
	fatalIfError(tb, g.explainMembers(err, 1))
}

// Balanced is like [Group.AwaitBalanced], but returns an error. The context bounds the wait.
func (g *Group) Balanced(ctx context.Context, topics ...string) error {
	if err := g.checkID(); err != nil {
		return g.wrapError(fmt.Errorf("wanted %s: %w", wantedBalance, err))
	}
	c, named := g.limitedProgress(), g.k.scopedNames(topics)
	err := g.untilMembers(ctx, c, coordinator.AnySize, c.Joiners(g.id), wantedBalance, func() (bool, string) {
		ok, got := c.Balanced(g.id, named)
		return ok || g.settledAfterGuests(), got
	})
	return g.explainMembers(err, 1)
}

// AwaitBalanced waits until the group is stable, every partition of its subscribed topics has an owner,
// and each named topic is spread evenly over its subscribers. A topic is spread evenly if no subscriber
// owns at least two of its partitions fewer than another. It keeps waiting while the group does not read
// a named topic.
//
// Without topics, it counts the partitions of all topics together, as [Group.RequireBalanced] does.
// [Group.Only] limits those topics, and those whose partitions need an owner.
//
// It waits for a starting process as [Group.AwaitLag] does, and admits no client in [Group.Lockstep].
func (g *Group) AwaitBalanced(tb testing.TB, topics ...string) {
	tb.Helper()
	g.await(tb, func(ctx context.Context) error { return g.Balanced(ctx, topics...) })
}
