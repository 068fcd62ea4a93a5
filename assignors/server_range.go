package assignors

import (
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// NewServerRange returns the server-side range assignor. It splits each topic into consecutive
// ranges, static members first. With P partitions and n subscribers, the first P mod n subscribers
// get an extra partition. It ignores racks and previous assignments.
func NewServerRange() ServerAssignor { return serverRange{} }

type serverRange struct{}

func (serverRange) Name() string { return "range" }

func (a serverRange) Assign(in ServerInput) (map[string]Partitions, error) {
	shares, err := a.AssignOrdered(in)
	if err != nil {
		return nil, err
	}
	return targetsByMember(in, shares), nil
}

// AssignOrdered lets the coordinator receive shares instead of maps. The assignment does not depend
// on input order. Previous targets are only used to detect that a target is unchanged.
func (a serverRange) AssignOrdered(in ServerInput) ([][]Share, error) {
	if len(in.Members) == 0 {
		return nil, nil
	}
	byID, err := membersByID(a.Name(), in.Members)
	if err != nil {
		return nil, err
	}
	in.Homogeneous = in.Homogeneous && homogeneous(in.Members)
	table, err := newTopicTable(a.Name(), in)
	if err != nil {
		return nil, err
	}
	order := staticFirst(byID, func(i int32) (string, bool) {
		if id := in.Members[i].InstanceID; id != nil {
			return *id, true
		}
		return "", false
	})
	if in.Homogeneous {
		return a.homogeneous(in, table, order), nil
	}
	return a.mixed(in, table, order), nil
}

// rangeBounds returns the range [from, to) that subscriber k of n gets from a topic with p
// partitions.
func rangeBounds(p, n, k int32) (from, to int32) {
	base, extras := p/n, p%n
	from = base*k + min(k, extras)
	to = from + base
	if k < extras {
		to++
	}
	return from, to
}

// homogeneous assigns a group with equal subscriptions. The subscriber at position k gets a range
// of each topic that has more than k partitions. Topics with equal partition counts get equal
// ranges.
func (serverRange) homogeneous(in ServerInput, table *topicTable, order []int32) [][]Share {
	n, maxCount, total := int32(len(order)), int32(0), 0
	// list holds the current member's shares, and counts the partition count of each share's topic.
	list, counts := make([]Share, len(table.ids)), slices.Clone(table.counts)
	for t, id := range table.ids {
		list[t].Topic = id
		maxCount = max(maxCount, counts[t])
		total += int(min(counts[t], n))
	}
	numbers, out, arena := upTo(maxCount), make([][]Share, len(order)), shareArena{remaining: total}
	minCount := int32(0)
	for k, i := range order {
		if minCount <= int32(k) {
			list, counts, minCount = dropSmallTopics(list, counts, int32(k))
		}
		for t := range list {
			if t > 0 && counts[t] == counts[t-1] {
				list[t].Partitions = list[t-1].Partitions
				continue
			}
			from, to := rangeBounds(counts[t], n, int32(k))
			list[t].Partitions = numbers[from:to:to]
		}
		if !in.Members[i].Target.equalsShares(list) {
			out[i] = append(arena.alloc(len(list)), list...)
		}
	}
	return out
}

// dropSmallTopics removes the topics that have at most k partitions. It also returns the lowest
// remaining partition count.
func dropSmallTopics(list []Share, counts []int32, k int32) (rest []Share, restCounts []int32, minCount int32) {
	rest, restCounts, minCount = list[:0], counts[:0], math.MaxInt32
	for t, c := range counts {
		if c > k {
			rest, restCounts, minCount = append(rest, list[t]), append(restCounts, c), min(minCount, c)
		}
	}
	return rest, restCounts, minCount
}

// equalsShares reports whether p is not nil and holds exactly these shares.
func (p Partitions) equalsShares(shares []Share) bool {
	if p == nil || len(p) != len(shares) {
		return false
	}
	for i := range shares {
		if !slices.Equal(p[shares[i].Topic], shares[i].Partitions) {
			return false
		}
	}
	return true
}

// mixed assigns a group with different subscriptions.
func (serverRange) mixed(in ServerInput, table *topicTable, order []int32) [][]Share {
	maxCount := int32(0)
	for _, c := range table.counts {
		maxCount = max(maxCount, c)
	}
	numbers := upTo(maxCount)
	subscriptions := table.subscriptions(in, order)
	// A cursor holds the start of the next subscriber's range of a topic, the minimum length of a
	// range, and the number of extra partitions that remain.
	type cursor struct{ next, base, extras int32 }
	cursors, total := make([]cursor, len(table.ids)), 0
	for _, topics := range subscriptions {
		total += len(topics)
		for _, t := range topics {
			cursors[t].next++ // counts subscribers until the next loop resets it
		}
	}
	for t := range cursors {
		if n := cursors[t].next; n > 0 {
			cursors[t] = cursor{base: table.counts[t] / n, extras: table.counts[t] % n}
		}
	}
	out, arena := make([][]Share, len(order)), shareArena{remaining: total}
	var list []Share
	for k, i := range order {
		list = list[:0]
		for _, t := range subscriptions[k] {
			c := &cursors[t]
			from := c.next
			c.next += c.base
			if c.extras > 0 {
				c.next++
				c.extras--
			}
			if from < c.next {
				list = append(list, Share{table.ids[t], numbers[from:c.next:c.next]})
			}
		}
		if !in.Members[i].Target.equalsShares(list) {
			out[i] = append(arena.alloc(len(list)), list...)
		}
	}
	return out
}

// subscriptions returns each member's topic indices, sorted and without duplicates. Members are in
// the given order.
func (t *topicTable) subscriptions(in ServerInput, order []int32) [][]int32 {
	total := 0
	for i := range in.Members {
		total += len(in.Members[i].Topics)
	}
	all, lists := make([]int32, 0, total), make([][]int32, len(order))
	for k, i := range order {
		from := len(all)
		ids := in.Members[i].Topics
		for j := range ids {
			if p := t.find(&ids[j]); p >= 0 {
				all = append(all, int32(p))
			}
		}
		list := all[from:]
		if !slices.IsSorted(list) {
			sorted.Sort(list)
		}
		list = slices.Compact(list)
		all = all[:from+len(list)]
		lists[k] = list[:len(list):len(list)]
	}
	return lists
}

// homogeneous reports whether all members subscribe to the same topics. The assignors use it to
// verify ServerInput.Homogeneous, so that a wrong flag cannot give a member an unsubscribed topic.
func homogeneous(ms []ServerMember) bool {
	for i := 1; i < len(ms); i++ {
		if !equalTopics(ms[i-1].Topics, ms[i].Topics) {
			return false
		}
	}
	return true
}
