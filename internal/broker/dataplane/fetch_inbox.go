package dataplane

import (
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// inbox collects what changed for one fetch session, or for one waiting fetch.
type inbox struct {
	mu      sync.Mutex
	changed []*target
	wake    chan struct{} // of the fetch that waits, nil if none does
}

func (b *inbox) put(t *target) {
	b.mu.Lock()
	b.changed = append(b.changed, t)
	wake := b.wake
	b.mu.Unlock()
	if wake != nil {
		eventloop.Signal(wake)
	}
}

// take empties the inbox into spare, whose memory the next one gets.
func (b *inbox) take(spare []*target) []*target {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := b.changed
	clear(spare[:cap(spare)])
	b.changed = spare[:0]
	return taken
}

// wakes says who is to be woken by a change.
func (b *inbox) wakes(ch chan struct{}) {
	b.mu.Lock()
	b.wake = ch
	b.mu.Unlock()
}
