package fakekafka

import (
	"context"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
)

// runningWaits records the waits that a test is in. Lockstep reads them.
type runningWaits struct {
	mu    sync.Mutex
	all   map[*runningWait]bool
	ended time.Time // when the last one ended
}

type runningWait struct {
	began time.Time
	limit time.Duration // the time that it certainly has; 0 if it has no limit
}

// begin records a wait with the limit of ctx, and returns the function that ends it.
func (w *runningWaits) begin(ctx context.Context) (end func()) {
	wait := &runningWait{began: time.Now()}
	if _, isDefault := ctx.(defaultLimit); isDefault {
		wait.limit = core.DefaultWaitLimit
	} else if at, ok := ctx.Deadline(); ok {
		wait.limit = max(at.Sub(wait.began), time.Nanosecond)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.all == nil {
		w.all = map[*runningWait]bool{}
	}
	w.all[wait] = true
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.all, wait)
		w.ended = time.Now()
	}
}

// within reports whether a wait runs, or has ended less than d ago.
func (w *runningWaits) within(d time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.all) > 0 || time.Since(w.ended) < d
}

// firstHalfOver returns the start and limit of the wait that is first to have used half of its limit.
func (w *runningWaits) firstHalfOver() (began time.Time, limit time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for wait := range w.all {
		if wait.limit > 0 && (limit == 0 || wait.began.Add(wait.limit/2).Before(began.Add(limit/2))) {
			began, limit = wait.began, wait.limit
		}
	}
	return began, limit
}
