//go:build faketime && linux && !nonlinux

package faketime

import (
	"bytes"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// The runtime's monitor thread also polls the network, and the runtime moves its clock without regard to
// that thread. If a busy machine preempts it after a poll, the goroutines that it has found stay blocked
// while minutes pass for the others.

const (
	threads = "/proc/self/task"
	// monitorLimit is the real time after which the clock stops waiting for the monitor thread.
	monitorLimit = time.Second
)

// monitor follows the runtime's monitor thread.
type monitor struct {
	stat        string // the path of its file in /proc, or ""
	preemptions int64  // of all threads, before it was last seen asleep
}

// findMonitor relies on the runtime starting that thread first. Linux lists threads in order of creation.
func findMonitor() monitor {
	all := watchdog.Numbers(threads)
	if len(all) < 2 {
		return monitor{}
	}
	return monitor{stat: threads + "/" + strconv.Itoa(all[1]) + "/stat"}
}

// await waits until the monitor thread sleeps, if it may have been preempted. It is also runnable after
// most system calls, so waiting every time would make the clock slow on a busy machine.
func (m *monitor) await() {
	var usage unix.Rusage
	if unix.Getrusage(unix.RUSAGE_SELF, &usage) != nil || int64(usage.Nivcsw) == m.preemptions {
		return
	}
	m.preemptions = int64(usage.Nivcsw)
	for end := watchdog.Monotonic() + monitorLimit; m.isRunnable() && watchdog.Monotonic() < end; {
		watchdog.Poll(50*time.Microsecond, -1) // poll ignores a negative descriptor
	}
}

func (m *monitor) isRunnable() bool {
	stat, _ := os.ReadFile(m.stat)
	state := stat[bytes.LastIndexByte(stat, ')')+1:] // it follows the thread's name
	return bytes.HasPrefix(state, []byte(" R"))
}
