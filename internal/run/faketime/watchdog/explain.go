//go:build faketime && linux && !nonlinux

package watchdog

import (
	"runtime"
	"slices"
	"strconv"
	"time"
)

// A stack has the calls of a thread, innermost first.
type stack []runtime.Frame

func (s stack) calls(prefixes ...string) bool {
	return slices.ContainsFunc(s, func(f runtime.Frame) bool { return hasPrefix(f.Function, prefixes...) })
}

// awaitsSignals reports whether this is the thread that the first call of signal.Notify starts. It
// never ends, and the runtime counts it as running.
func (s stack) awaitsSignals() bool { return s.calls("os/signal.signal_recv") }

// awaitsProcessors reports whether the garbage collector waits for another processor, with a timeout
// that cannot expire.
func (s stack) awaitsProcessors() bool { return s.calls("runtime.forEachP") && s.isIdle() }

// isIdle reports whether the thread is the runtime's monitor, or waits for another thread.
func (s stack) isIdle() bool {
	return s.calls("runtime.sysmon", "runtime.futexsleep", "runtime.notesleep", "runtime.notetsleep", "runtime.usleep")
}

// isDeadlocked reports whether the clock has stopped for good, and nothing runs.
func isDeadlocked(stacks []stack) bool {
	isCollectorStuck := slices.ContainsFunc(stacks, stack.awaitsProcessors)
	isWorking := func(s stack) bool {
		isStuckSweeper := isCollectorStuck && s.calls("runtime.bgsweep")
		return !s.isIdle() && !isStuckSweeper
	}
	return (isCollectorStuck || slices.ContainsFunc(stacks, stack.awaitsSignals)) && !slices.ContainsFunc(stacks, isWorking)
}

// explainStall returns the notice for a clock that has stopped.
func explainStall(length time.Duration, test process) string {
	const samples = 20 // one may catch a busy thread in the scheduler or the garbage collector
	var causes string
	for i := 0; i < samples && causes == ""; i++ {
		Poll(5*time.Millisecond, -1)
		causes = causesIn(test.stacks())
	}
	return "fakekafka: the virtual clock of the build tag faketime has not moved for " + length.String() + " of real time.\n" +
		"    signal.Notify, a blocking system call or a busy loop stops the clock. A long computation or build only delays it.\n" +
		causes
}

func causesIn(stacks []stack) (text string) {
	for _, s := range stacks {
		switch {
		case s.awaitsSignals():
			text += "    The program has called signal.Notify or signal.NotifyContext. Move that call to main, or remove the tag.\n" +
				list("These functions contain such a call:", callsOf("os/signal.Notify", "os/signal.NotifyContext"))
		case s.awaitsProcessors():
			text += "    The program has raised GOMAXPROCS, and the garbage collector hangs. Move that call to main, or remove the tag.\n"
		case s.isIdle():
		case s.calls("syscall.Syscall", "syscall.RawSyscall"):
			text += list("A goroutine is in a system call:", s)
		default:
			text += list("A goroutine is running:", s)
		}
	}
	return text
}

// list returns a heading and the frames that can help a user, or "" if there are none.
func list(heading string, frames []runtime.Frame) string {
	const maxFrames = 16
	frames = slices.DeleteFunc(slices.Clone(frames), func(f runtime.Frame) bool {
		return f.Function == "" || hasPrefix(f.Function, "runtime.", "internal/", "syscall.", "os/signal.", "testing.", "testing/")
	})
	if len(frames) == 0 {
		return ""
	}
	text := "    " + heading + "\n"
	for _, f := range frames[:min(len(frames), maxFrames)] {
		text += "        " + f.Function + "\n            " + f.File + ":" + strconv.Itoa(f.Line) + "\n"
	}
	return text
}
