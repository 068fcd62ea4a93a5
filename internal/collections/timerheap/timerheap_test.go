package timerheap

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type timer struct{ Entry }

func start(h *Heap, second int64) *timer {
	t := new(timer)
	h.Start(t, time.Unix(second, 0))
	return t
}

func TestDueOrdersByDeadlineThenStart(t *testing.T) {
	var h Heap
	a, b, c, stopped, late := start(&h, 2), start(&h, 2), start(&h, 1), start(&h, 1), start(&h, 9)
	h.Start(a, a.At())
	h.Stop(stopped)
	now := time.Unix(2, 0)
	var fired []Timer
	for due := range h.Due(now) {
		require.False(t, due.entry().Running())
		fired = append(fired, due)
		h.Start(due, now) // must not fire again in this iteration
	}
	require.Equal(t, []Timer{c, b, a}, fired)
	require.Equal(t, fired, slices.Collect(h.Due(now)))
	require.Equal(t, []Timer{late}, slices.Collect(h.All()))
}

func TestFirstAndShift(t *testing.T) {
	var h Heap
	_, ok := h.Deadline()
	require.False(t, ok)
	a, _, c := start(&h, 1), start(&h, 3), start(&h, 2)
	first, _ := h.First(func(t Timer) bool { return t != a })
	require.Same(t, c, first)
	_, ok = h.First(func(Timer) bool { return false })
	require.False(t, ok)
	h.Shift(time.Minute, func(t Timer) bool { return t == a })
	at, _ := h.Deadline()
	require.Equal(t, c.At(), at)
}
