package ownership

import "math"

// flow solves a Problem with several pools as a minimum-cost flow, by successive shortest paths.
// It hands out one partition at a time to the reachable member that has the fewest, which gives a
// most even assignment. Among such paths it takes the one that keeps most partitions in place.
//
// The nodes are the members, followed by the pools.
type flow struct {
	members int
	edges   [][]*edge // by node
	left    []int     // partitions that a pool has yet to hand out, by node
	count   []int     // by member

	cost   []int // of the shortest path, by node
	via    []*edge
	queued []bool
}

// edge connects the nodes of a pool and of a subscriber. had and has count the pool's partitions
// that the subscriber owned before the comparison, and that the flow has given it so far.
type edge struct{ pool, member, had, has int }

const unreachable = math.MaxInt

func newFlow(pr Problem) *flow {
	n := pr.members + len(pr.pools)
	f := &flow{
		members: pr.members, edges: make([][]*edge, n), left: make([]int, n), count: make([]int, pr.members),
		cost: make([]int, n), via: make([]*edge, n), queued: make([]bool, n),
	}
	for i, pl := range pr.pools {
		node := pr.members + i
		f.left[node] = pl.size
		for at, m := range pl.subscribers {
			e := &edge{pool: node, member: m, had: pl.had[at]}
			f.edges[node], f.edges[m] = append(f.edges[node], e), append(f.edges[m], e)
		}
	}
	return f
}

// solve returns the number of partitions that leave the member that had them.
func (f *flow) solve() (moves int) {
	for f.augment() {
	}
	for _, edges := range f.edges[:f.members] {
		for _, e := range edges {
			moves += max(0, e.had-e.has)
		}
	}
	return moves
}

// augment hands out one partition, and reports whether there was one.
func (f *flow) augment() bool {
	f.findPaths()
	best := -1
	for m, cost := range f.cost[:f.members] {
		if cost != unreachable && (best < 0 || f.count[m] < f.count[best] || f.count[m] == f.count[best] && cost < f.cost[best]) {
			best = m
		}
	}
	if best < 0 {
		return false
	}
	f.count[best]++
	for m := best; ; {
		in := f.via[m]
		in.has++
		out := f.via[in.pool]
		if out == nil {
			f.left[in.pool]--
			return true
		}
		out.has--
		m = out.member
	}
}

// findPaths runs Bellman-Ford from the pools that have partitions left.
func (f *flow) findPaths() {
	var queue []int
	for node, left := range f.left {
		f.cost[node], f.via[node] = unreachable, nil
		if left > 0 {
			f.cost[node] = 0
			f.queued[node] = true
			queue = append(queue, node)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		node := queue[0]
		f.queued[node] = false
		for _, e := range f.edges[node] {
			to, cost, ok := e.follow(node)
			if !ok || f.cost[node]+cost >= f.cost[to] {
				continue
			}
			f.cost[to], f.via[to] = f.cost[node]+cost, e
			if !f.queued[to] {
				f.queued[to] = true
				queue = append(queue, to)
			}
		}
	}
}

// follow returns the node at the other end of the edge, and the cost of moving a partition there.
// Giving a member a partition that it had costs -1, and taking such a partition back costs 1. It
// reports false if the member has none of the pool's partitions to give back.
func (e *edge) follow(from int) (to, cost int, ok bool) {
	if from == e.pool {
		if e.has < e.had {
			cost = -1
		}
		return e.member, cost, true
	}
	if e.has <= e.had {
		cost = 1
	}
	return e.pool, cost, e.has > 0
}
