package groups

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/timerheap"
)

// timerKind says what a timer waits for.
type timerKind uint8

const (
	timerSession       timerKind = iota // a member or pending id falls silent
	timerJoin                           // the classic join phase ends
	timerInitialDelay                   // the first rebalance of an Empty classic group begins
	timerSync                           // classic members that have not synced are removed
	timerRevocation                     // a consumer member has not given up what it must (rebalance timeout)
	timerHold                           // a held heartbeat is answered
	timerSecondRound                    // classic: sync answers wait for a rejoin (prompt.go)
	timerExpectMembers                  // the limit of ExpectMembers
	timerExpiration                     // clean-up of offsets and groups
	timerAssignment                     // a delayed run of the server-side assignor
)

func (k timerKind) String() string {
	return [...]string{"session", "join", "initial-delay", "sync", "revocation", "hold", "second-round", "expect-members", "expiration", "assignment"}[k]
}

// timer is one entry of the shard's heap while it runs.
type timer struct {
	kind   timerKind
	group  string
	member string
	fire   func() // runs inside a step, with s.now set; the timer is stopped before

	timerheap.Entry
}

// startTimer starts or restarts t so that it fires d from now.
func (s *Shard) startTimer(t *timer, d time.Duration) { s.timers.Start(t, s.now.Add(max(d, 0))) }

// stopTimer stops t, which may be nil or stopped.
func (s *Shard) stopTimer(t *timer) {
	if t != nil {
		s.timers.Stop(t)
	}
}

// Deadline returns when Tick is next due; ok is false if no timer is running.
func (s *Shard) Deadline() (at time.Time, ok bool) { return s.timers.Deadline() }

// Tick fires the timers that are due at now, one at a time in the order of their deadlines.
// A timer that is set to now while Tick runs waits for the next Tick.
func (s *Shard) Tick(now time.Time) Effects {
	s.begin(now)
	for t := range s.timers.Due(now) {
		t.fire()
	}
	return s.end()
}

// Timer describes a running timer.
type Timer struct {
	Kind     string // "session", "join", "initial-delay", "sync", "revocation", "hold", ...
	Group    string
	Member   string // "" where the timer is the group's
	Deadline time.Time
	// WaitsForClients marks a join, sync or revocation timeout. Time should not skip past it before
	// live clients respond.
	WaitsForClients bool
	// IO marks a timer that only delays a response, such as a held heartbeat.
	IO bool
}

// NextTimer returns the earliest timer for which want returns true.
func (s *Shard) NextTimer(want func(Timer) bool) (next Timer, ok bool) {
	best, ok := s.timers.First(func(t *timer) bool { return want(t.shown()) })
	if !ok {
		return Timer{}, false
	}
	return best.shown(), true
}

// isWait says that the timer only delays an answer to a client, which bears that for a time of its own.
func (k timerKind) isWait() bool {
	return k == timerHold || k == timerSecondRound || k == timerExpectMembers
}

func (t *timer) shown() Timer {
	return Timer{
		Kind: t.kind.String(), Group: t.group, Member: t.member, Deadline: t.At(),
		WaitsForClients: t.kind == timerJoin || t.kind == timerSync || t.kind == timerRevocation,
		IO:              t.kind.isWait(),
	}
}

// Idle reports whether a timer would do nothing in the current state, such as the cleanup of an
// empty shard.
func (s *Shard) Idle(t Timer) bool { return t.Kind == timerExpiration.String() && len(s.groups) == 0 }

// AwaitedBy returns the members that a timer with WaitsForClients is waiting for.
func (s *Shard) AwaitedBy(t Timer) []string {
	if t.Member != "" {
		return []string{t.Member}
	}
	g := s.groups[t.Group]
	if g == nil || g.classic == nil {
		return nil
	}
	var ids []string
	for _, m := range g.classic.order {
		_, unsynced := g.classic.unsynced[m.id]
		if t.Kind == timerJoin.String() && m.join == nil || t.Kind == timerSync.String() && unsynced {
			ids = append(ids, m.id)
		}
	}
	return ids
}

// TouchAll renews the session of every member for which want returns true.
func (s *Shard) TouchAll(now time.Time, want func(group, member string) bool) {
	var living []*timer
	for t := range s.timers.All() {
		if t.kind == timerSession && want(t.group, t.member) {
			living = append(living, t)
		}
	}
	// Restarted in the order in which they ran, so that ties later are broken as before.
	slices.SortFunc(living, timerheap.Compare)
	for _, t := range living {
		s.Touch(now, t.group, t.member)
	}
}

// ShiftWaits postpones the IO timers by d, because skipped time does not pass for clients.
func (s *Shard) ShiftWaits(d time.Duration) {
	s.timers.Shift(d, func(t *timer) bool { return t.kind.isWait() })
}

// WaitLeft returns how much longer an IO timer may delay a request. ok is false if none applies.
func (s *Shard) WaitLeft(now time.Time, group string, ticket Ticket) (left time.Duration, ok bool) {
	if t := s.waitTimer(group, ticket); t != nil {
		return t.At().Sub(now), true
	}
	return 0, false
}

// EndWait fires the timer of WaitLeft.
func (s *Shard) EndWait(now time.Time, group string, ticket Ticket) Effects {
	s.begin(now)
	if t := s.waitTimer(group, ticket); t != nil {
		s.stopTimer(t)
		t.fire()
	}
	return s.end()
}

func (s *Shard) waitTimer(group string, ticket Ticket) *timer {
	if h := s.held[ticket]; h != nil {
		return &h.timer
	}
	if g := s.groups[group]; g != nil && g.classic != nil && g.classic.secondRound.Running() {
		for _, m := range g.classic.order {
			if m.sync != nil && m.sync.ticket == ticket || m.join != nil && m.join.ticket == ticket {
				return &g.classic.secondRound
			}
		}
	}
	return nil
}
