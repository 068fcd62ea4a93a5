package share

import (
	"cmp"
	"container/heap"
	"time"

	"github.com/fakekafka/fakekafka/sharepartition"
)

// A timer is not canceled when its records are acknowledged. It fires and moves on to the next
// deadline, so a busy share-partition reaches the loop only once per lock duration.
type timer struct {
	at time.Time
	p  *partition
}

type timerHeap []timer

func (h timerHeap) Len() int      { return len(h) }
func (h timerHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *timerHeap) Push(t any)   { *h = append(*h, t.(timer)) }

func (h timerHeap) Less(i, j int) bool {
	return cmp.Or(h[i].at.Compare(h[j].at), cmp.Compare(h[i].p.sequence, h[j].p.sequence)) < 0
}

func (h *timerHeap) Pop() any {
	last := len(*h) - 1
	t := (*h)[last]
	(*h)[last], *h = timer{}, (*h)[:last]
	return t
}

// armTimer makes sure that a timer fires by the next lock deadline, and by the next attempt to send
// dead letters. It requires p.mu.
func (p *partition) armTimer() {
	at, ok := p.state.Deadline()
	if o := &p.outbox; len(o.unsent) > 0 && (!ok || o.retryAt.Before(at)) {
		at, ok = o.retryAt, true
	}
	if ok && (p.timerAt.IsZero() || at.Before(p.timerAt)) {
		p.timerAt = at
		p.m.Loop.Post(func() { heap.Push(&p.m.timers, timer{at, p}) })
	}
}

// Deadline returns when Tick is next due. It runs on the loop.
func (m *Manager) Deadline() (at time.Time, ok bool) {
	if len(m.timers) == 0 {
		return at, false
	}
	return m.timers[0].at, true
}

// Tick releases the records whose locks have expired, and retries dead letters. It runs on the loop.
func (m *Manager) Tick(now time.Time) {
	for len(m.timers) > 0 && !m.timers[0].at.After(now) {
		heap.Pop(&m.timers).(timer).fire(now)
	}
}

func (t timer) fire(now time.Time) {
	p := t.p
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.timerAt.Equal(t.at) { // an earlier timer has replaced it
		return
	}
	if p.timerAt = (time.Time{}); p.state != nil {
		p.change(nil, "the lock expired", func() sharepartition.Update { return p.state.Expire(now) })
		p.sendLetters(nil)
		p.armTimer()
	}
}
