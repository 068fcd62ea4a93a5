package assignors

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// targetEntry holds one topic's partitions in a target.
type targetEntry struct {
	topic      int32
	partitions []int32
}

// appendIndices appends the partition indices of a target to dst, in topic order. It omits
// partitions that are not in the table. Each topic's partitions are sorted unless t.ordered is set.
func (t *topicTable) appendIndices(target Partitions, dst []int32) []int32 {
	entries := t.entries[:0]
	for id, ps := range target {
		if topic := t.find(&id); topic >= 0 {
			entries = append(entries, targetEntry{int32(topic), ps})
		}
	}
	slices.SortFunc(entries, func(a, b targetEntry) int { return cmp.Compare(a.topic, b.topic) })
	t.entries = entries
	for _, e := range entries {
		from, first, count := len(dst), t.first[e.topic], t.counts[e.topic]
		for _, p := range e.partitions {
			if p >= 0 && p < count {
				dst = append(dst, first+p)
			}
		}
		if !t.ordered && !slices.IsSorted(dst[from:]) {
			sorted.Sort(dst[from:])
		}
	}
	return dst
}

// targetsByMember converts the result of AssignOrdered to the result of Assign.
func targetsByMember(in ServerInput, shares [][]Share) map[string]Partitions {
	out := make(map[string]Partitions, len(in.Members))
	for i, list := range shares {
		m := &in.Members[i]
		if list == nil {
			out[m.ID] = m.Target
			continue
		}
		target := make(Partitions, len(list))
		for _, s := range list {
			target[s.Topic] = s.Partitions
		}
		out[m.ID] = target
	}
	return out
}

// shareArena allocates the share lists of one assignment in blocks, to reduce allocations.
type shareArena struct {
	free      []Share
	remaining int // an upper bound on the number of shares still needed
}

// alloc returns an empty, non-nil list with capacity for n shares.
func (s *shareArena) alloc(n int) []Share {
	if n == 0 {
		return []Share{}
	}
	if len(s.free) < n {
		s.free = make([]Share, max(n, min(s.remaining, 256)))
	}
	list := s.free[:0:n]
	s.free, s.remaining = s.free[n:], s.remaining-n
	return list
}

// targetBuilder converts partition indices to targets. The targets share the backing array in
// numbers while it has space.
type targetBuilder struct {
	table   *topicTable
	arena   shareArena
	numbers []int32
	scratch []int32  // scratch space for build
	keys    []uint64 // scratch space for sortByTopic
	indices []int32  // scratch space for sortByTopic
}

// build returns the target of a member that keeps some partitions and gains others. kept must be
// sorted by topic.
func (b *targetBuilder) build(kept, gains []int32) []Share {
	if len(gains) == 0 {
		return b.target(kept)
	}
	all := append(append(b.scratch[:0], kept...), gains...)
	b.scratch = all
	switch {
	case slices.IsSorted(all):
	case b.table.ordered:
		b.sortByTopic(all)
	default:
		sorted.Sort(all)
	}
	return b.target(all)
}

// sortByTopic sorts partition indices by topic, and keeps their order within each topic.
func (b *targetBuilder) sortByTopic(all []int32) {
	keys, end, topic := b.keys[:0], int32(-1), 0
	for i, p := range all {
		if p >= end || p < b.table.first[topic] {
			topic = b.table.topicOf(p)
			end = b.table.first[topic+1]
		}
		keys = append(keys, uint64(topic)<<32|uint64(i))
	}
	b.keys = keys
	if slices.IsSorted(keys) {
		return
	}
	sorted.Sort(keys)
	b.indices = append(b.indices[:0], all...)
	for i, key := range keys {
		all[i] = b.indices[uint32(key)]
	}
}

// target converts partition indices, which must be sorted by topic, to shares.
func (b *targetBuilder) target(all []int32) []Share {
	if len(b.numbers) < len(all) {
		b.numbers = make([]int32, len(all))
	}
	numbers := b.numbers[:len(all):len(all)]
	b.numbers = b.numbers[len(all):]
	topics, end, first := 0, int32(0), int32(0)
	for _, p := range all {
		if p >= end || p < first {
			topic := b.table.topicOf(p)
			topics, first, end = topics+1, b.table.first[topic], b.table.first[topic+1]
		}
	}
	target := b.arena.alloc(topics)
	for i := 0; i < len(all); {
		topic := b.table.topicOf(all[i])
		first, end := b.table.first[topic], b.table.first[topic+1]
		j := i
		for j < len(all) && all[j] < end {
			numbers[j] = all[j] - first
			j++
		}
		target = append(target, Share{b.table.ids[topic], numbers[i:j:j]})
		i = j
	}
	return target
}

// topicOf returns the topic index of a partition index. It caches the last result, because
// consecutive calls are usually for the same topic.
func (t *topicTable) topicOf(index int32) int {
	if p := t.lastTopic; p < len(t.ids) && t.first[p] <= index && index < t.first[p+1] {
		return p
	}
	lo, hi := 0, len(t.ids)
	for lo < hi {
		if mid := int(uint(lo+hi) >> 1); t.first[mid+1] <= index {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	t.lastTopic = lo
	return lo
}
