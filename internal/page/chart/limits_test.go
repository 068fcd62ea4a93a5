package chart

import (
	"fmt"
	"runtime"
	"testing"
	"time"
	"weak"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Commits add no steps, so the limit on steps never removes the lanes of a group without members.
func TestLanesWithoutOwnersAreLimited(t *testing.T) {
	h := newHistory("g", display.NoNumbers, time.Time{})
	h.apply(&fakekafka.Event{Group: "g", Kind: groups.EventAssigned, Member: "m", Partitions: map[string][]int32{"owned": {0}}})
	const n = 5 * maxLanes
	for i := range n {
		h.apply(&fakekafka.Event{
			At: time.Time{}.Add(time.Duration(i) * time.Second), Group: "g", Kind: groups.EventCommitted,
			Partitions: map[string][]int32{fmt.Sprint(i): {0}},
		})
	}
	require.LessOrEqual(t, len(h.lanes), 2*maxLanes+2)
	require.True(t, h.truncated)
	for topic, want := range map[string]bool{"owned": true, "0": false, fmt.Sprint(n - maxLanes): true, fmt.Sprint(n - 1): true} {
		require.Equal(t, want, h.lanes[partition{topic, 0}] != nil, topic)
	}
}

// An event is part of a page of thousands, which belong to all groups.
func TestHistoryKeepsNoEvent(t *testing.T) {
	h := newHistory("g", display.NoNumbers, time.Time{})
	e := &fakekafka.Event{Group: "g", Kind: groups.EventJoined, Member: "m"}
	h.apply(e)
	event := weak.Make(e)
	runtime.GC()
	require.True(t, event.Value() == nil, "the event is still reachable")
	require.Len(t, h.steps, 1)
}
