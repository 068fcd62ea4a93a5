package bubble

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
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
	case slices.ContainsFunc(s.waiting(outside), func(g goroutine) bool { return g.blockedIn(goMetrics) }):
		return l.clientLock // that goroutine never ends, and its tick restarts the count every 5 s
	case s.Locked() && !slices.ContainsFunc(s.blockers(), func(g goroutine) bool { return obstacleOf(g).code == nil }):
		return l.clientLock
	case s.othersBusy && len(s.waiting(lock, outside)) > 0:
		return l.sharedLock
	}
	return l.other
}

// WatchInRealTime is for a goroutine that watches a bubble from outside. With the build tag faketime,
// its timers would otherwise expire as soon as the bubble waits for a socket. The tag's clock stands
// still while a bubble runs, so end moves it, which lets the timeouts in real time expire.
func WatchInRealTime() (end func()) {
	endPace := faketime.Pace(time.Hour, nil)
	return func() {
		endPace()
		faketime.Latency()
	}
}

// watch returns when done is closed or the bubble is frozen.
func (l limits) watch(id func() ID, done <-chan struct{}) (s Snapshot, frozenFor time.Duration) {
	w := watcher{limits: l}
	defer WatchInRealTime()()
	for frozenFor == 0 {
		var started <-chan map[uint64]bool
		if w.last.stalled() || w.polling > 0 {
			started = scheduled(l.interval)
		}
		select {
		case <-done:
			return Snapshot{}, 0
		case <-time.After(l.interval):
		}
		if started == nil {
			w.last = Inspect(id())
		} else {
			ran := <-started
			frozenFor = w.observe(Inspect(id()), ran)
		}
	}
	return w.last, frozenFor
}

// watcher decides whether a bubble is frozen. It counts intervals instead of reading the clock, so
// a process that is suspended or starved of CPU does not reach a limit sooner.
type watcher struct {
	limits
	last    Snapshot
	still   time.Duration // for which nothing has run
	polling time.Duration // for which a Kafka client has waited for a socket, and the test for time
}

// observe takes the snapshot after an interval and the goroutines that ran in it. It returns for how
// long the bubble has been frozen, or 0.
func (w *watcher) observe(s Snapshot, ran map[uint64]bool) time.Duration {
	previous := w.last
	w.last = s
	active := slices.DeleteFunc(slices.Clone(s.goroutines), func(g goroutine) bool { return !ran[g.id] && g.wait() != busy })
	if len(active) > 0 || !s.stalled() || !s.Equal(previous) {
		w.still = 0
	} else if w.still += w.interval; w.still >= w.of(s) {
		return w.still
	}
	// A consumer on a real socket runs after each fetch, but never lets time advance.
	if slices.ContainsFunc(active, goroutine.drivesTest) {
		w.polling = 0
	} else if slices.ContainsFunc(s.waiting(socket), goroutine.inKafkaClient) {
		if w.polling += w.interval; w.polling >= w.other {
			return w.polling
		}
	}
	return 0
}
