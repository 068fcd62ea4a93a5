package eventloop

import (
	"cmp"
	"container/heap"
	"time"
)

// Once runs fn on the loop after d on the broker's clock. Once and cancel must be called on the loop.
func (s *scheduler) Once(name string, d time.Duration, fn func()) (cancel func()) {
	s.onceCount++
	t := &onceTask{sequence: s.onceCount}
	t.task = task{name: name, At: s.Clock.Now().Add(d), every: func() time.Duration { return d }, run: func(time.Time) {
		cancel()
		fn()
	}}
	heap.Push(&s.once, t)
	return func() {
		if t.index >= 0 {
			heap.Remove(&s.once, t.index)
		}
	}
}

type onceTask struct {
	task
	sequence int // orders equal deadlines
	index    int // the position in the heap, or -1
}

// onceHeap orders the tasks that run once. There can be one for each replica.
type onceHeap []*onceTask

// earlier returns the first task of the heap or t, whichever is due first. t may be nil.
func (h onceHeap) earlier(t *task) *task {
	if len(h) > 0 && (t == nil || h[0].At.Before(t.At)) {
		return &h[0].task
	}
	return t
}

func (h onceHeap) Len() int { return len(h) }

func (h onceHeap) Less(i, j int) bool {
	return cmp.Or(h[i].At.Compare(h[j].At), cmp.Compare(h[i].sequence, h[j].sequence)) < 0
}

func (h onceHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *onceHeap) Push(x any) {
	t := x.(*onceTask)
	t.index, *h = len(*h), append(*h, t)
}

func (h *onceHeap) Pop() any {
	last := len(*h) - 1
	t := (*h)[last]
	t.index, (*h)[last], *h = -1, nil, (*h)[:last]
	return t
}
