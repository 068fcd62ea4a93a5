package javaorder

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// TableOrder returns the keys of votes in the iteration order of a Table.
func TableOrder(votes map[string]int) []string {
	names := sorted.Keys(votes)
	sorted.Stable(names, func(a, b string) int {
		return cmp.Compare(Spread(javatext.HashCode(a)), Spread(javatext.HashCode(b)))
	})
	return names
}

// VoteOrder returns the order in which Kafka counts assignor votes after one member changes its
// vote. Kafka copies the counts into a HashMap, removes the old vote and adds the new one. A nil
// vote means no preference.
func VoteOrder(before map[string]int, from, to *string) []string {
	names := TableOrder(before)
	buckets := bucketsOfCopy(len(names))
	if from != nil && before[*from] == 1 {
		names = slices.DeleteFunc(names, func(n string) bool { return n == *from })
	}
	if to != nil && !slices.Contains(names, *to) {
		if len(names)*4 > buckets*3 {
			buckets *= 2
		}
		names = slices.Insert(names, 0, *to)
	}
	sortByBucket(names, buckets, func(name string) string { return name })
	return names
}

// bucketsOfCopy returns the capacity of a Java hash map copied from one with n entries.
func bucketsOfCopy(n int) int {
	if n == 0 {
		return 16
	}
	capacity := 1
	for capacity < n*4/3+1 {
		capacity *= 2
	}
	return capacity
}
