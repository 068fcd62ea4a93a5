package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Range gives the one extra partition of each topic to the same member.
func TestAwaitBalancedJudgesTopicsApartOrTogether(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("billing")
		for _, id := range []string{"a", "b"} {
			k.Join("billing", fk.Member{ClientID: id, Topics: []string{"orders", "refunds"}, Assignors: []string{"range"}})
		}
		fails := func(g *fk.Group, topics ...string) string {
			return failure(t, func(tb testing.TB) { g.AwaitBalanced(tb, topics...) })
		}
		g.AwaitBalanced(t, "orders", "refunds")
		g.Only("orders").AwaitBalanced(t)
		require.Contains(t, fails(g), "a partition of orders could move from a, which has 4, to b, which has 2")
		require.Contains(t, fails(g.Only("orders", "refunds")), "which has 4")
		require.Contains(t, fails(g, "orders", "audits"), `the call names the topic "audits", which the group does not read`)
		require.Contains(t, fails(g, "ordres"), `"ordres", which does not exist`)
		require.Contains(t, fails(g.Only("audits")), `Only names the topic "audits"`)
		require.Contains(t, fails(k.Group("biling")), "no such group")
	}, fk.Topic("orders", 3), fk.Topic("refunds", 3), fk.Topic("audits", 1))
}

// Kafka's uniform assignor gives each of two members one whole topic.
func TestAwaitBalancedFindsAnUnevenTopicInAnEvenGroup(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("billing")
		for i := range 2 {
			k.Join("billing", fk.Member{Topics: []string{"orders", "refunds"}, Protocol: fk.Consumer})
			g.AwaitStable(t, i+1)
		}
		g.AwaitBalanced(t)
		require.Contains(t, failure(t, func(tb testing.TB) { g.AwaitBalanced(tb, "orders") }), "which has 4, to")
	}, fk.Topic("orders", 4), fk.Topic("refunds", 4))
}

func TestAwaitBalancedWaitsForTheEndOfARebalance(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("billing")
		k.Join("billing", fk.Member{Topics: []string{"orders"}, Assignors: []string{"cooperative-sticky"}})
		g.AwaitBalanced(t)
		barrier := g.Hold(fk.JoinBarrier)
		g.Rebalance()
		g.RequireBalanced(t)
		require.Contains(t, failure(t, func(tb testing.TB) { g.AwaitBalanced(tb) }), "PreparingRebalance")
		barrier.Release()
		g.AwaitBalanced(t)
	}, fk.Topic("orders", 4))
}
