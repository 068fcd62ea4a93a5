package inject

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// sleep is time spent in a fault. It waits for d, for wake, or for the end of the incarnation or the
// test, and reports whether d has passed.
func (in *injector) sleep(cl *client, d time.Duration, wake <-chan struct{}) bool {
	defer in.clock.stop()()
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-wake:
	case <-cl.process.Context().Done():
	case <-in.t.Context().Done():
	}
	return false
}

// hold is like sleep, but also ends when the test stops the application.
func (in *injector) hold(cl *client, d time.Duration, wake <-chan struct{}) (expired bool) {
	either, done := make(chan struct{}), make(chan struct{})
	defer close(done)
	go func() {
		select {
		case <-wake:
		case <-cl.Stopping:
		case <-done:
		}
		close(either)
	}()
	return in.sleep(cl, d, either)
}

// pause holds the client's requests, responses and calls until resume is called.
func (in *injector) pause(cl *client) (resume func()) {
	resumed := make(chan struct{})
	in.mu.Lock()
	defer in.mu.Unlock()
	cl.resumed = resumed
	return func() { close(resumed) }
}

// awaitResume is called for every request, response and call.
func (in *injector) awaitResume(cl *client) {
	in.clock.touch()
	in.mu.Lock()
	resumed := cl.resumed
	in.mu.Unlock()
	if resumed != nil && !concurrent.Closed(resumed) {
		in.sleep(cl, virtualLimit, resumed)
	}
}
