package servicetest

import (
	"context"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// A backoff delays the restarts of failing instances during a long outage. Each start takes new ports,
// and may leave clients behind that a real exit would have ended.
type backoff struct {
	mu    sync.Mutex
	began time.Time
	ended chan struct{}        // nil unless an outage is in progress
	due   map[string]time.Time // the next start of each instance
}

// beginOutage delays restarts until the call of end.
func (b *backoff) beginOutage() (end func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.began, b.ended, b.due = time.Now(), make(chan struct{}), map[string]time.Time{}
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		close(b.ended)
		b.ended, b.due = nil, nil
	}
}

// admit returns how long an instance must still wait, unless ended is closed first. If it need not
// wait, its next delay is as long as the outage has lasted, so the delays double.
func (b *backoff) admit(instance string) (delay time.Duration, ended <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	if b.ended == nil {
		return 0, nil
	}
	if due := b.due[instance]; due.After(now) {
		return due.Sub(now), b.ended
	}
	b.due[instance] = now.Add(max(now.Sub(b.began), time.Second))
	return 0, b.ended
}

// await implements core.Harness.AwaitRestart.
func (b *backoff) await(ctx context.Context, instance string) (isInOutage bool) {
	delay, ended := b.admit(instance)
	if delay > 0 {
		select {
		case <-time.After(delay):
			b.admit(instance) // this doubles the delay
		case <-ended:
		case <-ctx.Done():
		}
	}
	return ended != nil
}

// restartExited starts the instances again that have ended without an error.
func (b *testbed) restartExited() {
	for _, name := range sorted.Keys(b.apps) {
		if !b.hasExited(name) {
			continue
		}
		if delay, _ := b.backoff.admit(name); delay == 0 {
			_ = b.apps[name].Restart()
		}
	}
}
