package effects

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/timerheap"
)

// TimerKind says what a timer waits for. Its value is the Kind of a model.Timer.
type TimerKind string

const (
	SessionTimer       TimerKind = "session"        // a member or a pending member ID times out
	JoinTimer          TimerKind = "join"           // the classic join phase ends
	InitialDelayTimer  TimerKind = "initial-delay"  // the first rebalance of an empty group continues
	SyncTimer          TimerKind = "sync"           // classic members that have not synced are removed
	RevocationTimer    TimerKind = "revocation"     // a member that has not revoked in time is removed
	ExpectMembersTimer TimerKind = "expect-members" // ExpectMembers times out
	ExpirationTimer    TimerKind = "expiration"     // expired offsets and groups are deleted
	AssignmentTimer    TimerKind = "assignment"     // the assignment interval ends
)

// IsIO reports whether the timer only delays a response. A client measures such a delay with its
// own clock, so skipped time must not count.
func (k TimerKind) IsIO() bool { return k == ExpectMembersTimer }

// Timer is a deadline and its action. It must not be copied or overwritten while it runs.
type Timer struct {
	Kind   TimerKind
	Group  string
	Member string
	// Fire runs inside a step, after the timer has been stopped.
	Fire func()

	timerheap.Entry
}

// Describe returns the public view of a running timer.
func (t *Timer) Describe() model.Timer {
	return model.Timer{
		Kind: string(t.Kind), Group: t.Group, Member: t.Member, Deadline: t.At(),
		WaitsForClients: t.Kind == JoinTimer || t.Kind == SyncTimer || t.Kind == RevocationTimer,
		IO:              t.Kind.IsIO(),
	}
}

// Start starts or restarts a timer so that it fires d from now.
func (c *Context) Start(t *Timer, d time.Duration) { c.Timers.Start(t, c.Now.Add(max(d, 0))) }

// Stop stops a timer, which may be nil or already stopped.
func (c *Context) Stop(t *Timer) {
	if t != nil {
		c.Timers.Stop(t)
	}
}

// Millis converts a timeout from a request or record.
func Millis(ms int32) time.Duration { return time.Duration(ms) * time.Millisecond }
