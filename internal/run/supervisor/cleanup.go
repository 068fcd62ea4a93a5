package supervisor

import (
	"slices"
	"time"
)

// SlowCleanupTime is how long a cleanup runs before it is passed to Config.SlowCleanup.
const SlowCleanupTime = time.Second

type cleanup struct {
	fn       func()
	location string
}

// Cleanup registers fn to run after the incarnation has ended, or calls it if that has happened.
// location identifies fn for Config.SlowCleanup. If it is empty, a slow fn is not reported.
func (in *Incarnation) Cleanup(fn func(), location string) {
	in.mu.Lock()
	late := in.cleaned
	if !late {
		in.cleanups = append(in.cleanups, cleanup{fn, location})
	}
	in.mu.Unlock()
	if late {
		fn()
	}
}

func (in *Incarnation) cleanUp() {
	in.mu.Lock()
	in.cleaned = true
	in.mu.Unlock()
	for _, c := range slices.Backward(in.cleanups) {
		in.runCleanup(c)
	}
}

// runCleanup reports a slow cleanup while it runs, because it may never return.
func (in *Incarnation) runCleanup(c cleanup) {
	if c.location != "" {
		reported := make(chan struct{})
		timer := time.AfterFunc(SlowCleanupTime, func() {
			defer close(reported)
			in.cfg.SlowCleanup(c.location)
		})
		defer func() {
			if !timer.Stop() {
				<-reported // the test may end next
			}
		}()
	}
	c.fn()
}
