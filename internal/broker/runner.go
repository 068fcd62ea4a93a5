package broker

import (
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// env is the execution environment that the components of one cluster share.
type env struct {
	Runner *runner
	Loop   *loop
	Tasks  *scheduler
	Clock  *clock
	Log    *slog.Logger
}

// envOptions configures an Env.
type envOptions struct {
	Logger      *slog.Logger      // nil discards
	ManualClock time.Time         // the start of a manual clock; zero selects wall-clock time
	OnUserError func(text string) // called for a failure in a user's callback; may be nil
	OnBug       func(text string) // called for a defect in fakekafka; may be nil
}

// newEnv returns an environment whose loop has not started.
func newEnv(o envOptions) env {
	rn := &runner{closing: make(chan struct{}), Log: discard, onUserError: o.OnUserError, onBug: o.OnBug}
	if o.Logger != nil {
		rn.Log = rn.later(o.Logger)
	}
	c := newClock()
	if !o.ManualClock.IsZero() {
		c = newManualClock(o.ManualClock)
	}
	l := newLoop(c)
	l.failed = func(p *panicked) { rn.bug("on the control loop: %v", p) }
	return env{Runner: rn, Loop: l, Tasks: &scheduler{Clock: c}, Clock: c, Log: rn.Log}
}

// runner owns the goroutines of a cluster, including those that run users' callbacks.
type runner struct {
	Log                *slog.Logger
	onUserError, onBug func(text string)

	mu      sync.Mutex
	closed  bool
	closing chan struct{}
	group   errgroup.Group
	users   sync.WaitGroup
}

// spawn runs fn on a goroutine that Wait waits for. After Stop it returns false instead.
func (rn *runner) spawn(fn func()) bool {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	if !rn.closed {
		rn.fork(fn)
	}
	return !rn.closed
}

// fork is Go for a caller that runs on one of the runner's goroutines. It takes no lock.
func (rn *runner) fork(fn func()) {
	rn.group.Go(func() error { fn(); return nil })
}

// Done returns a channel that Stop closes.
func (rn *runner) Done() <-chan struct{} { return rn.closing }

// Stop prevents new goroutines and closes Done. It reports whether this was the first call.
func (rn *runner) Stop() bool {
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
func (rn *runner) Wait() error {
	slow := time.AfterFunc(5*time.Second, func() {
		rn.Log.Warn("Close takes long: user code (a When, Observe or assignor function) may not have returned")
	})
	defer slow.Stop()
	err := rn.group.Wait()
	if !inUserCode() {
		rn.users.Wait()
	}
	return err
}

// CheckOpen returns errClosed after Stop.
func (rn *runner) CheckOpen() error {
	select {
	case <-rn.closing:
		return errClosed
	default:
		return nil
	}
}

// bug reports a defect in fakekafka itself.
func (rn *runner) bug(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	rn.Log.Error("defect in fakekafka", "what", text)
	if rn.onBug != nil {
		rn.onBug(text)
	}
}
