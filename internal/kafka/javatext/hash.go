package javatext

import (
	"unicode/utf16"
	"unicode/utf8"
)

// HashCode returns the result of Java's String.hashCode, which hashes the UTF-16 code units of s.
func HashCode(s string) int32 {
	var h int32
	for i := 0; ; i++ {
		if i == len(s) {
			return h
		}
		if s[i] >= utf8.RuneSelf {
			break
		}
		h = 31*h + int32(s[i])
	}
	h = 0
	for _, unit := range utf16.Encode([]rune(s)) {
		h = 31*h + int32(unit)
	}
	return h
}

// Bucket returns the index of a hash code in a Java hash table. buckets must be a power of two.
// Java iterates over maps and sets in bucket order, and that order is visible in some of Kafka's
// responses.
func Bucket(hash int32, buckets int) int {
	return int((hash ^ int32(uint32(hash)>>16)) & int32(buckets-1))
}

// MapBuckets returns the number of buckets in a HashMap after n keys were inserted one by one. The
// table doubles when an insertion makes it more than three quarters full.
func MapBuckets(n int) int {
	buckets := 16
	for n*4 > buckets*3 {
		buckets *= 2
	}
	return buckets
}

// SetBuckets returns the number of buckets in a HashSet that was constructed from n keys. That is
// the smallest power of two that is at least n/0.75 + 1, and at least 16.
func SetBuckets(n int) int {
	buckets := 16
	for buckets*3 <= n*4 {
		buckets *= 2
	}
	return buckets
}

// MapOrder returns keys in the iteration order of a HashMap into which they were inserted one by
// one. The keys must be distinct.
func MapOrder[K any](keys []K, hash func(K) int32) []K {
	return inBuckets(keys, hash, MapBuckets(len(keys)))
}

// SizedMapOrder is like MapOrder for a map that was created with an initial capacity.
func SizedMapOrder[K any](keys []K, hash func(K) int32, capacity int) []K {
	buckets := 1
	for buckets < capacity || len(keys)*4 > buckets*3 {
		buckets *= 2
	}
	return inBuckets(keys, hash, buckets)
}

// ConcurrentMapOrder is like MapOrder for a ConcurrentHashMap, which grows one key earlier.
func ConcurrentMapOrder[K any](keys []K, hash func(K) int32) []K {
	return inBuckets(keys, hash, SetBuckets(len(keys)))
}

// SetOrder is like MapOrder for a HashSet that was constructed from all keys at once. Such a set
// starts with some spare capacity.
func SetOrder[K any](keys []K, hash func(K) int32) []K {
	return inBuckets(keys, hash, SetBuckets(len(keys)))
}

// inBuckets sorts keys stably by bucket, in time linear in the keys and buckets. Speed matters
// because each target assignment of a group orders all its members this way.
func inBuckets[K any](keys []K, hash func(K) int32, buckets int) []K {
	bucket := make([]int32, len(keys))
	next := make([]int32, buckets+1) // each bucket's next index in out
	for i, key := range keys {
		bucket[i] = int32(Bucket(hash(key), buckets))
		next[bucket[i]+1]++
	}
	for b := range buckets {
		next[b+1] += next[b]
	}
	out := make([]K, len(keys))
	for i, key := range keys {
		at := &next[bucket[i]]
		out[*at] = key
		*at++
	}
	return out
}
