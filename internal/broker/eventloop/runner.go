package eventloop

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// Runner owns the goroutines of a cluster, including those that run users' callbacks.
type Runner struct {
	Log                *slog.Logger
	onUserError, onBug func(text string)

	mu        sync.Mutex
	closed    bool
	closing   chan struct{}
	group     errgroup.Group
	callbacks sync.WaitGroup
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
func (rn *Runner) Fork(fn func()) {
	rn.group.Go(func() error { fn(); return nil })
}

// Done returns a channel that Stop closes.
func (rn *Runner) Done() <-chan struct{} { return rn.closing }

// Stop prevents new goroutines and closes Done. It reports whether this was the first call.
func (rn *Runner) Stop() bool {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	if rn.closed {
		return false
	}
	rn.closed = true
	close(rn.closing)
	return true
}

// Wait waits for all goroutines. When a callback calls it, it does not wait for callbacks.
func (rn *Runner) Wait() error {
	slow := time.AfterFunc(5*time.Second, func() {
		rn.Log.Warn("Close takes long: user code (a When, Observe or assignor function) may not have returned")
	})
	defer slow.Stop()
	err := rn.group.Wait()
	if !InCallback() {
		rn.callbacks.Wait()
	}
	return err
}

// CheckOpen returns ErrClosed after Stop.
func (rn *Runner) CheckOpen() error {
	select {
	case <-rn.closing:
		return ErrClosed
	default:
		return nil
	}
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

// SleepUnless waits for d. It returns false when the broker was stopped meanwhile.
func SleepUnless(d time.Duration, stopped <-chan struct{}) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-stopped:
		return false
	}
}

// Signal leaves a token in a channel of capacity 1.
func Signal(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}
