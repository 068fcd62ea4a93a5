package coordinator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Skipper is the group coordinator's part of FastForward. Its waits use wall-clock time, and its other
// methods run on the loop.
type Skipper struct {
	co         *Groups
	drain      func()          // lets the brokers process the requests that are already written
	skippedTo  time.Time       // where the last FastForward has moved the clock
	unfinished map[string]bool // the groups for which AwaitLiveWork has timed out during this skip
}

// NewSkipper returns the Skipper of a coordinator.
func NewSkipper(co *Groups, drain func()) *Skipper { return &Skipper{co: co, drain: drain} }

// AwaitOverdue waits for the heartbeats that must arrive before a skip, each for at most its session
// timeout or limit. Members that send none no longer count as heartbeating. It reports whether it
// had to wait.
func (s *Skipper) AwaitOverdue(skip, limit time.Duration) (waited bool) {
	co := s.co
	var late []members.Overdue
	co.Loop.Do(func() {
		for _, id := range co.clients.Occupied() {
			if sh := co.shardNow(id); sh != nil {
				late = append(late, co.clients.Group(id).Overdue(time.Now(), sh, s.co.parked(id), co.Clock.Now().Add(skip))...)
			}
		}
	})
	allArrived := func() bool {
		late = slices.DeleteFunc(late, func(o members.Overdue) bool {
			return !co.clients.Group(o.Group).StillOverdue(time.Now(), o, s.co.parked(o.Group))
		})
		return len(late) == 0
	}
	for began, open := time.Now(), true; open && len(late) > 0; {
		waited = true
		wait := limit
		for _, o := range late {
			wait = min(wait, o.Session)
		}
		if !errors.Is(s.awaitUntil(began.Add(wait), allArrived), context.DeadlineExceeded) {
			break
		}
		open = co.Loop.Do(func() {
			allArrived()
			late = slices.DeleteFunc(late, func(o members.Overdue) bool {
				timedOut := min(limit, o.Session) <= wait
				if timedOut {
					state, _ := co.State(o.Group)
					s.waitedInVain(o.Group, state, o.Member, wait, false)
				}
				return timedOut
			})
		})
	}
	return waited
}

// waitedInVain calls members.Group.WaitedInVain, and adds a timeline row if that makes the member
// Silent. Its expiry alone would not show that a time limit has decided it. It runs on the loop.
func (s *Skipper) waitedInVain(group string, state groups.State, member string, limit time.Duration, final bool) bool {
	co := s.co
	wasSilent := co.Status(group, member) == members.Silent
	maySkip := co.clients.Group(group).WaitedInVain(time.Now(), state, co.parked(group), member, final)
	becameSilent := !wasSilent && co.Status(group, member) == members.Silent
	i := slices.IndexFunc(state.Members, func(m groups.MemberState) bool { return m.ID == member })
	if becameSilent && i >= 0 {
		co.Journal.NoteTimeLimitIn(journal.ScopeOf(group), "time is skipped", limit.Round(time.Millisecond),
			fmt.Sprintf("client %q has sent no heartbeat to group %s", display.Bounded(state.Members[i].ClientID), display.Name(group)))
	}
	return maySkip
}

// awaitUntil is Loop.Await with a deadline.
func (s *Skipper) awaitUntil(deadline time.Time, check func() bool) error {
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	err := s.co.Loop.Await(ctx, check)
	if errors.Is(err, context.DeadlineExceeded) {
		s.drain() // after a stall of this process, requests may be unread
	}
	return err
}

// notifyAtReconnectLimits has waits evaluated again when the time to reconnect ends, which is no event.
func (s *Skipper) notifyAtReconnectLimits() (stop func()) {
	usual := time.AfterFunc(members.ReconnectLimit, s.co.Loop.Notify)
	slow := time.AfterFunc(members.SlowReconnectLimit, s.co.Loop.Notify)
	return func() { usual.Stop(); slow.Stop() }
}

// parked returns the requests to which a group's shard has yet to respond.
func (co *Groups) parked(group string) (all []*members.Request) {
	if sh := co.shardNow(group); sh != nil {
		for _, w := range sh.waiting {
			all = append(all, &w.Request)
		}
	}
	return all
}

// Begin prepares the members' sessions for a skip, and returns their open connections.
func (s *Skipper) Begin() (open []*transport.Conn) {
	co := s.co
	s.unfinished = map[string]bool{}
	for _, id := range co.clients.Occupied() {
		for _, client := range co.clients.Group(id).Clients() {
			c := connected(client)
			if c == nil {
				continue
			}
			if c.conn.Blocked.Load() == 0 && c.conn.ClosedByPeer() {
				// A test that closes a client and then skips time must not race with the reader.
				c.conn.CloseForClient()
			}
			if c.conn.IsOpen() {
				open = append(open, c.conn)
			} else {
				c.disconnect.note(co.Clock.Now()) // its goroutine may do so only after the skip
			}
		}
		if sh := co.shardNow(id); sh != nil {
			s.alignSessions(sh, id)
		}
	}
	return open
}

// alignSessions makes the members that have gone silent together expire in one step.
func (s *Skipper) alignSessions(sh *shard, group string) {
	silent, lastHeartbeat := s.co.clients.Group(group).SilentTogether(time.Now(), sh, s.skippedTo)
	if len(silent) == 0 {
		return
	}
	groupcontrol.Update(&s.co.controls, group, func(c *groupcontrol.Controls) { c.AlignsSessions = true })
	for _, member := range silent {
		sh.Touch(lastHeartbeat, group, member)
	}
	groupcontrol.Update(&s.co.controls, group, func(c *groupcontrol.Controls) { c.AlignsSessions = false })
}

// NextEffectiveTimer returns the first timer that would change something if time were skipped to
// target, and a function that fires it. The timer may end after target.
func (s *Skipper) NextEffectiveTimer(target time.Time) (t groups.Timer, fire func(now time.Time), ok bool) {
	sh, t, ok := s.nextTimer(func(sh *shard, t groups.Timer) bool {
		return !t.IO && !sh.IsExpiryCheck(t) && !s.sessionStatus(t).Heartbeats()
	})
	for _, other := range s.co.order {
		if ok && t.Deadline.Before(target) {
			target = t.Deadline
		}
		if check, has := other.NextExpiry(target); has && (!ok || check.Deadline.Before(t.Deadline)) {
			sh, t, ok = other, check, true
		}
	}
	return t, func(now time.Time) { s.co.fireTimers(now, sh) }, ok
}

// PassIdleChecks omits the checks for expired offsets before a time, which must be no later than the
// deadline of NextEffectiveTimer.
func (s *Skipper) PassIdleChecks(to time.Time) {
	for _, sh := range s.co.order {
		sh.PassExpiryChecks(to)
	}
}

// NextBlockingTimer returns the first timer that waits for a live client.
func (s *Skipper) NextBlockingTimer() (groups.Timer, bool) {
	_, t, ok := s.nextTimer(func(sh *shard, t groups.Timer) bool { return len(s.awaited(sh, t)) > 0 })
	return t, ok
}

// TimeSkipped renews the sessions of live members and postpones IO timers by d.
func (s *Skipper) TimeSkipped(now time.Time, d time.Duration) {
	s.skippedTo = now
	for _, sh := range s.co.order {
		sh.ShiftWaits(d)
		sh.TouchAll(now, func(group, member string) bool {
			s.co.dirty[sh.partition] = struct{}{} // a regex may be due
			return s.co.Status(group, member).Heartbeats()
		})
		// A client can close its connection between the choice of the next timer and the skip.
		renewed := map[groups.Timer]bool{} // Touch ignores a static member that has left
		overtaken := func(t groups.Timer) bool {
			return !t.Deadline.After(now) && !renewed[t] && s.sessionStatus(t) == members.Reconnecting
		}
		for t, ok := sh.NextTimer(overtaken); ok; t, ok = sh.NextTimer(overtaken) {
			renewed[t] = true
			sh.Touch(now, t.Group, t.Member)
		}
	}
}

// nextTimer returns the earliest timer of all shards for which want returns true.
func (s *Skipper) nextTimer(want func(*shard, groups.Timer) bool) (sh *shard, t groups.Timer, ok bool) {
	for _, of := range s.co.order {
		other, has := of.NextTimer(func(t groups.Timer) bool { return want(of, t) })
		if has && (!ok || other.Deadline.Before(t.Deadline)) {
			sh, t, ok = of, other, true
		}
	}
	return sh, t, ok
}

// sessionStatus returns the status of the member whose session a timer is, and otherwise Silent.
func (s *Skipper) sessionStatus(t groups.Timer) members.Status {
	if t.Kind != "session" {
		return members.Silent
	}
	return s.co.Status(t.Group, t.Member)
}

// awaited returns the members that can still send the request that a timer waits for. Time must not
// skip past the timer while there are any.
func (s *Skipper) awaited(sh *shard, t groups.Timer) (ids []string) {
	if s.sessionStatus(t) == members.Reconnecting {
		return []string{t.Member}
	}
	if t.WaitsForClients {
		for _, id := range sh.AwaitedBy(t) {
			if s.co.Status(t.Group, id).SendsNext() {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// AwaitClients waits until a timer no longer blocks: the members that it waits for have sent their
// requests, or none of them is live. final means that the skip passes the timer, so a member that has
// not reconnected within limit expires.
func (s *Skipper) AwaitClients(t groups.Timer, limit time.Duration, final bool) error {
	co := s.co
	defer s.notifyAtReconnectLimits()()
	stillAwaited := func() []string {
		sh, _, running := s.nextTimer(func(_ *shard, other groups.Timer) bool { return other == t })
		if !running {
			return nil
		}
		return s.awaited(sh, t)
	}
	var isReconnecting bool
	co.Loop.Inspect(func() { isReconnecting = s.sessionStatus(t) == members.Reconnecting })
	if final && isReconnecting && limit >= members.ReconnectLimit { // the default limit is too short for some clients
		limit = max(limit, members.SlowReconnectLimit)
	}
	err := s.awaitUntil(time.Now().Add(limit), func() bool { return len(stillAwaited()) == 0 })
	if !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	var names []string
	co.Loop.Do(func() {
		state, _ := co.State(t.Group)
		numbers := display.Numbers(co.MemberNumber)
		label := display.MemberLabels(numbers.Group(state))
		for _, id := range stillAwaited() {
			if !s.waitedInVain(t.Group, state, id, limit, final) {
				i := slices.IndexFunc(state.Members, func(m groups.MemberState) bool { return m.ID == id })
				names = append(names, label(numbers.Member(t.Group, state.Members[i])))
			}
		}
	})
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("the %s timer of group %q waits for %s, which did not respond within %s of real time; pause or evict members that should not respond",
		t.Kind, t.Group, strings.Join(names, ", "), limit)
}
