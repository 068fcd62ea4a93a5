package fakekafka

import (
	"context"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// Fetching is like [Group.AwaitFetching], but returns an error. The context bounds the wait.
func (g *Group) Fetching(ctx context.Context) error { return g.fetching(ctx, g.k.waits.Yield) }

// fetching calls settle in a bubble, to let the clients do all that needs no time.
func (g *Group) fetching(ctx context.Context, settle func()) error {
	g.k.skipIfReal(g.k.tb)
	if err := g.checkID(); err != nil {
		return g.wrapError(fmt.Errorf("wanted a group that fetches: %w", err))
	}
	c := g.limitedProgress()
	isFetching := func() (bool, string) { return c.Fetching(g.id) }
	for {
		err := g.untilMembers(ctx, c, coordinator.AnySize, c.Joiners(g.id), "every partition to be fetched", isFetching)
		if err != nil || !bubble.Active() {
			return g.explainMembers(err, 1)
		}
		// In a bubble, a fetch that the client canceled before it rejoined can have the same timestamp
		// as its new assignment. Let the client close that connection, and check again.
		settle()
		if g.k.checkNow("", isFetching) == nil {
			return nil
		}
	}
}

// AwaitFetching waits until the group is stable, every partition of its subscribed topics has an
// owner, and every owner fetches its partitions. Each member then has a position, so a record
// produced from now on reaches it, even with auto.offset.reset=latest. It keeps waiting while none
// of the group's topics has been created. It waits for a starting process as [Group.AwaitLag] does.
//
// After an eager rebalance a member must fetch again, even a partition that it owned before. After a
// member has rejoined a share group, its earlier fetch must end, for at most half of [WaitLimit]. A
// member does not count as fetching if its client is disconnected or paused, or has stopped
// fetching a partition although it has no records left to process.
//
// It is also the wait for rebalance callbacks. Clients fetch a new partition only after their
// assigned callback (sarama's Setup) has returned, and give one up only after their revoked callback
// (Cleanup). The broker cannot see the end of these callbacks, so the wait does not cover them:
//   - The assigned callback of a member that gains no partition. In a cooperative or KIP-848
//     rebalance, that includes a member that only keeps or loses partitions.
//   - What a librdkafka callback does after it has called assign or unassign itself.
//   - The callbacks of a client that is no longer a member, as after an eviction.
//   - The assigned callback of aiokafka, which fetches before that callback has returned.
//
// A client may add a partition only when its current fetch returns, so the wait can take as long as
// one empty fetch. Fetches are attributed to members by client ID; see [Group.Skipped].
//
// In a classic group, the wait does not cover a new topic that matches a regex until the client has
// noticed it. Call [Group.AwaitOwner] for that topic first.
func (g *Group) AwaitFetching(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.await(tb, func(ctx context.Context) error { return g.fetching(ctx, bubble.Settle) })
}
