package inject

import (
	"context"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// waitClock measures the time of a run outside its faults. Waits and RunTimeout use it, so that a
// long fault does not look like a stuck application.
type waitClock struct {
	mu         sync.Mutex
	start      time.Time
	faults     int           // in progress
	since      time.Time     // when faults last became positive
	stopped    time.Duration // in the faults that have ended
	touched    time.Time
	observable time.Time // see noteObservable
}

// stop stops the clock until resume is called.
func (c *waitClock) stop() (resume func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.faults++; c.faults == 1 {
		c.since = time.Now()
	}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.faults--; c.faults == 0 {
			c.stopped += time.Since(c.since)
		}
	}
}

// noteObservable notes an event that gives the test something to assert on, such as the end of a wait.
func (c *waitClock) noteObservable() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.observable = time.Now()
}

// keptWaiting returns for how long the faults in progress may have kept the test waiting. It is 0
// if that is too short to explain a timeout.
func (c *waitClock) keptWaiting() time.Duration {
	const shortestTimeout = 500 * time.Millisecond
	c.mu.Lock()
	defer c.mu.Unlock()
	if d := min(time.Since(c.since), time.Since(c.observable)); c.faults > 0 && d >= shortestTimeout {
		return d
	}
	return 0
}

// touch notes activity of the application, for faultProgress.
func (c *waitClock) touch() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.faults > 0 {
		c.touched = time.Now()
	}
}

// faultProgress returns a time that changes while time passes in a fault. Unlike elapsed, it may be
// called from outside the run's bubble.
func (c *waitClock) faultProgress() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.touched
}

func (c *waitClock) elapsed() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.faults > 0 {
		return c.since.Sub(c.start) - c.stopped
	}
	return time.Since(c.start) - c.stopped
}

// withTimeout is context.WithTimeout on this clock. It calls expired before the context expires.
// If hopeless is not nil, it is asked every second whether the context should expire early.
func (c *waitClock) withTimeout(d time.Duration, hopeless func() bool, expired func()) (context.Context, context.CancelFunc) {
	const minCheck = 10 * time.Millisecond // the clock may be stopped with almost no time left
	ctx, cancel := context.WithCancelCause(context.Background())
	began := c.elapsed()
	go func() {
		for left := d; left > 0 && (hopeless == nil || !hopeless()); left = d - (c.elapsed() - began) {
			if hopeless != nil {
				left = min(left, time.Second)
			}
			if concurrent.ClosedWithin(ctx.Done(), max(left, minCheck)) {
				return
			}
		}
		expired()
		cancel(context.DeadlineExceeded)
	}()
	return causeContext{ctx}, func() { cancel(context.Canceled) }
}

// causeContext returns its cause as its error, so that it can end with DeadlineExceeded.
type causeContext struct{ context.Context }

func (c causeContext) Err() error { return context.Cause(c.Context) }
