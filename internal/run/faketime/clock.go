//go:build faketime && linux && !nonlinux

package faketime

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// Enabled reports whether the program runs on the clock of the build tag.
const Enabled = true

// These are virtual times.
const (
	// requestTime is the duration of each request, so that a loop of requests lets the clock move.
	requestTime = 100 * time.Microsecond
	// idleStep is the time between two ticks if nothing outside the runtime is known to be at work. It
	// bounds the jump for bytes in flight that NoteTransfer has not announced.
	idleStep = 500*time.Millisecond - offRound
	// minStep and maxStep bound the time between the other ticks.
	minStep, maxStep = time.Microsecond, 10*time.Millisecond - offRound
	// offRound keeps our timers from being due with a test's round ones. runtime.NumGoroutine would
	// then count their goroutines.
	offRound = 1009 * time.Nanosecond
)

// These are real times.
const (
	// realStep is the longest time for which a tick waits.
	realStep = time.Millisecond
	// upkeepInterval is the time between two heartbeats, checks of the real timers, and checks of the heap.
	upkeepInterval = 10 * time.Millisecond
)

// clock is the state of the package. It uses timers and no goroutine, which a test's check for leaked
// goroutines would report.
var clock struct {
	sync.Mutex
	tick       *time.Timer
	isTickSoon bool        // the next tick is due within maxStep
	idleUntil  time.Time   // the end of the latest tick's idleStep; zero if it chose a shorter step
	repoll     *time.Timer // see Latency
	poller     int         // the descriptor of the runtime's network poller, or -1

	nextUpkeep time.Duration // a value of watchdog.Monotonic
	real       realTimers
	paces      map[*pace]bool
	sockets    socketTable
	flights    flights

	preemptions int64 // of all threads; see awaitPreemptedThreads
}

func init() {
	useOneProcessor()
	ballast = make([]byte, ballastSize)
	clock.paces = map[*pace]bool{}
	clock.real.due = map[*func()]time.Duration{}
	clock.sockets.seen, clock.sockets.unpaced = map[string]Mark{}, map[string]Mark{}
	clock.tick = time.AfterFunc(idleStep, tick) // the first timer also creates the poller
	clock.repoll = time.AfterFunc(maxStep, func() {})
	clock.poller = findDescriptor("eventpoll", 0)
	hasPoller := removeWakeups() == nil
	prepareOutput()
	for _, line := range Warnings(runtime.Version(), hasPoller) {
		fmt.Fprintln(os.Stderr, "fakekafka: warning: "+line)
	}
	clock.sockets.scan(true) // inherited sockets are not the test's
	adaptTestFlags()
}

// removeWakeups removes the descriptor with which the runtime interrupts a blocking poll. Only such a
// poll resets it, and on this clock the runtime has none. After one wakeup, awaitNetwork would
// therefore never wait again, and a paced clock would run many times slower than real time.
// It fails unless both descriptors were found.
func removeWakeups() error {
	return unix.EpollCtl(clock.poller, unix.EPOLL_CTL_DEL, findDescriptor("eventfd", clock.poller), nil)
}

// findDescriptor returns the first descriptor of a kind from a number on, or -1.
func findDescriptor(kind string, from int) int {
	for _, fd := range watchdog.Numbers(descriptors) {
		if target, _ := os.Readlink(descriptors + "/" + strconv.Itoa(fd)); fd >= from && target == "anon_inode:["+kind+"]" {
			return fd
		}
	}
	return -1
}

// tick runs when all other goroutines are blocked, except those whose timers are due with it.
func tick() {
	clock.Lock()
	defer clock.Unlock()
	now := noteProgress()
	refreshAtTick()
	expirePaces(now)
	step := idleStep
	switch {
	case clock.flights.check(&clock.sockets, now):
		awaitNetwork()
		step = minStep // the kernel does not depend on our timers
	case len(clock.paces) > 0: // the server may wait for a lock whose holder sleeps, so the clock must move
		step = min(max(awaitNetwork(), minStep), maxStep)
	default:
		awaitPreemptedThreads()
	}
	scheduleTick(step)
}

// scheduleTick sets the time of the next tick. The caller holds the lock.
func scheduleTick(step time.Duration) {
	clock.isTickSoon, clock.idleUntil = step <= maxStep, time.Time{}
	if !clock.isTickSoon {
		clock.idleUntil = time.Now().Add(step)
	}
	clock.tick.Reset(step)
}

// tickSoon makes the next tick precede any long jump. The caller holds the lock.
func tickSoon() {
	if !clock.isTickSoon {
		clock.isTickSoon = true
		clock.tick.Reset(minStep)
	}
}

// cancelTickSoon undoes tickSoon for a pace that has ended before the tick. Each step of the clock
// takes CPU time. The caller holds the lock.
func cancelTickSoon() {
	if !clock.idleUntil.IsZero() && !clock.flights.isUrgent() {
		clock.isTickSoon = false
		clock.tick.Reset(time.Until(clock.idleUntil))
	}
}

// awaitNetwork waits until a socket has an event for the runtime, for at most realStep. It returns the
// real time that has passed.
func awaitNetwork() time.Duration {
	began := watchdog.Monotonic()
	watchdog.Poll(realStep, clock.poller)
	return watchdog.Monotonic() - began
}

// noteProgress is called after the clock has moved. It returns the real time. The caller holds the lock.
func noteProgress() time.Duration {
	useOneProcessor()
	now := watchdog.Monotonic()
	if now >= clock.nextUpkeep {
		clock.nextUpkeep = now + upkeepInterval
		clock.real.run(now)
		collectEarly()
	}
	return now
}

// Latency lets the time of one request pass. Call it in each operation that an application may repeat
// without a pause, because such a loop would stop the clock.
func Latency() {
	if InBubble() {
		runtime.Gosched() // with the tag, nothing preempts two goroutines that keep waking each other
		return
	}
	useOneProcessor()
	time.Sleep(requestTime)
	clock.Lock()
	defer clock.Unlock()
	noteProgress()
	// The runtime skips its poll while another thread is in one, so it can miss a response. It polls
	// again at this timer.
	clock.repoll.Reset(maxStep)
}
