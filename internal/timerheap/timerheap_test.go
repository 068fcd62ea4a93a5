package timerheap

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type timer struct{ Entry }

func start(h *Heap[*timer], second int64) *timer {
	t := new(timer)
	h.Start(t, time.Unix(second, 0))
	return t
}

func TestDueOrdersByDeadlineThenStart(t *testing.T) {
	var h Heap[*timer]
	a, b, c, stopped, late := start(&h, 2), start(&h, 2), start(&h, 1), start(&h, 1), start(&h, 9)
	h.Start(a, a.At())
	h.Stop(stopped)
	now := time.Unix(2, 0)
	var fired []*timer
	for due := range h.Due(now) {
		require.False(t, due.Running())
		fired = append(fired, due)
		h.Start(due, now) // must not fire again in this iteration
	}
	require.Equal(t, []*timer{c, b, a}, fired)
	require.Equal(t, fired, slices.Collect(h.Due(now)))
	require.Equal(t, []*timer{late}, slices.Collect(h.All()))
}

func TestFirstAndShift(t *testing.T) {
	var h Heap[*timer]
	_, ok := h.Deadline()
	require.False(t, ok)
	a, _, c := start(&h, 1), start(&h, 3), start(&h, 2)
	first, _ := h.First(func(t *timer) bool { return t != a })
	require.Same(t, c, first)
	_, ok = h.First(func(*timer) bool { return false })
	require.False(t, ok)
	h.Shift(time.Minute, func(t *timer) bool { return t == a })
	at, _ := h.Deadline()
	require.Equal(t, c.At(), at)
}
