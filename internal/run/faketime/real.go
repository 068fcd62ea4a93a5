//go:build faketime && linux && !nonlinux

package faketime

import (
	"runtime/debug"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// realTimers holds what is due at a real time. Its times are values of watchdog.Monotonic.
type realTimers struct {
	timeout watchdog.Timeout
	due     map[*func()]time.Duration
}

func (r *realTimers) run(now time.Duration) {
	if timeout := r.timeout; timeout.IsOver(now) {
		r.timeout = watchdog.Timeout{} // the watchdog must not interrupt the stacks
		go func() {                    // the caller's goroutine may recover from panics
			debug.SetTraceback("all")
			panic(timeout.Message())
		}()
	}
	watchdog.Heartbeat(r.timeout)
	for fn, at := range r.due {
		if now >= at {
			delete(r.due, fn)
			go (*fn)()
		}
	}
}

// AfterReal is like time.AfterFunc for real time. fn runs only while the clock moves.
func AfterReal(d time.Duration, fn func()) (stop func() bool) {
	clock.Lock()
	defer clock.Unlock()
	clock.real.due[&fn] = watchdog.Monotonic() + d
	return func() bool {
		clock.Lock()
		defer clock.Unlock()
		_, isPending := clock.real.due[&fn]
		delete(clock.real.due, &fn)
		return isPending
	}
}

// TimeLeft returns the real time until go test's timeout, if there is one.
func TimeLeft() (time.Duration, bool) {
	clock.Lock()
	defer clock.Unlock()
	return clock.real.timeout.End - watchdog.Monotonic(), clock.real.timeout.Length > 0
}

func startTimeout(length time.Duration) {
	const forever = 100 * 365 * 24 * time.Hour // more could overflow
	clock.Lock()
	defer clock.Unlock()
	clock.real.timeout = watchdog.Timeout{Length: length, End: watchdog.Monotonic() + min(length, forever)}
	watchdog.Heartbeat(clock.real.timeout)
}
