package transport

import (
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// A Waker wakes a long poll, and marks its request as freed in the same step.
type Waker struct {
	C chan struct{} // capacity 1

	mu      sync.Mutex
	sleeper *Conn // nil unless a connection's request is in its long poll
}

// NewWaker returns a Waker without a signal.
func NewWaker() *Waker { return &Waker{C: make(chan struct{}, 1)} }

// Wake signals C without blocking.
func (w *Waker) Wake() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sleeper != nil && len(w.C) == 0 { // an earlier signal has marked it
		w.sleeper.Wake()
	}
	eventloop.Signal(w.C)
}

// Sleep is called each time before a request waits for C.
func (w *Waker) Sleep(r *Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sleeper = r.Conn()
	switch {
	case w.sleeper == nil:
	case len(w.C) == 0:
		w.sleeper.Waits(ForRecords, nil)
	default:
		w.sleeper.Wake()
	}
}

// End is called when the request no longer waits.
func (w *Waker) End(r *Request) {
	defer r.Peer.Continues()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sleeper == r.Conn() {
		w.sleeper = nil
	}
}
