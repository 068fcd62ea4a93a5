package broker

import (
	"time"

	"github.com/fakekafka/fakekafka/groups"
)

// NextEffectiveTimer returns the first timer that would change something if time were skipped, and
// a function that fires it. It runs on the loop.
func (co *coordinator) NextEffectiveTimer() (t groups.Timer, fire func(now time.Time), ok bool) {
	sh, t, ok := co.nextTimer(func(sh *shard, t groups.Timer) bool { return !t.IO && !sh.Idle(t) && !co.keptAlive(t) })
	return t, func(now time.Time) {
		co.apply(now, sh, sh.Tick(now))
		co.apply(now, sh, sh.Flush(now))
	}, ok
}

// NextBlockingTimer returns the first timer that waits for a live client. It runs on the loop.
func (co *coordinator) NextBlockingTimer() (groups.Timer, bool) {
	_, t, ok := co.nextTimer(func(_ *shard, t groups.Timer) bool { return co.blocks(t) })
	return t, ok
}

// TimeSkipped renews the sessions of live members and extends long polls by d. It runs on the loop.
func (co *coordinator) TimeSkipped(now time.Time, d time.Duration) {
	for _, p := range co.order {
		sh := co.shards[p]
		sh.ShiftWaits(d)
		sh.TouchAll(now, co.living)
	}
}
