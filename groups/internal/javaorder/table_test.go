package javaorder

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The expected orders are those in which a Kafka broker wrote the offset tombstones of a group with
// one topic.
func TestTableOrderMatchesKafka(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		n                     int32
		ascending, descending []int32 // the result for each order of commits
	}{
		{2, []int32{0, 1}, []int32{0, 1}},
		{3, []int32{2, 0, 1}, []int32{0, 2, 1}},
		{4, []int32{2, 0, 1, 3}, []int32{0, 2, 1, 3}},
		{5, []int32{2, 0, 4, 1, 3}, []int32{0, 2, 4, 1, 3}},
		{6, []int32{5, 0, 2, 4, 1, 3}, []int32{0, 5, 2, 4, 1, 3}},
		{10, []int32{5, 0, 2, 7, 4, 9, 1, 6, 3, 8}, []int32{0, 5, 2, 7, 4, 1, 9, 6, 3, 8}},
		{12, []int32{0, 5, 10, 2, 7, 4, 9, 1, 6, 11, 3, 8}, []int32{0, 5, 10, 2, 7, 4, 9, 1, 6, 11, 3, 8}},
		{16, []int32{13, 0, 5, 10, 2, 15, 7, 12, 4, 9, 1, 14, 6, 11, 3, 8}, []int32{0, 13, 5, 10, 2, 15, 7, 12, 4, 9, 1, 14, 6, 11, 3, 8}},
		{
			24,
			[]int32{0, 13, 5, 18, 10, 23, 2, 15, 7, 20, 12, 4, 17, 9, 22, 1, 14, 6, 19, 11, 3, 16, 8, 21},
			[]int32{0, 13, 5, 18, 10, 23, 2, 15, 7, 20, 12, 4, 17, 9, 1, 22, 14, 6, 19, 11, 3, 16, 8, 21},
		},
	} {
		var ascending, descending Table[int32, bool]
		for p := range c.n {
			Set(&ascending, p, true)
			Set(&descending, c.n-1-p, true)
		}
		require.Equal(t, c.ascending, keysOf(&ascending))
		require.Equal(t, c.descending, keysOf(&descending))
	}

	var table Table[int32, bool]
	for p := range int32(16) {
		Set(&table, p, true)
	}
	Set(&table, 0, false)
	require.Equal(t, []int32{13, 0}, keysOf(&table)[:2], "an existing key keeps its position")
	Remove(&table, 0)
	Set(&table, 0, true)
	require.Equal(t, []int32{0, 13}, keysOf(&table)[:2], "a reinserted key comes first in its slot")
	for p := range int32(15) {
		Remove(&table, p+1)
	}
	Set(&table, 2, true)
	Set(&table, 1, true)
	require.Equal(t, []int32{0, 2, 1}, keysOf(&table), "the table does not shrink")

	var full Table[int32, bool]
	for _, p := range []int32{10, 8, 17, 3, 14} {
		Set(&full, p, true)
	}
	require.Equal(t, []int32{10, 14, 17, 3, 8}, keysOf(&full))
	Set(&full, 10, false)
	require.Equal(t, []int32{10, 17, 14, 3, 8}, keysOf(&full), "a full table also grows when an existing key is set")
}

func keysOf(t *Table[int32, bool]) (keys []int32) {
	for k := range All(t) {
		keys = append(keys, k)
	}
	return keys
}
