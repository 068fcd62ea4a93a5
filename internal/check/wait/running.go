package wait

import (
	"context"
	"sync"
	"time"
)

// running records the waits that a test is in. Lockstep reads them.
type running struct {
	mu    sync.Mutex
	all   map[*span]bool
	ended time.Time // when the last one ended
}

// span is the time that a wait certainly has.
type span struct {
	began  time.Time
	length time.Duration // 0 if it has no limit
}

func (s span) halfOver() time.Time { return s.began.Add(s.length / 2) }

// begin records a wait with the limit of ctx, and returns the function that ends it.
func (w *running) begin(ctx context.Context) (end func()) {
	wait := &span{began: time.Now()}
	if l, ok := ctx.(*limit); ok {
		*wait = l.span
	} else if at, ok := ctx.Deadline(); ok {
		wait.length = max(at.Sub(wait.began), time.Nanosecond)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.all == nil {
		w.all = map[*span]bool{}
	}
	w.all[wait] = true
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.all, wait)
		w.ended = time.Now()
	}
}

// WaitedWithin reports whether a wait runs, or has ended less than d ago.
func (r *Runner) WaitedWithin(d time.Duration) bool {
	r.running.mu.Lock()
	defer r.running.mu.Unlock()
	return len(r.running.all) > 0 || time.Since(r.running.ended) < d
}

// FirstHalfOver returns the start and limit of the wait that is first to have used half of its limit.
func (r *Runner) FirstHalfOver() (began time.Time, limit time.Duration) {
	r.running.mu.Lock()
	defer r.running.mu.Unlock()
	var first span
	for wait := range r.running.all {
		if wait.length > 0 && (first.length == 0 || wait.halfOver().Before(first.halfOver())) {
			first = *wait
		}
	}
	return first.began, first.length
}
