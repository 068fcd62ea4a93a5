package journal

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

func addCommits(h *history, n int) {
	kinds := []model.EventKind{model.EventOffsetsPending, EventTransaction, model.EventCommitted}
	for i := range n {
		h.add(storedEvent{Event: model.Event{Group: "g", Kind: kinds[i%len(kinds)]}})
	}
}

func otherKinds(h *history) (kinds []model.EventKind) {
	for e := range h.all {
		if !Routine(e.Kind) {
			kinds = append(kinds, e.Kind)
		}
	}
	return kinds
}

func TestCommitsDisplaceOnlyCommits(t *testing.T) {
	t.Parallel()
	const flood = 5 * ChunkSize
	h := &history{limit: historyLimit(1 << 20)}
	h.add(storedEvent{Event: model.Event{Group: "g", Kind: model.EventJoined}})
	addCommits(h, flood)
	h.add(storedEvent{Event: model.Event{Group: "other", Kind: model.EventLeft}})
	addCommits(h, flood)
	require.LessOrEqual(t, h.n, h.limit)
	require.Equal(t, []model.EventKind{model.EventJoined, model.EventLeft}, otherKinds(h))

	sequences := func(last LastEvents) (all []int64) {
		for _, e := range last.Events {
			all = append(all, e.Sequence)
		}
		return all
	}
	last := h.last("", 0, 2)
	require.Equal(t, []int64{0, flood + 1, 2 * flood, 2*flood + 1}, sequences(last))
	require.EqualValues(t, 2*flood+2, last.End)
	require.Equal(t, h.dropped-2, last.Dropped)
	require.Equal(t, []int64{0, 2*flood + 1}, sequences(h.last("g", 0, 1)))
	require.Equal(t, []int64{flood + 1, 2 * flood, 2*flood + 1}, sequences(h.last("", 1, 2)))
	require.Equal(t, LastEvents{End: last.End}, h.last("", last.End, 2))

	for range flood {
		h.add(storedEvent{Event: model.Event{Kind: EventFault}})
	}
	require.Empty(t, h.retained, "other events displace them")
}

func TestRetainedEventsAreBounded(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]int{"": 256, strings.Repeat("x", 1<<15): 8} {
		h := &history{limit: historyLimit(1 << 20)}
		for i := range int32(500) {
			h.add(storedEvent{Event: model.Event{Kind: EventFault, Cause: cause, Epoch: i}})
			addCommits(h, 100)
		}
		addCommits(h, h.limit)
		require.Equal(t, want, len(h.retained))
		require.EqualValues(t, 499, h.retained[want-1].Epoch)
	}
}
