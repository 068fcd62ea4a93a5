package groups

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/internal/collections/timerheap"
)

// Deadline returns when Tick is next due. ok is false if no timer is running.
func (s *Shard) Deadline() (at time.Time, ok bool) { return s.ctx.Timers.Deadline() }

// Tick fires the timers that are due at now, one at a time in the order of their deadlines.
// A timer that is set to now while Tick runs waits for the next Tick.
func (s *Shard) Tick(now time.Time) Effects {
	s.ctx.BeginStep(now)
	for t := range s.ctx.Timers.Due(now) {
		t.(*effects.Timer).Fire()
	}
	return s.endStep()
}

// NextTimer returns the earliest timer for which want returns true.
func (s *Shard) NextTimer(want func(Timer) bool) (next Timer, ok bool) {
	first, ok := s.ctx.Timers.First(func(t timerheap.Timer) bool { return want(t.(*effects.Timer).Describe()) })
	if !ok {
		return Timer{}, false
	}
	return first.(*effects.Timer).Describe(), true
}

// IsExpiryCheck reports whether a timer is the periodic check for expired offsets and groups.
func (s *Shard) IsExpiryCheck(t Timer) bool {
	return effects.TimerKind(t.Kind) == effects.ExpirationTimer
}

// NextExpiry returns the first such check that would delete something in the current state. It may omit
// one after until.
func (s *Shard) NextExpiry(until time.Time) (check Timer, ok bool) {
	return s.offsets.NextExpiry(until)
}

// Expiring returns the groups that can lose a committed offset between now and until. isAbandoned
// reports whether all members of a group will time out.
func (s *Shard) Expiring(now, until time.Time, isAbandoned func(group string) bool) []string {
	return s.offsets.Expiring(now, until, isAbandoned)
}

// PassExpiryChecks omits the checks before a time, which must be no later than NextExpiry. The later ones
// keep their times.
func (s *Shard) PassExpiryChecks(to time.Time) { s.offsets.PassChecks(to) }

// AwaitedBy returns the members that a timer with WaitsForClients is waiting for.
func (s *Shard) AwaitedBy(t Timer) []string {
	if t.Member != "" {
		return []string{t.Member}
	}
	if g := s.classic.Group(t.Group); g != nil {
		return g.AwaitedBy(effects.TimerKind(t.Kind))
	}
	return nil
}

// ShiftWaits postpones the IO timers by d, because skipped time does not pass for clients.
func (s *Shard) ShiftWaits(d time.Duration) {
	s.ctx.Timers.Shift(d, func(t timerheap.Timer) bool { return t.(*effects.Timer).Kind.IsIO() })
}
