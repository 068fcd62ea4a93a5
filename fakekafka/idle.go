package fakekafka

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/display"
)

// Idle is like [Cluster.AwaitIdle], but returns an error. The context bounds the wait.
func (k *Cluster) Idle(ctx context.Context) error {
	if k.scope != nil {
		return k.scopeIdle(ctx)
	}
	// A consumer may write with acks=0 just before the commit that makes the cluster look idle.
	// So a second round must confirm the result, with no new work in between.
	const unsettled = -1
	produced := int64(unsettled)
	for confirmed := false; !confirmed; {
		var before int64
		err := k.awaitDrained(ctx, "nothing in flight, stable groups and a lag of 0", func() (bool, string) {
			before = k.embedded().Data.ProduceCount()
			requests, groups := k.embedded().Busy(), k.busyGroups()
			if len(groups) > 0 {
				produced = unsettled
			}
			confirmed = produced == k.embedded().Data.ProduceCount()
			busy := append(requests, groups...)
			return len(busy) == 0, strings.Join(busy, "; ")
		})
		if err != nil {
			return fmt.Errorf("fakekafka: %w%s", err, lines(k.inTheWay()))
		}
		produced = before
	}
	return nil
}

// busyGroups describes the groups that are rebalancing or have lag. On the loop.
func (k *Cluster) busyGroups() (busy []string) {
	for _, id := range k.groupIDs() {
		s, ok := k.b.GroupState(id)
		if !ok {
			continue
		}
		if len(s.PendingMembers) > 0 {
			busy = append(busy, fmt.Sprintf("group %s waits for %s: it has a member ID but has not joined yet", display.Name(id), pendingText(s.PendingMembers)))
		}
		if len(s.Members) == 0 {
			continue // nobody is there to do anything
		}
		g := k.Group(id)
		if settled, saw := g.stable(len(s.Members)); !settled {
			busy = append(busy, "group "+display.Name(id)+" is not stable: "+saw)
		} else if lag, saw, _ := g.lag(); lag > 0 {
			busy = append(busy, "group "+display.Name(id)+" has "+saw)
		}
	}
	return busy
}

// pendingText names members that have no more than an id yet; of many the first ones.
func pendingText(ids []string) string {
	const uuid = len("-00000000-0000-0000-0000-000000000000")
	var names []string
	for _, id := range ids[:min(len(ids), mostTold)] {
		client := id[:max(0, len(id)-uuid)]
		names = append(names, fmt.Sprintf("%s (%s)", display.Name(client), display.ShortID(id, client)))
	}
	if more := len(ids) - mostTold; more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}

// AwaitIdle waits until the cluster is idle:
//   - The brokers have processed all that clients have written, including records sent with acks=0.
//   - No request is in flight, except for fetches and heartbeats that wait for an event.
//   - Every group with members is stable and has a lag of 0, and no member is about to join.
//
// Call RequireNoMore afterwards to assert that nothing else was produced.
//
// AwaitIdle cannot see inside a client. Flush producers that buffer records, and wait for the group
// of a client that has only just started. Written bytes are tracked exactly with [InMemoryNetwork]
// and on Linux loopback; elsewhere, bytes still on their way to the broker can be missed.
func (k *Cluster) AwaitIdle(tb testing.TB) {
	tb.Helper()
	k.skipIfReal(tb)
	k.within(tb, func(ctx context.Context) error { return k.Idle(ctx) })
}
