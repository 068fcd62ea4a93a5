//go:build faketime && linux && !nonlinux

package faketime

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// A pace keeps the clock from running faster than real time.
type pace struct {
	until          time.Duration // a value of watchdog.Monotonic
	followsTraffic bool
	atLimit        func()
}

// Pace keeps the clock from running faster than real time until end is called. After limit of real
// time, it ends by itself and calls atLimit, which may be nil.
func Pace(limit time.Duration, atLimit func()) (end func()) {
	return (&pace{until: watchdog.Monotonic() + limit, atLimit: atLimit}).begin()
}

// PaceCalls is Pace for a user's function, which may send many requests on connections that we do not
// know. Its limit is PaceLimit after the last byte on any TCP connection to another process.
func PaceCalls(atLimit func()) (end func()) {
	return (&pace{until: watchdog.Monotonic() + PaceLimit, followsTraffic: true, atLimit: atLimit}).begin()
}

func (p *pace) begin() (end func()) {
	if InBubble() {
		return func() {}
	}
	clock.Lock()
	defer clock.Unlock()
	if len(clock.paces) == 0 && clock.sockets.followsPaces() {
		clock.sockets.refresh(false)
	}
	clock.paces[p] = true
	if !p.followsTraffic {
		clock.sockets.wasWrapped = true
	}
	tickSoon()
	return func() {
		clock.Lock()
		defer clock.Unlock()
		p.end()
	}
}

// end may be called more than once. The caller holds the lock.
func (p *pace) end() {
	if !clock.paces[p] {
		return
	}
	delete(clock.paces, p)
	if len(clock.paces) > 0 {
		return
	}
	if clock.sockets.followsPaces() {
		clock.sockets.refresh(true)
	} else {
		clock.sockets.wasPaced, clock.sockets.isPaceUnseen = true, true
	}
	cancelTickSoon()
}

// isWrapperWaiting reports whether a call of Pace is active, as opposed to one of PaceCalls. The
// caller holds the lock.
func isWrapperWaiting() bool {
	for p := range clock.paces {
		if !p.followsTraffic {
			return true
		}
	}
	return false
}

// expirePaces ends those that have reached their limit. The caller holds the lock.
func expirePaces(now time.Duration) {
	for p := range clock.paces {
		if isLong := p.until-now < PaceLimit-time.Second; isLong && p.followsTraffic {
			clock.sockets.refresh(true) // a connection may be closed again before the limit
		}
		if now >= p.until && p.followsTraffic {
			clock.sockets.scan(true)
			p.until = now + PaceLimit - clock.sockets.sinceOutsideTraffic()
		}
		if now < p.until {
			continue
		}
		p.end()
		if p.atLimit != nil {
			go p.atLimit()
		}
	}
}
