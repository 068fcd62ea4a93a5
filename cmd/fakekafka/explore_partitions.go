package main

import (
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
)

// maxInputPartitions limits the partitions that explore chooses for an input topic. Each one adds
// steps to the search.
const maxInputPartitions = 8

// spreadInput chooses the partitions of the input topics for which neither a flag nor a file does.
// They all get the same number, so that a worker can join them. The partitioner places the records,
// so the number is one at which it spreads their keys. spreadInput returns no topics if it keeps the
// default. If ordered is set, records without a key stay in one partition.
func (f *loadFlags) spreadInput(k *fakekafka.Cluster, ordered bool) (topics []string, partitions int) {
	var given []int
	for _, name := range slices.Sorted(maps.Keys(f.topics)) {
		switch t, existing := f.topics[name], k.Topic(name).Partitions(); {
		case name == schemas.Topic:
		case existing > 0:
			given = append(given, existing)
		case t.placed:
			given = append(given, t.partitions)
		default:
			topics = append(topics, name)
		}
	}
	var usages []usage
	for _, name := range topics {
		u := f.usageOf(name, schemas.Encoder{Registry: core.Of(k).Registry()}.Pinned())
		if ordered && u.keyless > 1 {
			return nil, 0
		}
		usages = append(usages, u)
	}
	if partitions = bestCount(usages); len(given) > 0 {
		if partitions = given[0]; slices.Min(given) != slices.Max(given) {
			return nil, 0
		}
	}
	if partitions == 1 {
		return nil, 0
	}
	return topics, partitions
}

// usage describes where the records of a topic would go.
type usage struct {
	keyless int // these records take turns, starting at partition 0
	// keyed[n][p] is set if partition p of n gets a record with a key.
	keyed [maxInputPartitions + 1][maxInputPartitions]bool
}

func (f *loadFlags) usageOf(topic string, e schemas.Encoder) (u usage) {
	records := f.topics[topic].records.Cursor()
	for r, err := records.Next(); err == nil; r, err = records.Next() {
		if !r.KeyForm.Binary {
			r.Key, _ = e.Encode(topic, schemas.Key, r.KeyForm.Schema, r.Key, r.Headers) // the load reports an error
		}
		if _, keyed := f.partitioner.Partition(r.Key, 1); !keyed {
			u.keyless++
			continue
		}
		for n := 2; n <= maxInputPartitions; n++ {
			p, _ := f.partitioner.Partition(r.Key, int32(n))
			u.keyed[n][p] = true
		}
	}
	return u
}

// filled returns how many of n partitions get records.
func (u *usage) filled(n int) (count int) {
	for p, keyed := range u.keyed[n][:n] {
		if keyed || p < u.keyless {
			count++
		}
	}
	return count
}

// bestCount returns the number of partitions that gives the most topics records in several. Among
// equals, it takes the smallest that leaves the fewest partitions empty. It is 1 if no number helps.
func bestCount(usages []usage) int {
	best, mostSpread, fewestEmpty := 1, 0, 0
	for n := 2; n <= maxInputPartitions; n++ {
		spread, empty := 0, 0
		for _, u := range usages {
			if filled := u.filled(n); filled > 1 {
				spread, empty = spread+1, empty+n-filled
			}
		}
		if spread > mostSpread || spread == mostSpread && empty < fewestEmpty {
			best, mostSpread, fewestEmpty = n, spread, empty
		}
	}
	return best
}
