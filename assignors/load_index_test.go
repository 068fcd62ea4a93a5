package assignors

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// For topics with many subscribers, loadIndex searches bitsets. The result must equal that of a
// linear scan.
func TestLoadIndexMatchesLinearScan(t *testing.T) {
	t.Parallel()
	g := mixedClientGroup(300, 8, 10)
	g.Members[7].Topics = []string{"topic-000"}
	r, err := newRound("sticky", &g, false)
	require.NoError(t, err)
	rng := rand.New(rand.NewPCG(1, 2))
	count := make([]int32, len(g.Members))
	for m := range count {
		count[m] = int32(rng.IntN(4))
	}
	count[3] = 500 // far above the others
	l := newLoadIndex(r, count)
	among := newBitset(len(count))
	for range 2000 {
		m := int32(rng.IntN(len(count)))
		if delta := int32(1 - 2*rng.IntN(2)); l.count[m]+delta >= 0 {
			l.add(m, delta)
		}
		clear(among)
		for range rng.IntN(40) {
			among.set(rng.IntN(len(count)))
		}
		for topic := range r.topics {
			if l.subscribers[topic] == nil {
				t.Fatalf("%s has too few subscribers for this test", r.topics[topic])
			}
			for _, set := range []bitset{nil, among} {
				if got, want := l.leastLoaded(int32(topic), set), l.scan(int32(topic), set); got != want {
					t.Fatalf("%s among %v: got %d with %v, want %d", r.topics[topic], set, got, l.count, want)
				}
			}
		}
		minLoad := l.count[0]
		for _, n := range l.count {
			minLoad = min(minLoad, n)
		}
		if l.minLoad != minLoad {
			t.Fatalf("minLoad is %d, want %d", l.minLoad, minLoad)
		}
	}
}

// These groups are large enough for the general sticky algorithm to use bitsets. No member may end
// with two partitions more than a member that could take one of them.
func TestLargeMixedGroups(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"sticky", "cooperative-sticky", "uniform"} {
		g := mixedClientGroup(201, 12, 40)
		last := g.Members[200]
		g.Members = g.Members[:200]
		p, err := Predict(mustNamed(name), g)
		require.NoError(t, err)
		for _, change := range []func(Group) Group{
			func(g Group) Group { return g.Join(last.ID, last.Topics...) },
			func(g Group) Group { return g.Leave(g.Members[0].ID, g.Members[50].ID, g.Members[51].ID) },
		} {
			g = change(p.After())
			if p, err = Predict(mustNamed(name), g); err != nil {
				t.Fatal(err)
			}
			assert.NoError(t, checkValid(g, p.Final(), false), "%s", name)
			assert.NoError(t, checkBalanced(g, p.Final()), "%s", name)
		}
	}
}
