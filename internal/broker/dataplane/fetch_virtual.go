package dataplane

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// adaptToVirtualTime prepares a fetch on the clock of the build tag faketime.
//
// It slows down a client that fetches in a loop without getting records, which would make that clock
// slower than real time. For example, franz-go 1.22.3 does not back off after FENCED_LEADER_EPOCH if its
// position has no leader epoch. It repeats the fetch until it has refreshed its metadata.
func (f *fetchOp) adaptToVirtualTime() {
	const maxSpins, spinDelay = 100, 10 * time.Millisecond
	f.maxWait = f.r.Session.WaitInRealTime(f.maxWait)
	if f.spins > maxSpins && !faketime.InBubble() {
		time.Sleep(spinDelay)
	}
}
