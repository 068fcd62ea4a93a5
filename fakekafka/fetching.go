package fakekafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/ledger"
)

// fetching reports whether every partition that a member owns is being fetched by its client. On the loop.
func (g *Group) fetching() (bool, string) {
	s, ok := g.k.b.GroupState(g.id)
	if !ok {
		return false, g.nothing()
	}
	if s.State != "Stable" || len(s.Members) == 0 || slices.ContainsFunc(s.Members, unsettled) {
		return false, summary(s)
	}
	lg, _ := g.k.embedded().Groups.Ledger().Group(g.id)
	isFetching := lg.Fetching
	if s.Protocol == "share" {
		isFetching = func(member string, tp ledger.TopicPartition) (bool, string) {
			return g.k.embedded().Shares.Fetching(g.id, member, tp.Topic, tp.Partition), ""
		}
	}
	var idle, hints []string
	for _, m := range s.Members {
		if !samePartitions(m.Owned, nil) && g.k.embedded().Groups.Silent(g.id, m.ID) { // a static member keeps its partitions when its process is gone
			idle = append(idle, memberLabel(m)+" is unreachable: its client is disconnected or paused")
			continue
		}
		var missing []int32
		for topic, ps := range m.Owned {
			for _, p := range ps {
				ok, hint := isFetching(m.ID, ledger.TopicPartition{Topic: topic, Partition: p})
				if !ok {
					missing = append(missing, p)
				}
				if hint != "" {
					hints = append(hints, hint)
				}
			}
			if len(missing) > 0 {
				idle = append(idle, fmt.Sprintf("%s is not fetching %s %s", memberLabel(m), topic, ranges(missing)))
				missing = nil
			}
		}
	}
	slices.Sort(idle)
	slices.Sort(hints)
	return len(idle) == 0, strings.Join(idle, "; ") + lines(few(hints, "partitions"))
}

// Fetching waits until the group is stable and each member fetches all of its partitions.
func (g *Group) Fetching(ctx context.Context) error {
	g.k.skipIfReal(g.k.tb)
	if err := g.nameless(); err != nil {
		return g.failed(fmt.Errorf("wanted a group that fetches: %w", err))
	}
	return g.unmet(g.k.await(ctx, "every owned partition to be fetched", g.fetching), 1)
}

// AwaitFetching waits until the group is stable and every member fetches every partition that it
// owns. Each member then has a position, so a record produced from now on reaches it, even with
// auto.offset.reset=latest. After an eager rebalance a member must fetch again, even a partition
// that it owned before. A member whose client is disconnected or paused does not count as fetching.
//
// A client may add a partition only when its current fetch returns, so the wait can take as long as
// one empty fetch. Fetches are attributed to members by client ID; see [Group.Skipped].
func (g *Group) AwaitFetching(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.k.within(tb, func(ctx context.Context) error {
		for {
			if err := g.Fetching(ctx); err != nil || !onBubbleClock() {
				return err
			}
			// In a bubble, a fetch that the client canceled before it rejoined can have the same
			// timestamp as its new assignment. Let the client close that connection, and check again.
			restInBubble()
			if g.k.now("", g.fetching) == nil {
				return nil
			}
		}
	})
}
