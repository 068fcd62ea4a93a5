package javaorder

import (
	"slices"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// hashSet orders numbers like Java's HashSet: by bucket, then by insertion. Kafka keeps targets in
// such sets, and the uniform assignor revokes the partitions that come last.
type hashSet struct {
	capacity int
	numbers  []int32 // in insertion order; growing the set reorders them by bucket
}

// hashSetOf returns the equivalent of Java's new HashSet<>(list).
func hashSetOf(list []int32) hashSet {
	return hashSet{javatext.SetBuckets(len(list)), slices.Clone(list)}
}

// add inserts a number that is not in the set. The capacity doubles when the set is more than three
// quarters full.
func (s *hashSet) add(n int32) {
	s.numbers = append(s.numbers, n)
	if len(s.numbers)*4 > s.capacity*3 {
		s.numbers = s.inOrder()
		s.capacity *= 2
	}
}

// inOrder returns the numbers in iteration order.
func (s *hashSet) inOrder() []int32 {
	out := slices.Clone(s.numbers)
	sorted.Stable(out, func(a, b int32) int { return s.bucket(a) - s.bucket(b) })
	return out
}

// bucket returns the bucket of a hash code.
func (s *hashSet) bucket(hash int32) int { return javatext.Bucket(hash, s.capacity) }

// IterationOrder returns each partition list of a target record in HashSet order. It returns nil if
// all of the lists would be ascending.
func IterationOrder(lists assignors.Partitions) assignors.Partitions {
	differs := false
	out := make(assignors.Partitions, len(lists))
	for id, list := range lists {
		if n := len(list); n > 0 && slices.IsSorted(list) && list[0] >= 0 {
			if s := hashSetOf(nil); int(list[n-1]) < s.capacity {
				out[id] = list
				continue
			}
		}
		s := hashSetOf(list)
		out[id] = s.inOrder()
		differs = differs || !slices.IsSorted(out[id])
	}
	if !differs {
		return nil
	}
	return out
}

// ResponseOrder returns the numbers of ascending in the iteration order of a HashSet. order gives
// the order of insertion, and numbers missing from it are inserted last.
func ResponseOrder(ascending, order []int32) []int32 {
	if n := len(ascending); n == 0 || int(ascending[n-1]) < hashSetOf(nil).capacity {
		return ascending
	}
	list := make([]int32, 0, len(ascending))
	listed := make(map[int32]struct{}, len(order))
	for _, n := range order {
		if _, ok := slices.BinarySearch(ascending, n); ok {
			list = append(list, n)
			listed[n] = struct{}{}
		}
	}
	for _, n := range ascending {
		if _, ok := listed[n]; !ok {
			list = append(list, n)
		}
	}
	s := hashSetOf(list)
	return s.inOrder()
}

// RecordOrder returns a new target as Kafka writes it: in the order of sets that were copied from
// the old target and then updated.
func RecordOrder(old assignors.Partitions, target []assignors.Share) []assignors.Share {
	out := make([]assignors.Share, len(target))
	for i, share := range target {
		s := hashSetOf(old[share.Topic])
		s.numbers = s.numbers[:0]
		for _, n := range share.Partitions {
			s.add(n)
		}
		out[i] = assignors.Share{Topic: share.Topic, Partitions: s.inOrder()}
	}
	return out
}

// MapOrder returns entries in the order of a HashMap that once held maxLen entries.
func MapOrder[T any](entries []T, maxLen int, key func(T) string) []T {
	out := slices.Clone(entries)
	sortByBucket(out, javatext.MapBuckets(maxLen), key)
	return out
}

func sortByBucket[T any](entries []T, buckets int, key func(T) string) {
	bucket := func(e T) int { return javatext.Bucket(javatext.HashCode(key(e)), buckets) }
	sorted.Stable(entries, func(a, b T) int { return bucket(a) - bucket(b) })
}
