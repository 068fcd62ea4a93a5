package assignors

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// NewRoundRobin returns the client-side roundrobin assignor. It assigns the sorted partitions to
// their subscribers in turn, static members first. It ignores previous assignments.
func NewRoundRobin() Assignor { return roundRobin{} }

type roundRobin struct{}

func (roundRobin) Name() string { return "roundrobin" }

func (a roundRobin) Assign(g Group) (map[string][]TopicPartition, error) { return assign(a, &g) }

func (roundRobin) compute(r *round) error {
	ring := r.staticFirst()
	cursor := 0
	if r.sharedSubscription {
		for p := range r.owner {
			r.setOwner(int32(p), ring[cursor], reasonRoundRobin)
			if cursor++; cursor == len(ring) {
				cursor = 0
			}
		}
		return nil
	}
	position := make([]int32, len(ring)) // by member: its position in ring
	for s, m := range ring {
		position[m] = int32(s)
	}
	var positions []int32
	for t := range r.topics {
		// Only the topic's subscribers can take its partitions. Find the first one at or after the
		// cursor, then cycle through them.
		positions = positions[:0]
		for _, m := range r.subscribers[t] {
			positions = append(positions, position[m])
		}
		if !slices.IsSorted(positions) {
			sorted.Sort(positions)
		}
		next, _ := slices.BinarySearch(positions, int32(cursor))
		for p := r.first[t]; p < r.first[t+1]; p++ {
			if next == len(positions) {
				next = 0
			}
			r.setOwner(p, ring[positions[next]], reasonRoundRobin)
			cursor = int(positions[next]) + 1
			next++
		}
		if cursor == len(ring) {
			cursor = 0
		}
	}
	return nil
}
