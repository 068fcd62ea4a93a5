package eventloop

import (
	"runtime"
	"slices"
	"sync/atomic"
)

// A call of the test's API must not wait for its own caller, which may be a callback or the control
// loop. Each of these runs below a function of this file, and is recognized by its stack.

// activeCallbacks counts the running callbacks of all clusters.
var activeCallbacks atomic.Int64

//go:noinline
func asCallback(fn func()) { fn() }

//go:noinline
func asLoop(fn func()) { fn() }

// WithTurn calls fn, which is the callback of a scripted member's request.
//
//go:noinline
func WithTurn(fn func()) { fn() }

var callbackMark, loopMark, turnMark = markOf(asCallback), markOf(asLoop), markOf(WithTurn)

// markOf returns the return address that call leaves on the stack.
func markOf(call func(func())) uintptr {
	var pc [1]uintptr
	call(func() { runtime.Callers(2, pc[:]) })
	return pc[0]
}

func isOnStack(mark uintptr) bool {
	var pcs [64]uintptr
	for skip := 0; ; skip += len(pcs) {
		n := runtime.Callers(skip, pcs[:])
		if slices.Contains(pcs[:n], mark) {
			return true
		}
		if n < len(pcs) {
			return false
		}
	}
}

// InCallback reports whether the caller runs in a user's callback, of any cluster.
func InCallback() bool { return activeCallbacks.Load() > 0 && isOnStack(callbackMark) }

// HasTurn reports whether the caller runs in WithTurn. No other scripted request can run meanwhile.
func HasTurn() bool { return activeCallbacks.Load() > 0 && isOnStack(turnMark) }

// IsBlockedByCaller reports whether the caller runs on the loop, or may be the callback that the loop
// waits for.
func (l *loop) IsBlockedByCaller() bool {
	return isOnStack(loopMark) || (l.inCallback.Load() && InCallback())
}
