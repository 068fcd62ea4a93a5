//go:build faketime && linux && !nonlinux

package watchdog

import (
	"slices"
	"syscall"
	"time"
)

const (
	checkInterval = 500 * time.Millisecond
	// stallLimit is the time without a heartbeat after which the watchdog explains the stall.
	stallLimit = 10 * time.Second
	// timeoutGrace lets a test whose clock moves report its timeout itself.
	timeoutGrace = time.Second
	// deadlockChecks is how many consecutive checks must find all threads asleep. A single check could
	// miss a thread that was woken and has not run yet.
	deadlockChecks = 4
	// abortLimit is how long a test may print nothing after SIGABRT, which it may have caught.
	abortLimit = 3 * time.Second
	// unbufferedReads is enough for a panic with the stack of one goroutine.
	unbufferedReads = 5000
)

// A watcher is the state of the watchdog.
type watcher struct {
	test     process
	timeout  Timeout
	stall    stall
	killAt   time.Duration // 0 until the test is aborted
	isMuted  bool          // the stacks of the aborted test would only bury the explanation
	finding  string        // the explanation of a timeout, which the output ends with
	reads    int           // of the barrier
	isLifted bool
	buf      [outputPipeSize]byte // a smaller one could split a header
}

// A stall is the time since the latest heartbeat.
type stall struct {
	length time.Duration // counts checks, so that a suspended machine adds nothing
	asleep int           // see deadlockChecks
}

// watch returns when the test has ended.
func watch(test process) {
	w := &watcher{test: test}
	open := []int{rawStderrFD, rawStdoutFD, barrierFD, heartbeatsFD} // the output is read before the test's end
	nextCheck := Monotonic() + checkInterval
	for len(open) > 0 {
		if fd := Poll(max(nextCheck-Monotonic(), 0), open...); fd >= 0 && !w.read(fd) {
			open = slices.DeleteFunc(open, func(other int) bool { return other == fd })
		}
		// A program that the test has executed in its place keeps only the pipes for its output.
		if now := Monotonic(); now >= nextCheck {
			nextCheck = now + checkInterval
			if slices.Contains(open, heartbeatsFD) && syscall.Getppid() == test.pid {
				w.check(now)
			}
		}
	}
	if w.finding != "" {
		printError("\n" + w.finding)
	}
}

// read handles the input of a pipe, and reports whether the pipe is still open.
func (w *watcher) read(fd int) bool {
	if fd == heartbeatsFD {
		n, _ := syscall.Read(fd, memoryOf(&w.timeout))
		w.stall = stall{}
		if n <= 0 {
			w.liftBarrier()
		}
		return n > 0
	}
	n, _ := syscall.Read(fd, w.buf[:])
	if n <= 0 {
		return false
	}
	if fd == barrierFD {
		w.reads++
		if w.reads == unbufferedReads {
			w.liftBarrier()
		}
		return true
	}
	if w.killAt != 0 {
		w.killAt = Monotonic() + abortLimit
	}
	switch output := withoutHeaders(string(w.buf[:n])); {
	case w.isMuted:
	case fd == rawStdoutFD:
		writeAll(stdoutFD, output)
	default:
		writeAll(stderrFD, output)
	}
	return true
}

// liftBarrier undoes newUnbufferedPipe. The runtime prints a stack in hundreds of writes, so those of
// all goroutines would take a minute. It also closes our write end, so that the pipe can end.
func (w *watcher) liftBarrier() {
	if w.isLifted {
		return
	}
	w.isLifted = true
	_, _ = fcntl(barrierWriterFD, syscall.F_SETFL, 0)
	_, _ = fcntl(barrierWriterFD, syscall.F_SETPIPE_SZ, 64<<10)
	_ = syscall.Close(barrierWriterFD)
}

func (w *watcher) check(now time.Duration) {
	switch {
	case w.killAt != 0:
		if now >= w.killAt {
			_ = syscall.Kill(w.test.pid, syscall.SIGKILL)
		}
	case w.test.isSuspendedOrDebugged():
		w.stall = stall{}
	case w.timeout.IsOver(now - timeoutGrace):
		// The log of a busy loop can bury an earlier explanation, and the stacks bury this one.
		w.finding = explainStall(w.stall.length, w.test)
		printError(w.finding + "panic: " + w.timeout.Message() + "\n\n")
		w.abort()
	default:
		w.checkStall()
	}
}

func (w *watcher) checkStall() {
	w.stall.length += checkInterval
	if w.stall.length < stallLimit {
		return
	}
	if w.stall.length == stallLimit {
		printError(explainStall(stallLimit, w.test))
	}
	w.stall.asleep++
	if !isDeadlocked(w.test.stacks()) {
		w.stall.asleep = 0
	}
	if w.stall.asleep == deadlockChecks {
		printError("fakekafka: ending the test, because every goroutine is blocked and the clock cannot move again\n")
		w.isMuted = true
		w.abort()
	}
}

// abort makes the test's runtime print all stacks and exit. Many services catch SIGQUIT.
func (w *watcher) abort() {
	w.killAt = Monotonic() + abortLimit
	_ = syscall.Kill(w.test.pid, syscall.SIGABRT)
}

func printError(text string) { writeAll(stderrFD, []byte(text)) }
