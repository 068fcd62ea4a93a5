package assignors

import (
	"cmp"
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// maxBalancePasses limits the passes over all topics. Balancing one topic can unbalance another
// that shares subscribers with it.
const maxBalancePasses = 16

// mixedGroup is the uniform assignor's state for a group with different subscriptions. A member
// index is the member's position in ID order, or in input order for AssignOrdered.
type mixedGroup struct {
	table       *topicTable
	subscribers [][]int32 // by topic: sorted members
	owner       []int32   // by partition: the assigned member, or -1
	count       []int32   // by member: its load, which is its number of partitions
	keys        []uint64  // scratch space for sortedByLoad
	scratch     []int32   // reused for the result of sortedByLoad
	owned       [][]int32 // reused for the result of partitionsByOwner
}

func (uniform) mixed(in ServerInput, table *topicTable, order []int32) ([][]Share, error) {
	g := &mixedGroup{table: table, subscribers: make([][]int32, len(table.ids)), owner: make([]int32, table.total()), count: make([]int32, len(order))}
	for i := range g.owner {
		g.owner[i] = -1
	}
	subscriptions := table.subscriptions(in, order)
	for k, topics := range subscriptions {
		for _, t := range topics {
			g.subscribers[t] = append(g.subscribers[t], int32(k))
		}
	}
	if !g.retain(in, order, subscriptions) {
		return nil, uniform{}.invalidTargetError(in, table, order)
	}
	topics := g.topicOrder()
	for _, t := range topics {
		g.distribute(t)
	}
	g.balance(topics)
	return g.targets(in, order), nil
}

// retain lets each member keep all of its partitions in topics that it still subscribes to. If two
// members have the same partition, the first keeps it; Kafka would leave it with both. ok is false
// if a partition does not exist, which is an error in Kafka too.
func (g *mixedGroup) retain(in ServerInput, order []int32, subscriptions [][]int32) (ok bool) {
	subscribed := make([]int32, len(g.table.ids)) // by topic: 1 + the last subscriber visited
	for k, i := range order {
		for _, t := range subscriptions[k] {
			subscribed[t] = int32(k) + 1
		}
		m := &in.Members[i]
		for id, ps := range m.Target {
			t := g.table.find(&id)
			if t < 0 {
				continue
			}
			if subscribed[t] != int32(k)+1 {
				continue
			}
			for _, p := range ps {
				if uint32(p) >= uint32(g.table.counts[t]) {
					return false
				}
				if at := &g.owner[g.table.first[t]+p]; *at < 0 {
					*at = int32(k)
					g.count[k]++
				}
			}
		}
	}
	return true
}

// topicOrder returns the subscribed topics, those with the most partitions per subscriber first.
// Ties go to the topic with fewer subscribers, then to the lower ID.
func (g *mixedGroup) topicOrder() []int32 {
	topics := make([]int32, 0, len(g.table.ids))
	for t := range g.table.ids {
		if len(g.subscribers[t]) > 0 {
			topics = append(topics, int32(t))
		}
	}
	weight := func(t int32) float64 { return float64(g.table.counts[t]) / float64(len(g.subscribers[t])) }
	slices.SortFunc(topics, func(x, y int32) int {
		if c := cmp.Compare(weight(y), weight(x)); c != 0 {
			return c
		}
		if c := cmp.Compare(len(g.subscribers[x]), len(g.subscribers[y])); c != 0 {
			return c
		}
		return cmp.Compare(x, y)
	})
	return topics
}

// sortedByLoad returns a topic's subscribers sorted by load, then by index. The result is valid
// until the next call.
func (g *mixedGroup) sortedByLoad(t int32) []int32 {
	g.keys = g.keys[:0]
	for _, m := range g.subscribers[t] {
		g.keys = append(g.keys, uint64(g.count[m])<<32|uint64(m))
	}
	sorted.Sort(g.keys)
	g.scratch = g.scratch[:0]
	for _, key := range g.keys {
		g.scratch = append(g.scratch, int32(uint32(key)))
	}
	return g.scratch
}

// minLoadPicker repeatedly picks the least loaded member, assuming that each picked member gains a
// partition. It picks every member at the lowest load once. It then moves to the next level, where
// the members that started with that load join in.
type minLoadPicker struct {
	sorted []int32
	count  []int32
	level  int32
	end    int
	next   int
}

func newMinLoadPicker(sorted, count []int32) minLoadPicker {
	return minLoadPicker{sorted: sorted, count: count, level: count[sorted[0]] - 1}
}

func (d *minLoadPicker) pick() int32 {
	if d.next >= d.end {
		d.level++
		for d.end < len(d.sorted) && d.count[d.sorted[d.end]] == d.level {
			d.end++
		}
		d.next = 0
	}
	m := d.sorted[d.next]
	d.next++
	return m
}

// distribute gives a topic's unassigned partitions to its least loaded subscribers.
func (g *mixedGroup) distribute(t int32) {
	var d *minLoadPicker
	for i := g.table.first[t]; i < g.table.first[t+1]; i++ {
		if g.owner[i] >= 0 {
			continue
		}
		if d == nil {
			n := newMinLoadPicker(g.sortedByLoad(t), g.count)
			d = &n
		}
		m := d.pick()
		g.owner[i] = m
		g.count[m]++
	}
}

// balance balances the topics in turn until a full pass moves nothing, or for maxBalancePasses.
func (g *mixedGroup) balance(topics []int32) {
	shared := slices.DeleteFunc(slices.Clone(topics), func(t int32) bool { return len(g.subscribers[t]) < 2 })
	last := -1
	for range maxBalancePasses {
		for i, t := range shared {
			if i == last {
				return
			}
			if g.balanceTopic(t) || last < 0 {
				last = i
			}
		}
	}
}

// maxLoadPicker is the counterpart of minLoadPicker. It repeatedly picks the most loaded member,
// assuming that each picked member loses a partition.
type maxLoadPicker struct {
	sorted     []int32
	count      []int32
	level      int32
	start, end int
	next       int
}

// pick returns the next most loaded member, or -1 if there is none.
func (d *maxLoadPicker) pick() int32 {
	if d.next < d.start {
		if d.end <= d.start && d.start > 0 {
			d.level = d.count[d.sorted[d.start-1]]
		} else {
			d.level--
		}
		for d.start > 0 && d.count[d.sorted[d.start-1]] == d.level {
			d.start--
		}
		d.next = d.end - 1
	}
	if d.next < 0 {
		return -1
	}
	m := d.sorted[d.next]
	d.next--
	return m
}

// exclude removes the last picked member, which has no partition of this topic left to give up.
func (d *maxLoadPicker) exclude() {
	d.sorted[d.next+1], d.sorted[d.end-1] = d.sorted[d.end-1], d.sorted[d.next+1]
	d.end--
}

// balanceTopic moves partitions of one topic from its most loaded to its least loaded subscribers
// while their loads differ by more than one. It reports whether it moved any.
func (g *mixedGroup) balanceTopic(t int32) (moved bool) {
	minLoad, maxLoad := int32(math.MaxInt32), int32(0)
	for _, m := range g.subscribers[t] {
		minLoad, maxLoad = min(minLoad, g.count[m]), max(maxLoad, g.count[m])
	}
	if maxLoad-minLoad <= 1 {
		return false
	}
	sorted := g.sortedByLoad(t)
	low := newMinLoadPicker(sorted, g.count)
	high := maxLoadPicker{sorted: sorted, count: g.count, level: maxLoad + 1, start: len(sorted), end: len(sorted), next: len(sorted) - 1}
	owned := g.partitionsByOwner(t)
	for high.level-low.level > 1 {
		from := high.pick()
		for from >= 0 && len(owned[from]) == 0 {
			high.exclude()
			from = high.pick()
		}
		if from < 0 {
			return moved
		}
		p := owned[from][len(owned[from])-1]
		owned[from] = owned[from][:len(owned[from])-1]
		to := low.pick()
		if high.level-low.level <= 1 {
			return moved
		}
		g.owner[p] = to
		g.count[from]--
		g.count[to]++
		moved = true
	}
	return moved
}

// partitionsByOwner returns the sorted partitions of topic t by member. Only the entries of the
// topic's subscribers are valid, and only until the next call.
func (g *mixedGroup) partitionsByOwner(t int32) [][]int32 {
	first, end := g.table.first[t], g.table.first[t+1]
	if g.owned == nil {
		g.owned = make([][]int32, len(g.count))
	}
	for _, m := range g.subscribers[t] {
		g.owned[m] = g.owned[m][:0]
	}
	for p := first; p < end; p++ {
		m := g.owner[p]
		g.owned[m] = append(g.owned[m], p)
	}
	return g.owned
}

// targets returns each member's new target, or nil for a member whose target is unchanged.
func (g *mixedGroup) targets(in ServerInput, order []int32) [][]Share {
	lists := listsByOwner(g.owner, len(order))
	out := make([][]Share, len(order))
	b := targetBuilder{table: g.table, arena: shareArena{remaining: len(g.owner)}}
	for k, i := range order {
		m := &in.Members[i]
		if m.Target != nil && g.table.equals(m.Target, lists[k]) {
			continue
		}
		out[i] = b.target(lists[k])
	}
	return out
}

// listsByOwner returns the sorted partition indices of each of n members. It skips partitions whose
// owner is -1.
func listsByOwner(owner []int32, n int) [][]int32 {
	ends := make([]int32, n+1)
	for _, m := range owner {
		ends[m+1]++
	}
	ends[0] = 0
	for m := range n {
		ends[m+1] += ends[m]
	}
	all := make([]int32, ends[n])
	next := slices.Clone(ends[:n])
	for i, m := range owner {
		if m >= 0 {
			all[next[m]] = int32(i)
			next[m]++
		}
	}
	lists := make([][]int32, n)
	for m := range lists {
		lists[m] = all[ends[m]:ends[m+1]:ends[m+1]]
	}
	return lists
}

// equals reports whether a target holds exactly these partition indices.
func (t *topicTable) equals(target Partitions, all []int32) bool {
	topics := 0
	for i := 0; i < len(all); topics++ {
		topic := t.topicOf(all[i])
		first, end := t.first[topic], t.first[topic+1]
		for _, p := range target[t.ids[topic]] {
			if i == len(all) || all[i] >= end || p != all[i]-first {
				return false
			}
			i++
		}
		if i < len(all) && all[i] < end {
			return false
		}
	}
	return topics == len(target)
}
