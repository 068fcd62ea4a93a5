// Package timerheap orders timers by deadline without reading a clock.
// Timers with equal deadlines fire in the order in which they were started.
package timerheap

import (
	"cmp"
	"container/heap"
	"iter"
	"slices"
	"time"
)

// Entry is a timer's position in a Heap. Timer types embed it. The zero value is a stopped timer.
type Entry struct {
	at      time.Time
	seq     uint64
	index   int
	running bool
}

// At returns the deadline with which the timer was last started.
func (e *Entry) At() time.Time { return e.at }

// Running reports whether the timer is in a heap.
func (e *Entry) Running() bool { return e.running }

func (e *Entry) entry() *Entry { return e }

// Timer is a pointer to a struct that embeds Entry.
type Timer interface{ entry() *Entry }

// Compare orders two timers as they fire.
func Compare(a, b Timer) int {
	x, y := a.entry(), b.entry()
	return cmp.Or(x.at.Compare(y.at), cmp.Compare(x.seq, y.seq))
}

// Heap holds running timers. The zero value is empty.
type Heap struct {
	timers queue
	seq    uint64
}

// Start starts or restarts t.
func (h *Heap) Start(t Timer, at time.Time) {
	h.seq++
	e := t.entry()
	e.at, e.seq = at, h.seq
	if e.running {
		heap.Fix(&h.timers, e.index)
		return
	}
	e.running = true
	heap.Push(&h.timers, t)
}

// Stop stops t if it is running.
func (h *Heap) Stop(t Timer) {
	if e := t.entry(); e.running {
		heap.Remove(&h.timers, e.index)
		e.running = false
	}
}

// Deadline returns the earliest deadline, if any timer is running.
func (h *Heap) Deadline() (at time.Time, ok bool) {
	if len(h.timers) == 0 {
		return time.Time{}, false
	}
	return h.timers[0].entry().at, true
}

// Due stops and yields each timer that is due at now. The caller may start and stop timers
// meanwhile. The iteration ends at the first timer that was started during it.
func (h *Heap) Due(now time.Time) iter.Seq[Timer] {
	return func(yield func(Timer) bool) {
		for last := h.seq; len(h.timers) > 0; {
			t := h.timers[0]
			if e := t.entry(); e.at.After(now) || e.seq > last {
				return
			}
			h.Stop(t)
			if !yield(t) {
				return
			}
		}
	}
}

// All yields the running timers, unsorted. The heap must not change meanwhile.
func (h *Heap) All() iter.Seq[Timer] { return slices.Values(h.timers) }

// First returns the earliest timer that matches.
func (h *Heap) First(match func(Timer) bool) (first Timer, ok bool) {
	var search func(i int)
	search = func(i int) {
		switch {
		case i >= len(h.timers) || ok && Compare(h.timers[i], first) >= 0:
		case match(h.timers[i]):
			first, ok = h.timers[i], true
		default:
			search(2*i + 1)
			search(2*i + 2)
		}
	}
	search(0)
	return first, ok
}

// Shift adds d to the deadline of each timer that matches.
func (h *Heap) Shift(d time.Duration, match func(Timer) bool) {
	moved := false
	for _, t := range h.timers {
		if match(t) {
			e := t.entry()
			e.at, moved = e.at.Add(d), true
		}
	}
	if moved {
		heap.Init(&h.timers)
	}
}

// queue implements heap.Interface.
type queue []Timer

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return Compare(q[i], q[j]) < 0 }

func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].entry().index, q[j].entry().index = i, j
}

func (q *queue) Push(x any) {
	t := x.(Timer)
	t.entry().index = len(*q)
	*q = append(*q, t)
}

func (q *queue) Pop() any {
	n := len(*q) - 1
	t := (*q)[n]
	*q = slices.Delete(*q, n, n+1)
	return t
}
