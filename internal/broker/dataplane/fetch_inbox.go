package dataplane

import (
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// inbox collects the changed targets of one fetch session or one waiting fetch.
type inbox struct {
	mu      sync.Mutex
	changed []*target
	wake    *transport.Waker // wakes the waiting fetch; nil if there is none
}

func (b *inbox) put(t *target) {
	b.mu.Lock()
	b.changed = append(b.changed, t)
	wake := b.wake
	b.mu.Unlock()
	if wake != nil {
		wake.Wake()
	}
}

// take empties the inbox and returns its contents. It reuses spare as the new buffer.
func (b *inbox) take(spare []*target) []*target {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := b.changed
	clear(spare[:cap(spare)])
	b.changed = spare[:0]
	return taken
}

// setWake sets the Waker that a change signals.
func (b *inbox) setWake(w *transport.Waker) {
	b.mu.Lock()
	b.wake = w
	b.mu.Unlock()
}
