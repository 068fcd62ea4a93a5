package journal

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

// With a memory limit, the history drops its oldest events, and at most one chunk more than
// necessary.
func TestBoundedHistoryDropsOldestEvents(t *testing.T) {
	t.Parallel()
	require.Equal(t, maxHistory, historyLimit(0))
	require.Equal(t, 2*ChunkSize, historyLimit(1<<20), "the minimum limit")
	require.Equal(t, maxHistory, historyLimit(1<<40))

	h := history{limit: historyLimit(1 << 20)}
	const all = 5*ChunkSize + 7
	for i := range all {
		h.add(storedEvent{Event: model.Event{Cause: strconv.Itoa(i)}})
		require.LessOrEqual(t, h.n, h.limit)
		require.GreaterOrEqual(t, h.n, min(i+1, h.limit-ChunkSize))
	}
	next := all - h.n
	for _, chunk := range h.chunks {
		for i := range chunk {
			require.Equal(t, strconv.Itoa(next), chunk[i].Cause)
			next++
		}
	}
	require.Equal(t, all, next)
}

// Names chosen by clients count toward the limit by their length.
func TestHistoryOfLongNamesIsBounded(t *testing.T) {
	t.Parallel()
	h := history{limit: historyLimit(1 << 20)}
	name := strings.Repeat("x", 32_000)
	for i := range 5 * ChunkSize {
		h.add(storedEvent{Event: model.Event{Kind: EventRejected, Group: name, ClientID: strconv.Itoa(i), Partitions: map[string][]int32{name: {0}}}})
		require.LessOrEqual(t, h.largeBytes, h.limit*typicalEventBytes+ChunkSize*65_000)
	}
	require.LessOrEqual(t, h.n, ChunkSize)
	for range 3 * ChunkSize {
		h.add(storedEvent{Event: model.Event{Group: "g"}})
	}
	require.Zero(t, h.largeBytes)
}

func TestHistoryOfLargeAssignmentsIsBounded(t *testing.T) {
	t.Parallel()
	h := history{limit: historyLimit(0)}
	megabyte := map[string][]int32{"t": make([]int32, 1<<18)}
	for i := range 3 * ChunkSize {
		h.add(storedEvent{Event: model.Event{Kind: model.EventAssigned, Partitions: megabyte}})
		require.LessOrEqual(t, h.n, 52)
		require.GreaterOrEqual(t, h.n, min(i+1, 25))
	}
}

func TestCommitEventsKeepTheirPartitions(t *testing.T) {
	t.Parallel()
	h := history{limit: historyLimit(0)}
	partitions := func(i int64) map[string][]int32 {
		return map[string][]int32{strconv.Itoa(int(i % 2)): {int32(i % 3)}}
	}
	for i := range int64(100) {
		h.add(storedEvent{Event: model.Event{Kind: model.EventCommitted, Partitions: partitions(i), Offset: i}})
	}
	require.Len(t, h.committed, 6)
	for _, events := range h.chunks {
		for _, e := range events {
			require.Equal(t, partitions(e.Offset), e.Partitions)
		}
	}
}
