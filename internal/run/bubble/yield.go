package bubble

import (
	"runtime"
	"slices"
	"strings"
	"time"
)

const (
	// YieldLimit is the real time after which Yield stops waiting for goroutines that keep running.
	YieldLimit = time.Second
	// minLooks keeps a program that is starved of CPU from reaching YieldLimit at once.
	minLooks = 10
	// lockGrace is the real time in which a goroutine outside the bubble may release a shared mutex.
	lockGrace = 20 * time.Millisecond
)

// Yield waits until every other goroutine of the caller's bubble is blocked, and reports false if that
// takes too long. Unlike Settle, it accepts a wait for a mutex, and another goroutine may call
// synctest.Wait meanwhile. Unlike a sleep, it does not move the clock. It costs more than both,
// because it takes a dump of all goroutines.
func Yield() bool {
	id, began := Current(), RealNow()
	for looks := 1; ; looks++ {
		spin(min(time.Duration(looks*looks)*50*time.Microsecond, lockGrace))
		s, waited := snapshotOf(id, dump()), RealNow().Sub(began)
		isBusy := slices.ContainsFunc(s.waiting(busy), func(g goroutine) bool { return !g.yields() })
		if !isBusy && (len(s.blockers()) == 0 || waited > lockGrace) {
			return true
		}
		if waited > YieldLimit && looks >= minLooks {
			return false
		}
	}
}

func (g goroutine) yields() bool { return strings.Contains(g.stack, "/run/bubble.Yield(") }

// spin lets other goroutines run for d of real time. A bubble has no timer for that.
func spin(d time.Duration) {
	for began := RealNow(); RealNow().Sub(began).Abs() < d; {
		runtime.Gosched()
	}
}
