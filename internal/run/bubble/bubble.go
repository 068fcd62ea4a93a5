// Package bubble detects testing/synctest bubbles, runs tests in them, and explains why the time
// of a bubble has stopped.
//
// Time in a bubble advances only while all of its goroutines are durably blocked, which a wait for
// a mutex, a socket or a channel from outside the bubble is not. The runtime has no API for this
// state, so the package reads goroutine dumps. If their format changes, a freeze goes unreported.
package bubble

import (
	"runtime"
	"testing/synctest"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// Active reports whether the calling goroutine is in a bubble.
func Active() bool { return faketime.InBubble() }

// EmptyPools drops the items of every sync.Pool. Call it after abandoning a bubble: libraries keep
// channels in global pools, and using a bubble's channel outside of it ends the program.
func EmptyPools() {
	runtime.GC()
	runtime.GC() // a pool releases its items at the second collection
}

// Settle waits until every other goroutine of the caller's bubble is durably blocked. It returns
// at once outside a bubble, and while another goroutine is in synctest.Wait.
func Settle() {
	if !Active() {
		return
	}
	defer func() { _ = recover() }() // concurrent calls of Wait panic
	synctest.Wait()
}
