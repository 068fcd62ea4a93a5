// Package faketime makes Go's build tag faketime usable for tests. Without the tag, it does nothing.
//
// With the tag, the runtime moves its clock to the next timer as soon as all threads are idle and one
// poll of the network finds nothing. It does not wait for the kernel or for another process. This
// package therefore always has a timer of its own, the tick. While something outside the runtime is
// at work, each tick waits in real time, and the next one is due after the time that it has waited.
//
// The functions that control the clock do nothing in a testing/synctest bubble, which has its own.
//
// This is the only package that knows whether time is virtual, so it also has the rules for dates
// in a bubble. It depends on the runtime's internals; add no further use of them. The folder
// watchdog is a separate package, because it must be initialized before package os. overlap.go of
// package transport keeps kafka-go from spinning on this clock.
package faketime

import (
	"time"

	_ "github.com/fakekafka/fakekafka/internal/run/faketime/watchdog" // it also rejects other systems
)

// PaceLimit is the real time after the last byte at which the clock stops waiting for a server.
const PaceLimit = 5 * time.Second

// A Mark is a moment in the history of the connections of this process.
type Mark int
