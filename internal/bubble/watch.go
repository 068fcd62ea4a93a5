package bubble

import (
	"slices"
	"time"
)

// limits says how long nothing may run in a stalled bubble before it counts as frozen. Nothing
// shows whether a wait will end, so each limit is a trade between a false alarm and a late report.
type limits struct {
	interval   time.Duration // between snapshots
	clientLock time.Duration // the holder is in the same bubble
	other      time.Duration
	sharedLock time.Duration // the holder may be a goroutine that is running outside the bubble
}

var defaultLimits = limits{interval: time.Second, clientLock: 2 * time.Second, other: 5 * time.Second, sharedLock: 15 * time.Second}

func (l limits) of(s Snapshot) time.Duration {
	switch {
	case s.Locked() && !slices.ContainsFunc(s.blockers(), func(g goroutine) bool { return obstacleOf(g).code == nil }):
		return l.clientLock
	case s.othersBusy && len(s.waiting(lock, outside)) > 0:
		return l.sharedLock
	}
	return l.other
}

// watch returns when done is closed or the bubble is frozen. It counts intervals instead of reading
// the clock, so a process that is suspended or starved of CPU does not reach a limit sooner.
func (l limits) watch(id func() ID, done <-chan struct{}) (s Snapshot, frozenFor time.Duration) {
	var still time.Duration
	for {
		timer := time.NewTimer(l.interval)
		// Equal snapshots do not prove that nothing ran: a loop may return to the same wait.
		ran := func() bool { return false }
		if s.stalled() {
			ran = traceRuns(s.goroutines)
		}
		select {
		case <-done:
			timer.Stop()
			ran()
			return s, 0
		case <-timer.C:
		}
		previous := s
		moved := ran()
		if s = Inspect(id()); moved || !s.stalled() || !s.Equal(previous) {
			still = 0
		} else if still += l.interval; still >= l.of(s) {
			return s, still
		}
	}
}
