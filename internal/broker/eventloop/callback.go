package eventloop

import (
	"fmt"
	"runtime/debug"
)

// User code (When, Observe, Reply, a custom assignor) runs on its own goroutine while its caller
// waits. So a panic fails the test instead of the broker, t.FailNow does not end a connection's
// goroutine, and the code can call Close.

// RunCallback runs fn on a new goroutine. It then runs the function that fn returned on the calling
// goroutine, so that results can be copied without a race. It returns false if fn panics or calls
// FailNow, both of which it reports, or if the cluster closes first.
func (rn *Runner) RunCallback(where string, fn func() (take func())) bool {
	return rn.RunCallbackFor(rn.ReportUser, where, fn)
}

// RunCallbackFor is like RunCallback, but passes failures to report.
func (rn *Runner) RunCallbackFor(report func(text string, stack []byte), where string, fn func() (take func())) bool {
	select {
	case take, ok := <-rn.startCallback(report, where, fn):
		if ok && take != nil {
			take()
		}
		return ok
	case <-rn.closing:
		return false
	}
}

// StartCallback starts fn on a new goroutine. The channel receives fn's result, or is closed
// without a value if fn fails.
func (rn *Runner) StartCallback(where string, fn func() (take func())) <-chan func() {
	return rn.startCallback(rn.ReportUser, where, fn)
}

func (rn *Runner) startCallback(report func(string, []byte), where string, fn func() func()) <-chan func() {
	result := make(chan func(), 1)
	rn.callbacks.add(result, where)
	activeCallbacks.Add(1)
	go rn.callbackGoroutine(report, where, fn, result)
	return result
}

func (rn *Runner) callbackGoroutine(report func(string, []byte), where string, fn func() func(), result chan func()) {
	defer rn.callbacks.remove(result)
	defer activeCallbacks.Add(-1)
	defer close(result)
	ended := false
	defer func() {
		if p := recover(); p != nil {
			report(fmt.Sprintf("%s panicked: %v", where, p), debug.Stack())
		} else if !ended {
			report(where+" ended its goroutine, as t.Fatal and t.FailNow do; use t.Error there", debug.Stack())
		}
	}()
	var take func()
	asCallback(func() { take = fn() })
	ended = true
	result <- take
}

// ReportUser reports a mistake in the test's own code.
func (rn *Runner) ReportUser(text string, stack []byte) {
	if len(stack) > 0 {
		text += "\n" + string(stack)
	}
	if f := rn.onUserError; f != nil {
		f(text) // the test prints it, so logging it would show it twice
		return
	}
	rn.Log.Error("in the test's own code", "what", text)
}
