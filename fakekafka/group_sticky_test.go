package fakekafka_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// A third and a fourth member join, the fourth either during or after the revocation for the third.
// Two steps can need more moves than one joint step.
func TestRequireStickyWithOverlappingRebalances(t *testing.T) {
	t.Parallel()
	for partitions := 4; partitions <= 13; partitions++ {
		for _, overlap := range []bool{false, true} {
			t.Run(fmt.Sprintf("%d partitions, overlapping %t", partitions, overlap), func(t *testing.T) {
				t.Parallel()
				k := fakekafka.Start(t, fakekafka.Topic("orders", partitions), fakekafka.ManualClock(startTime))
				g := k.Group("billing")
				m := fakekafka.Member{Topics: []string{"orders"}, Protocol: fakekafka.Consumer}
				k.JoinAll("billing", members(2, m)...)
				g.AwaitStable(t, 2)
				hold := g.Hold(fakekafka.RevokeAck)
				m.ClientID = "third"
				k.Join("billing", m)
				hold.Await(t)
				if !overlap {
					hold.Release()
					g.AwaitStable(t, 3)
					g.RequireSticky(t)
					require.Len(t, g.Moved(), mustMove(partitions, 2, 3))
				}
				m.ClientID = "fourth"
				k.Join("billing", m)
				hold.Release()
				g.AwaitStable(t, 4)
				g.RequireBalanced(t)
				g.RequireSticky(t)
				if overlap {
					require.LessOrEqual(t, len(g.Moved()), mustMove(partitions, 2, 3)+mustMove(partitions, 3, 4))
				} else {
					require.Len(t, g.Moved(), mustMove(partitions, 3, 4))
				}
			})
		}
	}
}

// mustMove returns how many partitions have to move when the group grows.
func mustMove(partitions, from, to int) int {
	n := 0
	for i := range from {
		n += (partitions+from-1-i)/from - (partitions+to-1-i)/to
	}
	return n
}

// The moves of a settled rebalance do not count for the next one.
func TestRequireStickyChecksLatestRebalance(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 8), fakekafka.ManualClock(startTime))
	g := k.Group("billing")
	m := fakekafka.Member{Topics: []string{"orders"}, Assignors: []string{"cooperative-sticky"}}
	list := k.JoinAll("billing", members(2, m)...)
	g.AwaitStable(t, 2)
	m.ClientID = "third"
	k.Join("billing", m)
	g.AwaitStable(t, 3)
	require.Len(t, g.Moved(), 2)
	g.RequireSticky(t)
	require.Equal(t, fakekafka.NoError, list[0].Leave())
	g.AwaitStable(t, 2)
	require.Empty(t, g.Moved())
	g.RequireSticky(t)
}
