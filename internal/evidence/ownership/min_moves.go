package ownership

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Problem is a copy of a comparison, from which MinMoves computes how many moves it needed.
type Problem struct {
	members int
	pools   []*pool
	forced  int // partitions whose owner stayed but no longer subscribes to them

	// These fields are set if members, subscriptions or partitions changed between runs.
	first              []int // how many partitions each member of the first run owned before it
	runs               []run
	oldTotal, newTotal int // the number of partitions before the comparison, and now
	resubscribed       bool
}

// pool is a set of partitions that have the same subscribers.
type pool struct {
	size        int
	subscribers []int // member numbers, ascending
	had         []int // how many of the partitions each subscriber owned before the comparison
}

// Problem returns the latest comparison. subscribes reports whether a member subscribes to a topic.
func (g *Group) Problem(subscribes func(memberID, topic string) bool) Problem {
	ids := sorted.Keys(g.members)
	pr := Problem{members: len(ids)}
	number := make(map[*member]int, len(ids))
	for i, id := range ids {
		number[g.members[id]] = i
	}
	pools, had := map[string]*pool{}, map[*member]int{}
	grew := false // between two assignor runs
	for _, name := range sorted.Keys(g.topics) {
		var subscribers []int
		key := make([]byte, len(ids))
		for i, id := range ids {
			if subscribes(id, name) {
				subscribers, key[i] = append(subscribers, i), 1
			}
		}
		pl := pools[string(key)]
		if pl == nil {
			pl = &pool{subscribers: subscribers, had: make([]int, len(subscribers))}
			pools[string(key)] = pl
		}
		for _, p := range g.topics[name].partitions {
			if p.before == nil && p.owner() == nil || !g.exists(p) {
				continue
			}
			if pl.size++; pl.size == 1 && len(subscribers) > 0 {
				pr.pools = append(pr.pools, pl)
			}
			if pr.newTotal++; p.before == nil {
				grew = grew || !g.comparison.planned[p.key()]
				continue
			}
			pr.oldTotal++
			had[p.before]++
			if p.before.gone {
				continue
			}
			if at, ok := slices.BinarySearch(subscribers, number[p.before]); ok {
				pl.had[at]++
			} else {
				pr.forced++
			}
		}
	}
	if c := &g.comparison; len(c.runs) > 1 || c.repeated && grew {
		pr.runs, pr.resubscribed = slices.Clone(c.runs), c.resubscribed
		for _, m := range c.first {
			pr.first = append(pr.first, had[m])
		}
	}
	return pr
}

// MinMoves returns the fewest moves that lead to a most even assignment under the members'
// subscriptions. If members, subscriptions or partitions changed again before the group settled, it
// also counts the moves that the intermediate assignments needed.
func (pr Problem) MinMoves() int {
	direct := pr.forced + pr.direct()
	if pr.runs == nil {
		return direct
	}
	stepwise := max(pr.stepwise(pr.oldTotal), pr.stepwise(pr.newTotal))
	if pr.uniform() && !pr.resubscribed {
		return max(direct, stepwise)
	}
	return direct + stepwise // the subscriptions in between are not kept, so this is an estimate
}

// uniform reports whether every member can take every partition.
func (pr Problem) uniform() bool {
	return len(pr.pools) == 0 || len(pr.pools) == 1 && len(pr.pools[0].subscribers) == pr.members
}

// direct returns the fewest moves from the old owners to a most even assignment, in a single run.
func (pr Problem) direct() int {
	if len(pr.pools) == 1 {
		pl := pr.pools[0]
		return excess(descending(pl.had), evenShares(pl.size, len(pl.had)))
	}
	return newFlow(pr).solve()
}

// stepwise adds up the moves of each run, as if all members had the same subscription.
func (pr Problem) stepwise(partitions int) (moves int) {
	counts := descending(pr.first)
	for i, r := range pr.runs {
		if i > 0 { // assume the worst case: the members that stayed had the most partitions
			counts = counts[:min(r.stayed, len(counts))]
		}
		shares := evenShares(partitions, r.members)
		moves += excess(counts, shares)
		counts = shares
	}
	return moves
}

func descending(counts []int) []int {
	return sorted.CopyFunc(counts, func(a, b int) int { return b - a })
}

// excess returns how many partitions members must give up to get from counts to shares.
func excess(counts, shares []int) (n int) {
	for i, count := range counts {
		n += max(0, count-shares[i])
	}
	return n
}

// evenShares spreads partitions over members, larger shares first.
func evenShares(partitions, members int) []int {
	shares := make([]int, members)
	for i := range shares {
		shares[i] = partitions / members
		if i < partitions%members {
			shares[i]++
		}
	}
	return shares
}
