package eventloop

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Runner owns the goroutines of a cluster, including those that run users' callbacks.
type Runner struct {
	Log                *slog.Logger
	onUserError, onBug func(text string)

	mu        sync.Mutex
	closed    bool
	ctx       context.Context
	cancel    context.CancelFunc
	closing   <-chan struct{} // ctx.Done()
	group     sync.WaitGroup
	callbacks callbackSet
}

// Go runs fn on a goroutine that Wait waits for. After Stop it returns false instead.
func (rn *Runner) Go(fn func()) bool {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	if !rn.closed {
		rn.Fork(fn)
	}
	return !rn.closed
}

// Fork is Go for a caller that runs on one of the runner's goroutines. It takes no lock.
func (rn *Runner) Fork(fn func()) { rn.group.Go(fn) }

// Done returns a channel that Stop closes.
func (rn *Runner) Done() <-chan struct{} { return rn.closing }

// Context returns a context that Stop cancels.
func (rn *Runner) Context() context.Context { return rn.ctx }

// Stop prevents new goroutines and closes Done. It reports whether this was the first call.
func (rn *Runner) Stop() bool {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	if rn.closed {
		return false
	}
	rn.closed = true
	rn.cancel()
	return true
}

// Wait waits for all goroutines. It reports and abandons callbacks that outlast callbackGrace. When
// a callback calls it, it does not wait for callbacks.
func (rn *Runner) Wait() {
	rn.group.Wait()
	if !InCallback() {
		rn.awaitCallbacks()
	}
}

// CheckOpen returns ErrClosed after Stop.
func (rn *Runner) CheckOpen() error {
	if concurrent.Closed(rn.closing) {
		return ErrClosed
	}
	return nil
}

// Bug reports a defect in fakekafka itself.
func (rn *Runner) Bug(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	rn.Log.Error("defect in fakekafka", "what", text)
	if rn.onBug != nil {
		rn.onBug(text)
	}
}

var ErrClosed = errors.New("the cluster is closed")

// SleepUnless waits for d. It returns false if stopped is closed first.
func SleepUnless(d time.Duration, stopped <-chan struct{}) bool {
	return !concurrent.ClosedWithin(stopped, d)
}

// Signal sends to a channel of capacity 1 without blocking.
func Signal(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}
