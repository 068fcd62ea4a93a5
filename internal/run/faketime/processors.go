//go:build faketime && linux && !nonlinux

package faketime

import (
	"runtime"
	"runtime/metrics"
)

// A garbage collection on several processors can hang. It repeats a missed preemption only after a
// timeout, and the clock stands still meanwhile. We cannot keep a library from raising GOMAXPROCS, and
// undo that only at the next request or tick. No collection must start in between, so this file
// collects well before the runtime would.

// useOneProcessor undoes a call of runtime.GOMAXPROCS by the test or a library.
func useOneProcessor() {
	if runtime.GOMAXPROCS(0) != 1 {
		runtime.GOMAXPROCS(1)
	}
}

// ballast gives even a small heap megabytes of room between our collection and the runtime's. Nothing
// touches its pages, so they take no memory.
var ballast []byte

const ballastSize = 32 << 20

// collectEarly collects the garbage if the heap is halfway to the runtime's goal.
func collectEarly() {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/goal:bytes"}}
	metrics.Read(samples)
	live, used, goal := samples[0].Value.Uint64(), samples[1].Value.Uint64(), samples[2].Value.Uint64()
	if used > live/2+goal/2 {
		runtime.GC()
	}
	runtime.KeepAlive(ballast)
}
