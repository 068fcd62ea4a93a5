package broker

import (
	"errors"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
)

// FastForward moves the broker's time ahead by d. Timers fire one at a time in order of deadline,
// and the effects of each on the loop are complete before the next fires.
//
// A member whose client is connected and not paused counts as heartbeating, unless AwaitOverdue
// waits for its heartbeat in vain. A timer that waits for such a client (rebalance, revocation) is
// not passed until the client responds, and neither is the session of one that is reconnecting. limit
// bounds each wait, in wall-clock time. If quiesce is not nil, it is called before and after each
// step to wait until all goroutines are blocked.
//
// Open transactions get a moment to end first, and those that begin during the call do not age.
func (c *Cluster) FastForward(d, limit time.Duration, quiesce func()) error {
	if d < 0 {
		return errors.New("time cannot move backwards: must be at least 0")
	}
	if quiesce == nil {
		quiesce = func() {}
	}
	quiesce()
	c.Servers.DrainBeforeSkip()
	// The waits are part of d. Otherwise the call would pass timers that end after d.
	var target time.Time
	var atRisk []transactions.Description
	c.Loop.Do(func() {
		target = c.Clock.Now().Add(d)
		atRisk = c.Txns.BeginSkip(target)
	})
	if len(atRisk) > 0 {
		c.Txns.AwaitEnds(atRisk, d, c.Servers)
		quiesce()
	}
	if c.skipper.AwaitOverdue(max(0, target.Sub(c.Clock.Now())), limit) {
		quiesce()
	}
	var idle map[*transport.Conn]int64
	ok := c.Loop.Do(func() {
		idle = c.Servers.IdleConns(c.skipper.Begin())
		c.Journal.Record(journal.EventTimeMoved, "", fmt.Sprintf(c.Audience.Pick("FastForward(%s)", "fast-forward (%s)"), d))
	})
	for ok {
		var done bool
		var blocked *clientWait
		ok = c.Loop.Do(func() {
			done, blocked = c.forwardOnce(target, limit)
			if done {
				c.Txns.NoteOverdue()
			}
		})
		if !ok || done {
			break
		}
		c.Scripts.AwaitIdle("")
		quiesce()
		switch {
		case blocked == nil:
		case blocked.isLiveWork:
			c.skipper.AwaitLiveWork(blocked.timer.Group, blocked.limit)
			quiesce()
		default:
			err := c.skipper.AwaitClients(blocked.timer, blocked.limit, blocked.required)
			if err != nil && blocked.required {
				c.Loop.Do(c.Txns.CancelSkip)
				return err
			}
			quiesce() // the effects of their requests also belong to this instant
		}
	}
	if !ok {
		return eventloop.ErrClosed
	}
	c.Servers.AgeConns(idle, d)
	c.Meta.Guard.Recheck()
	return nil
}

// stallMargin is how long a busy machine may stall this process without causing a timer that waits
// for a client to fire.
const stallMargin = 10 * time.Second

// clientWait is a pause in wall-clock time for the clients that a timer waits for.
type clientWait struct {
	timer    groups.Timer
	limit    time.Duration
	required bool // the skip would pass the timer, so it fails unless the clients respond
	// isLiveWork means that the wait is for all live members of the timer's group; see HasLiveWork.
	isLiveWork bool
}

// planLiveWork returns the wait for the live members of a timer's group, or nil.
func (c *Cluster) planLiveWork(t groups.Timer, target time.Time, limit time.Duration) *clientWait {
	left := target.Sub(c.Clock.Now())
	if !c.Clock.Manual() { // the wait is part of the skip
		limit = min(limit, left)
	}
	if left <= 0 || !c.skipper.HasLiveWork(t.Group) {
		return nil
	}
	return &clientWait{timer: t, limit: limit, isLiveWork: true}
}

// planWait returns the wait for a timer's clients, and the broker's time at which it must begin. It
// returns nil if a skip to target leaves the clients enough time to respond afterwards.
func (c *Cluster) planWait(t groups.Timer, target time.Time, limit time.Duration) (w *clientWait, begin time.Time) {
	left := t.Deadline.Sub(target)
	switch {
	case left <= 0 && c.Clock.Manual():
		return &clientWait{timer: t, limit: limit, required: true}, t.Deadline.Add(-1)
	case left <= 0: // the clock keeps running during the wait
		return &clientWait{timer: t, limit: limit, required: true}, t.Deadline.Add(-2*limit - stallMargin)
	case c.Clock.Manual():
		return nil, begin
	}
	// The timer would fire soon after the skip, so the end of the skip passes in wall-clock time.
	wait := min(limit, stallMargin-left, target.Sub(c.Clock.Now()))
	if wait <= 0 {
		return nil, begin
	}
	return &clientWait{timer: t, limit: wait}, target.Add(-wait)
}

// forwardOnce moves the clock to the next deadline or to target, whichever is earlier, and fires
// what is due. If a timer that waits for a live client comes first, it stops before that timer and
// returns the wait. It runs on the loop.
func (c *Cluster) forwardOnce(target time.Time, limit time.Duration) (done bool, blocked *clientWait) {
	next, fire, ok := c.skipper.NextEffectiveTimer(target)
	at := target
	if ok && next.Deadline.Before(at) {
		if w := c.planLiveWork(next, target, limit); w != nil {
			return false, w
		}
		at = next.Deadline
	}
	at = c.Tasks.NextWork(at)
	if t, has := c.Shares.Deadline(); has && t.Before(at) {
		at = t
	}
	if t, has := c.Scripts.Deadline(); has && t.Before(at) {
		at = t
	}
	if t, has := c.skipper.NextBlockingTimer(); has {
		if w, begin := c.planWait(t, target, limit); w != nil && !begin.After(at) {
			if begin.After(c.Clock.Now()) {
				c.skipTo(begin, target)
			}
			return false, w
		}
	}
	c.skipTo(at, target)
	now := c.Clock.Now()
	fires := ok && !next.Deadline.After(now)
	if fires {
		fire(now)
	} else {
		c.tick(now)
	}
	c.Loop.FinishTurn(now)
	if fires {
		if w := c.planLiveWork(next, target, limit); w != nil {
			return false, w
		}
	}
	// More timers may be due at the target itself.
	return !at.Before(target) && !c.Loop.Due(now), nil
}

// skipTo moves the clock on the way to target. It omits the periodic checks until then, which have no
// work. It renews the sessions of live members, and extends the limit of ExpectMembers by the skipped time.
func (c *Cluster) skipTo(to, target time.Time) {
	before := c.Clock.Now()
	c.Tasks.PassIdleRuns(to, target)
	c.skipper.PassIdleChecks(to)
	c.Clock.MoveTo(to)
	now := c.Clock.Now()
	c.skipper.TimeSkipped(now, now.Sub(before))
}
