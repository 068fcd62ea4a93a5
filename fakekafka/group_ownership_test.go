package fakekafka_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// strategies are scripted members of each rebalance strategy.
var strategies = map[string]fakekafka.Member{
	"eager":       {Assignors: []string{"range"}},
	"cooperative": {Assignors: []string{"cooperative-sticky"}},
	"kip848":      {Protocol: fakekafka.Consumer},
}

// scriptedGroup adds scripted members to the group "billing", one at a time.
type scriptedGroup struct {
	*fakekafka.Group
	t        *testing.T
	k        *fakekafka.Cluster
	template fakekafka.Member
}

func eachStrategy(t *testing.T, test func(t *testing.T, strategy string, g scriptedGroup), opts ...fakekafka.Option) {
	t.Parallel()
	for name, m := range strategies {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := fakekafka.Start(t, opts...)
			test(t, name, scriptedGroup{k.Group("billing"), t, k, m})
		})
	}
}

func (g scriptedGroup) join(client, instance string, topics ...string) *fakekafka.ScriptedMember {
	m := g.template
	m.ClientID, m.InstanceID, m.Topics = client, instance, topics
	return g.k.Join("billing", m)
}

// add joins a dynamic member and waits until the group has settled with it.
func (g scriptedGroup) add(client string, topics ...string) *fakekafka.ScriptedMember {
	n := len(g.State().Members)
	m := g.join(client, "", topics...)
	g.AwaitStable(g.t, n+1)
	return m
}

// stopStatic ends a static member's process as its client would.
func (g scriptedGroup) stopStatic(m *fakekafka.ScriptedMember) {
	if g.template.Protocol == fakekafka.Consumer {
		require.Equal(g.t, fakekafka.NoError, m.LeaveForAWhile())
	} else {
		require.NoError(g.t, m.FallSilent())
	}
}

func revocations(g scriptedGroup) (all []map[string][]int32) {
	for _, e := range g.History() {
		if e.Kind == groups.EventRevoked {
			all = append(all, e.Partitions)
		}
	}
	return all
}

func TestRevocationIsAnEventInEveryStrategy(t *testing.T) {
	eachStrategy(t, func(t *testing.T, strategy string, g scriptedGroup) {
		g.add("a", "orders")
		b := g.add("b", "orders")
		want := b.Owned()
		if strategy == "eager" {
			want = map[string][]int32{"orders": {0, 1}}
		}
		require.Equal(t, []map[string][]int32{want}, revocations(g))
	}, fakekafka.Topic("orders", 2))
}

func TestStaticRestartIsNeitherAMoveNorAnInterruption(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		old := g.join("old", "pod", "orders")
		g.AwaitStable(t, 1)
		g.stopStatic(old)
		require.NoError(t, g.k.FastForward(time.Second))
		require.Empty(t, g.Interruptions())
		g.join("new", "pod", "orders").AwaitOwned(t, map[string][]int32{"orders": {0, 1}})
		require.Empty(t, g.Interruptions())
		require.Empty(t, g.Moved())
		require.Empty(t, revocations(g))
	}, fakekafka.Topic("orders", 2))
}

func TestStaticMemberThatDoesNotReturnIsInterrupted(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		old := g.join("old", "pod", "orders")
		g.AwaitStable(t, 1)
		g.stopStatic(old)
		require.NoError(t, g.k.FastForward(time.Minute))
		require.Len(t, g.Interruptions(), 2)
	}, fakekafka.Topic("orders", 2))
}

func TestStaticRestartDuringARebalanceHasOneOwner(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		old := g.join("old", "pod-a", "orders")
		g.AwaitStable(t, 1)
		g.stopStatic(old)
		g.join("b", "pod-b", "orders")
		g.join("new", "pod-a", "orders")
		g.AwaitStable(t, 2)
		g.RequireNoDoubleOwner(t)
		require.Len(t, g.Moved(), 2)
		require.Len(t, g.Interruptions(), 2, "only those that went to pod-b")
	}, fakekafka.Topic("orders", 4))
}

func TestRequireStickyAfterAddPartitions(t *testing.T) {
	eachStrategy(t, func(t *testing.T, strategy string, g scriptedGroup) {
		g.add("a", "orders")
		g.add("b", "orders")
		g.RequireSticky(t)
		require.NoError(t, g.k.Topic("orders").AddPartitions(4))
		g.AwaitStable(t, 2)
		require.Len(t, slices.Concat(g.Assignment()["a"]["orders"], g.Assignment()["b"]["orders"]), 8)
		if strategy == "eager" { // range goes from 0-1 and 2-3 to 0-3 and 4-7
			require.Contains(t, failure(t, g.RequireSticky), "wanted at most 0 partitions to leave a member that stayed; got 2")
			return
		}
		require.Empty(t, g.Moved())
		g.RequireSticky(t)
	}, fakekafka.Topic("orders", 4))
}

func TestBalanceAndStickinessFollowSubscriptions(t *testing.T) {
	eachStrategy(t, func(t *testing.T, strategy string, g scriptedGroup) {
		g.add("a", "orders", "refunds")
		g.add("b", "refunds")
		g.RequireSticky(t)
		if strategy == "eager" { // range splits refunds, although a has all of orders
			require.Contains(t, failure(t, g.RequireBalanced), "a partition of refunds could move from a, which has 7, to b, which has 1")
			return
		}
		require.Len(t, g.Moved(), 2)
		g.RequireBalanced(t) // 6 and 2
	}, fakekafka.Topic("orders", 6), fakekafka.Topic("refunds", 2))
}

func TestDeletedTopicIsNeitherMovedNorInterrupted(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		a := g.add("a", "orders", "refunds")
		require.NoError(t, g.k.Topic("refunds").Delete())
		a.AwaitOwned(t, map[string][]int32{"orders": {0}})
		g.AwaitStable(t, 1)
		require.Empty(t, g.Moved())
		g.add("b", "refunds")
		require.NoError(t, g.k.Topic("refunds").Create(1))
		g.AwaitStable(t, 2)
		g.RequireNoDoubleOwner(t)
		for _, in := range g.Interruptions() {
			require.NotEmpty(t, in.To, in)
			require.False(t, in.Topic == "refunds" && in.To == "b", in)
		}
	}, fakekafka.Topic("orders", 1), fakekafka.Topic("refunds", 1))
}

func TestEagerMemberOwnsNothingWhileItRejoins(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	g := scriptedGroup{k.Group("billing"), t, k, strategies["eager"]}
	g.add("a", "orders")
	hold := g.Hold(fakekafka.Sync)
	require.NoError(t, g.Rebalance())
	hold.Await(t)
	_, owned := g.Owner("orders", 0)
	require.False(t, owned)
	hold.Release()
	g.AwaitOwner(t, "orders", 0, "a")
}

func TestClassicMemberOfAConsumerGroupOwnsFromItsSync(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 4))
	g := scriptedGroup{k.Group("billing"), t, k, strategies["eager"]}
	a := g.add("a", "orders")
	g.template = strategies["kip848"]
	g.add("b", "orders")
	g.RequireAssignment(t, fakekafka.Assignment{"a": a.Owned(), "b": g.Assignment()["b"]})
	require.Equal(t, map[string][]int32{"orders": {0, 1, 2, 3}}, revocations(g)[0], "it is still eager")
	require.Len(t, g.Moved(), 2)
	g.RequireSticky(t)
	g.RequireNoDoubleOwner(t)
}

func TestFencedMemberIsInterruptedUntilItRejoins(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		g.add("a", "orders")
		require.NoError(t, g.Member("a").Fence())
		require.NoError(t, g.Rebalance()) // makes it send a request
		g.AwaitStable(t, 1)
		in := g.Interruptions()
		require.Len(t, in, 1)
		require.Equal(t, "a", in[0].To)
		require.Contains(t, in[0].Cause, "a fenced")
	}, fakekafka.Topic("orders", 1))
}

func TestMemberOwnsAPartitionUntilItHasRevokedIt(t *testing.T) {
	eachStrategy(t, func(t *testing.T, strategy string, g scriptedGroup) {
		a := g.add("a", "orders")
		require.NoError(t, g.k.Topic("orders").Produce(fakekafka.V("x").On(0), fakekafka.V("y").On(1)))
		if strategy == "eager" {
			require.NoError(t, a.FallSilent())
		} else {
			require.NoError(t, a.RefuseRevoke(true))
		}
		g.join("b", "", "orders")
		both := map[string][]int32{"orders": {0, 1}}
		require.Equal(t, both, a.Owned())
		require.Equal(t, both, g.Assignment()["a"])
		require.Empty(t, g.Assignment()["b"])
		g.RequireOwner(t, "orders", 0, "a")
		g.RequireOwner(t, "orders", 1, "a")
		require.Equal(t, 2, strings.Count(canceledMessage(t, caughtUp(g.Group)), "owned by a"))
		require.Contains(t, failure(t, func(tb testing.TB) { g.RequireAssignment(tb, g.Assignment()) }), "a: orders 0 1, as wanted")
		require.Contains(t, failure(t, g.RequireBalanced), "could move from a, which has 2")

		require.NoError(t, a.RefuseRevoke(false))
		require.NoError(t, a.Speak())
		g.AwaitStable(t, 2)
		require.Len(t, g.Assignment()["a"]["orders"], 1)
		g.RequireBalanced(t)
	}, fakekafka.Topic("orders", 2))
}

// A second member takes two of four partitions, and the first member then leaves.
func TestInterruptionsAreTheSameOnEveryClock(t *testing.T) {
	t.Parallel()
	orders := fakekafka.Topic("orders", 4)
	for strategy, want := range map[string][2]int{"eager": {4, 8}, "cooperative": {2, 4}, "kip848": {2, 4}} {
		check := func(t *testing.T, k *fakekafka.Cluster) {
			g := scriptedGroup{k.Group("billing"), t, k, strategies[strategy]}
			a := g.add("a", "orders")
			g.add("b", "orders")
			afterJoin := g.Interruptions()
			require.Len(t, afterJoin, want[0])
			require.Equal(t, fakekafka.NoError, a.Leave())
			g.AwaitStable(t, 1)
			require.Len(t, g.Interruptions(), want[1])
			require.Equal(t, afterJoin, g.Interruptions()[:want[0]], "later ones follow earlier ones")
		}
		t.Run(strategy+" on loopback", func(t *testing.T) { check(t, fakekafka.Start(t, orders)) })
		t.Run(strategy+" in a bubble", func(t *testing.T) { fakekafka.Bubble(t, check, orders) })
		t.Run(strategy+" under ManualClock", func(t *testing.T) {
			check(t, fakekafka.Start(t, orders, fakekafka.ManualClock(startTime)))
		})
	}
}
