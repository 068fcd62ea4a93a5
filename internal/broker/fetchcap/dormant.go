package fetchcap

import (
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

const (
	// dormantAfter is the number of consecutive empty responses after which a client counts as dormant.
	// They take about a minute under the default caps.
	dormantAfter = 330
	// Dormant is the cap for such a client. It still bounds a close that nothing has announced.
	Dormant = 2 * time.Second
)

// Dormancy relaxes the default cap for the clients that have long been idle. It serves the build tag
// faketime, where their fetches take most of the time. A nil Dormancy relaxes nothing.
type Dormancy struct {
	mu    sync.Mutex
	ended chan struct{} // nil until it is needed
}

// End restores the usual caps for all clients, and ends their relaxed waits.
func (d *Dormancy) End() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ended != nil {
		close(d.ended)
		d.ended = nil
	}
}

// Of returns nil unless a client is dormant. Otherwise it returns a channel that End closes.
func (d *Dormancy) Of(recent *EmptyResponses) <-chan struct{} {
	if d == nil {
		return nil
	}
	if recent.ended == nil || concurrent.Closed(recent.ended) {
		recent.count, recent.ended = min(recent.count, idleAfter), d.nextEnd()
	}
	if recent.count < dormantAfter {
		return nil
	}
	return recent.ended
}

func (d *Dormancy) nextEnd() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ended == nil {
		d.ended = make(chan struct{})
	}
	return d.ended
}
