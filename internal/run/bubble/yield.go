package bubble

import (
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

const (
	// YieldLimit is the real time after which Yield stops waiting for goroutines that keep running.
	YieldLimit = time.Second
	// minLooks keeps a program that is starved of CPU from reaching YieldLimit at once.
	minLooks = 10
	// lockGrace is the real time in which a goroutine outside the bubble may release a shared mutex.
	// A goroutine whose bubble is unknown gets the same time.
	lockGrace = 20 * time.Millisecond
)

// Yield waits until every other goroutine of the caller's bubble is blocked, and reports false if that
// takes too long. Unlike Settle, it accepts a wait for a mutex, and another goroutine may call
// synctest.Wait meanwhile. Unlike a sleep, it does not move the clock. It costs more than both,
// because it takes a dump of all goroutines.
func Yield() bool {
	_, ok := awaitBlocked()
	return ok
}

// IsStalled is Yield, but reports whether a goroutine then keeps the bubble's time from advancing.
func IsStalled() bool {
	s, _ := awaitBlocked()
	return len(s.blockers()) > 0
}

func awaitBlocked() (_ Snapshot, ok bool) {
	self, began := caller(), faketime.RealNow()
	for looks := 1; ; looks++ {
		spin(min(time.Duration(looks*looks)*50*time.Microsecond, lockGrace))
		all, waited := sharedDump(), faketime.RealNow().Sub(began)
		s, collecting := snapshotOf(self.bubble, all), collectingIn(self, all)
		s.goroutines = slices.DeleteFunc(s.goroutines, goroutine.yields)
		isBusy := len(s.waiting(busy)) > 0 || collecting == inBubble
		mayContinue := len(s.blockers()) > 0 || collecting == unknownOrigin
		if !isBusy && (!mayContinue || waited > lockGrace) {
			return s, true
		}
		if waited > YieldLimit && looks >= minLooks {
			return s, false
		}
	}
}

// nextDump is the dump that has yet to begin. It uses only mutexes, because the WaitGroup of package
// singleflight cannot be shared by bubbles.
var nextDump struct {
	mu      sync.Mutex
	take    func() []goroutine // nil if no caller waits for one
	running sync.Mutex         // held by the dump before it, and guards took
	took    time.Duration      // by the latest dump
}

// sharedDump returns a dump that has begun after the call. Parallel bubbles share it, because each dump
// stops the whole program.
func sharedDump() []goroutine {
	d := &nextDump
	d.mu.Lock()
	if d.take == nil {
		d.take = sync.OnceValue(func() []goroutine {
			d.running.Lock()
			defer d.running.Unlock()
			spin(d.took) // other tests get half of the time, and can join
			d.mu.Lock()
			d.take = nil
			d.mu.Unlock()
			began := faketime.RealNow()
			all := dump()
			d.took = min(faketime.RealNow().Sub(began), YieldLimit)
			return all
		})
	}
	take := d.take
	d.mu.Unlock()
	return take()
}

func (g goroutine) yields() bool { return strings.Contains(g.stack, "/run/bubble.awaitBlocked(") }

// spin lets other goroutines run for d of real time. A bubble has no timer for that.
func spin(d time.Duration) {
	for began := faketime.RealNow(); faketime.RealNow().Sub(began).Abs() < d; {
		runtime.Gosched()
	}
}
