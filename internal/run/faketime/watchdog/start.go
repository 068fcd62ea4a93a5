//go:build faketime && linux && !nonlinux

package watchdog

import (
	"runtime"
	"strconv"
	"syscall"
	"time"
)

// roleVariable is set only for the watchdog. Its value is the test's codeAddress.
const roleVariable = "FAKEKAFKA_WATCHDOG"

// The watchdog's descriptors.
const (
	heartbeatsFD = 3 + iota
	rawStdoutFD
	rawStderrFD
	stdoutFD
	stderrFD
	barrierFD
	barrierWriterFD // see watcher.liftBarrier
)

// Processors is the value that GOMAXPROCS had at the start of the program.
var Processors int

// CrashBarrier is a pipe for debug.SetCrashOutput. It holds one write, and the watchdog reads it only
// after all other output. A test that panics then cannot exit before its message is printed.
var CrashBarrier int

// outputPipeSize is the largest size that Linux allows by default.
const outputPipeSize = 1 << 20

// heartbeats is the test's end of the pipe to the watchdog.
var heartbeats int

func init() {
	// With more processors, the runtime's sweeper can spin forever, and the clock can move while
	// another thread polls the network.
	Processors = runtime.GOMAXPROCS(1)

	address, isWatchdog := syscall.Getenv(roleVariable)
	switch {
	case isWatchdog:
		code, _ := strconv.ParseUint(address, 10, 64)
		watch(process{pid: syscall.Getppid(), codeOffset: uintptr(code) - codeAddress()})
		syscall.Exit(0)
	case hasRaceDetector:
		exitWith("the build tag faketime does not work with -race, which stops the virtual clock; " +
			"run once with -race and without the tag, and once with CGO_ENABLED=0 and the tag")
	case runtime.NumCgoCall() > 0: // a runtime with cgo has called C by now
		exitWith("the build tag faketime does not work with cgo, which stops the virtual clock; set CGO_ENABLED=0, or remove the tag")
	}
	start()
}

// start starts the watchdog, and redirects the output.
//
// The runtime puts a header before each write to the descriptors 1 and 2. Package os therefore gets
// copies of them. The two become pipes to the watchdog, for what the runtime prints itself.
func start() {
	// Linux's security module Yama would keep a child from reading the stacks of its parent.
	const setPtracer = 0x59616d61
	const closed = ^uintptr(0)

	beats, barrier := newPipe(), newUnbufferedPipe()
	rawStdout, rawStderr := newLargePipe(), newLargePipe()
	pid, err := syscall.ForkExec("/proc/self/exe", []string{"fakekafka-watchdog"}, &syscall.ProcAttr{
		Env: []string{roleVariable + "=" + strconv.FormatUint(uint64(codeAddress()), 10), "GOMAXPROCS=1"},
		Files: []uintptr{
			closed, closed, closed,
			heartbeatsFD: uintptr(beats.read), rawStdoutFD: uintptr(rawStdout.read), rawStderrFD: uintptr(rawStderr.read),
			stdoutFD: 1, stderrFD: 2, barrierFD: uintptr(barrier.read), barrierWriterFD: uintptr(barrier.write),
		},
		Sys: &syscall.SysProcAttr{Setsid: true}, // it must outlive a signal from the terminal, to print the stacks
	})
	must(err)
	_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, setPtracer, uintptr(pid), 0) // fails without Yama

	heartbeats = beats.write
	must(syscall.SetNonblock(heartbeats, true))
	must(syscall.Close(beats.read))
	CrashBarrier = barrier.write
	must(syscall.Close(barrier.read))
	syscall.Stdout, syscall.Stderr = rawStdout.replace(1), rawStderr.replace(2)
}

func must(err error) {
	if err != nil {
		exitWith("the build tag faketime needs a watchdog process, which cannot start from /proc/self/exe: " + err.Error() + "; remove the tag")
	}
}

type pipe struct{ read, write int }

func newPipe() pipe {
	var fds [2]int
	must(syscall.Pipe2(fds[:], syscall.O_CLOEXEC))
	return pipe{fds[0], fds[1]}
}

func newLargePipe() pipe {
	p := newPipe()
	_, _ = fcntl(p.write, syscall.F_SETPIPE_SZ, outputPipeSize) // beyond the user's limit, it keeps its size
	return p
}

// newUnbufferedPipe returns a pipe that holds only one write, if the kernel has such pipes.
func newUnbufferedPipe() pipe {
	p := newPipe()
	_, _ = fcntl(p.write, syscall.F_SETFL, syscall.O_DIRECT)
	_, _ = fcntl(p.write, syscall.F_SETPIPE_SZ, 1)
	return p
}

// replace moves the write end of the pipe to fd, and returns a copy of what fd was before.
func (p pipe) replace(fd int) int {
	saved, err := fcntl(fd, syscall.F_DUPFD_CLOEXEC, 3)
	must(err)
	must(syscall.Dup3(p.write, fd, 0))
	must(syscall.Close(p.write))
	must(syscall.Close(p.read))
	return saved
}

// Timeout is the limit of go test. Its zero value means none.
type Timeout struct {
	Length time.Duration
	End    time.Duration // a value of Monotonic
}

// IsOver reports whether the timeout has ended at a value of Monotonic.
func (t Timeout) IsOver(now time.Duration) bool { return t.Length > 0 && now >= t.End }

// Message returns the text of the panic at a timeout. Only package testing knows the running tests.
func (t Timeout) Message() string {
	return "test timed out after " + t.Length.String() + "\n\twith the build tag faketime, only the output of -v shows which tests are running"
}

// Heartbeat notifies the watchdog that the clock is moving, and sends it the current timeout.
func Heartbeat(t Timeout) {
	_, _ = syscall.Write(heartbeats, memoryOf(&t)) // the test continues without a watchdog
}
