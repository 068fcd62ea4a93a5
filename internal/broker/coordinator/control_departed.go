package coordinator

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// A client can close, or forget its member ID, without leaving its classic group. kafka-go does so
// during a rebalance and after a long pause. The rebalance then waits until that member's session
// expires, and so does the Close of each client whose JoinGroup is in flight. Once the test's
// function has ended, that would only delay its cleanups.

// departedGrace is how long a member must be silent, because kafka-go is briefly disconnected between
// two generations.
const departedGrace = 500 * time.Millisecond

type memberKey struct{ group, member string }

// EvictDeparted removes the silent members that rebalances wait for, in the groups with a prefix. It
// returns when ctx ends.
func (c *Controls) EvictDeparted(ctx context.Context, prefix string) {
	if !eventloop.SleepUnless(departedGrace, ctx.Done()) { // most cleanups end sooner
		return
	}
	var silent []memberKey
	anySilent := func() bool {
		silent = c.silentInRebalances(prefix)
		return len(silent) > 0
	}
	allHeard := func() bool {
		silent = slices.DeleteFunc(silent, func(k memberKey) bool { return c.co.Status(k.group, k.member).Heartbeats() })
		return len(silent) == 0
	}
	for c.co.Loop.Await(ctx, anySilent) == nil {
		grace, cancel := context.WithTimeout(ctx, departedGrace)
		_ = c.co.Loop.Await(grace, allHeard)
		cancel()
		var still []memberKey
		if ctx.Err() != nil || !c.co.Loop.Do(func() { still = c.silentInRebalances(prefix) }) {
			return
		}
		for _, k := range silent {
			if slices.Contains(still, k) {
				_, _ = c.Evict(k.group, "its client is gone and the test has ended", k.member) // it may be gone by now
			}
		}
	}
}

// silentInRebalances returns the members of rebalancing classic groups that do not heartbeat. It runs
// on the loop.
func (c *Controls) silentInRebalances(prefix string) (silent []memberKey) {
	for _, id := range sorted.Keys(c.co.rebalancing) {
		if !strings.HasPrefix(id, prefix) {
			continue
		}
		s, _ := c.co.State(id)
		rebalancing := s.State == groupstate.PreparingRebalance || s.State == groupstate.CompletingRebalance
		for _, m := range s.Members {
			if rebalancing && !c.co.Status(id, m.ID).Heartbeats() {
				silent = append(silent, memberKey{id, m.ID})
			}
		}
	}
	return silent
}
