//go:build faketime && linux && !nonlinux

package faketime

import (
	"bytes"
	"os"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// The runtime can move its clock while one of its threads has polled the network and has yet to wake the
// goroutines that it has found. If a busy machine preempts that thread, they stay blocked while minutes
// pass for the others.

const (
	threads = "/proc/self/task"
	// threadLimit is the real time after which the clock stops waiting for other threads.
	threadLimit = time.Second
)

// awaitPreemptedThreads waits until the other threads sleep, if any has been preempted since the last
// call. Waiting every time would make the clock slow on a busy machine. The caller holds the lock.
func awaitPreemptedThreads() {
	var usage unix.Rusage
	if unix.Getrusage(unix.RUSAGE_SELF, &usage) != nil || int64(usage.Nivcsw) == clock.preemptions {
		return
	}
	clock.preemptions = int64(usage.Nivcsw)
	awaited := watchdog.Numbers(threads)
	for end := watchdog.Monotonic() + threadLimit; watchdog.Monotonic() < end; {
		awaited = slices.DeleteFunc(awaited, isOwnOrAsleep)
		if len(awaited) == 0 {
			return
		}
		watchdog.Poll(50*time.Microsecond, -1) // poll ignores a negative descriptor
	}
}

func isOwnOrAsleep(thread int) bool {
	if thread == unix.Gettid() {
		return true
	}
	stat, _ := os.ReadFile(threads + "/" + strconv.Itoa(thread) + "/stat")
	state := stat[bytes.LastIndexByte(stat, ')')+1:] // it follows the thread's name
	return !bytes.HasPrefix(state, []byte(" R"))
}
