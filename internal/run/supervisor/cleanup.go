package supervisor

import (
	"fmt"
	"runtime/debug"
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
		in.callCleanup(fn)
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
	in.callCleanup(c.fn)
}

// callCleanup reports a function that does not return. It uses another goroutine, because nothing can
// recover from runtime.Goexit.
func (in *Incarnation) callCleanup(fn func()) {
	result := make(chan error)
	go func() {
		var err error = &panicError{"a cleanup called runtime.Goexit, as t.Fatal does; use t.Error"}
		defer func() {
			if p := recover(); p != nil {
				err = &panicError{fmt.Sprintf("panic in a cleanup: %v\n%s", p, debug.Stack())}
			}
			result <- err
		}()
		fn()
		err = nil
	}()
	if err := <-result; err != nil {
		in.cfg.cleanupFailed(err)
	}
}

// cleanupFailed handles the panic of a cleanup. The other cleanups still run, and so does a restart.
func (s *Supervisor) cleanupFailed(err error) {
	s.noteFailure(err, s.cfg.errorsFail() || s.Ends().IsFailed)
	s.cfg.Note(Info, "failed: "+Summary(err), nil)
	if !s.panicked.Swap(true) {
		s.cfg.Fail(err)
	}
}
