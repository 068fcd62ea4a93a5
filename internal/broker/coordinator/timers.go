package coordinator

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// NextEffectiveTimer returns the first timer that would change something if time were skipped, and
// a function that fires it. It runs on the loop.
func (co *Groups) NextEffectiveTimer() (t groups.Timer, fire func(now time.Time), ok bool) {
	sh, t, ok := co.nextTimer(func(sh *shard, t groups.Timer) bool { return !t.IO && !sh.Idle(t) && !co.keptAlive(t) })
	return t, func(now time.Time) {
		co.apply(now, sh, sh.Tick(now))
		co.apply(now, sh, sh.Flush(now))
	}, ok
}

// NextBlockingTimer returns the first timer that waits for a live client. It runs on the loop.
func (co *Groups) NextBlockingTimer() (groups.Timer, bool) {
	_, t, ok := co.nextTimer(func(_ *shard, t groups.Timer) bool { return co.blocks(t) })
	return t, ok
}

// TimeSkipped renews the sessions of live members and postpones IO timers by d. It runs on the loop.
func (co *Groups) TimeSkipped(now time.Time, d time.Duration) {
	co.skippedTo = now
	for _, p := range co.order {
		sh := co.shards[p]
		sh.ShiftWaits(d)
		sh.TouchAll(now, co.isHeartbeating)
		// A client can close its connection between the choice of the next timer and the skip.
		renewed := map[groups.Timer]bool{} // Touch ignores a static member that has left
		overtaken := func(t groups.Timer) bool { return !t.Deadline.After(now) && !renewed[t] && co.awaitsReconnect(t) }
		for t, ok := sh.NextTimer(overtaken); ok; t, ok = sh.NextTimer(overtaken) {
			renewed[t] = true
			sh.Touch(now, t.Group, t.Member)
		}
	}
}

// CloseAbandonedConns closes the connections that members' clients have closed, even if their
// readers have not noticed yet. Without it, a test that closes a client and then skips time would
// race with the reader. It runs on the loop.
func (co *Groups) CloseAbandonedConns() {
	for _, v := range co.clients {
		if s, ok := v.(*connClient); ok && s.conn.Blocked.Load() == 0 && s.conn.ClosedByPeer() {
			s.conn.CloseForClient()
		}
	}
}

// nextTimer returns the earliest timer of all shards for which want returns true.
func (co *Groups) nextTimer(want func(*shard, groups.Timer) bool) (sh *shard, t groups.Timer, ok bool) {
	for _, p := range co.order {
		of := co.shards[p]
		other, has := of.NextTimer(func(t groups.Timer) bool { return want(of, t) })
		if has && (!ok || other.Deadline.Before(t.Deadline)) {
			sh, t, ok = of, other, true
		}
	}
	return sh, t, ok
}

// keptAlive reports whether a timer is the session of a member that counts as heartbeating.
func (co *Groups) keptAlive(t groups.Timer) bool {
	return t.Kind == "session" && co.isHeartbeating(t.Group, t.Member)
}

// awaitsReconnect reports whether a timer is the session of a member that is reconnecting.
func (co *Groups) awaitsReconnect(t groups.Timer) bool {
	return t.Kind == "session" && co.reconnecting(memberKey{t.Group, t.Member})
}

// blocks reports whether time must not skip past a timer, because a live client can still send the
// request that it waits for.
func (co *Groups) blocks(t groups.Timer) bool {
	return t.WaitsForClients && len(co.awaited(t)) > 0 || co.awaitsReconnect(t)
}

// awaited returns the live members whose requests a timer waits for.
func (co *Groups) awaited(t groups.Timer) []string {
	sh, err := co.groupShard(t.Group)
	if err != nil {
		return nil
	}
	var ids []string
	for _, id := range sh.AwaitedBy(t) {
		if co.sendsNext(memberKey{t.Group, id}) {
			ids = append(ids, id)
		}
	}
	return ids
}

// AwaitClients waits, in real time, until a timer no longer blocks: the members that it waits for
// have sent their requests, or none of them is live. A member that has stopped heartbeating by the
// end of the wait is not live. Nor is one that has not reconnected, if final is set because the skip
// passes the timer. drain is as for AwaitOverdue.
func (co *Groups) AwaitClients(t groups.Timer, limit time.Duration, final bool, drain func()) error {
	defer time.AfterFunc(retryLimit, co.Loop.Notify).Stop() // no event ends the time to reconnect
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	stillBlocks := func() bool {
		_, _, found := co.nextTimer(func(_ *shard, o groups.Timer) bool { return o == t })
		return found && co.blocks(t)
	}
	err := co.Loop.Await(ctx, func() bool { return !stillBlocks() })
	if !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	drain()
	var names []string
	co.Loop.Do(func() {
		if !stillBlocks() {
			return
		}
		s, _ := co.State(t.Group)
		label := display.MemberLabels(s)
		for _, id := range co.awaited(t) {
			if k := (memberKey{t.Group, id}); co.reconnecting(k) {
				co.paces[k].stopped = final
				continue
			}
			for _, m := range s.Members {
				if m.ID == id && !co.markIfStopped(memberKey{t.Group, id}, m) {
					names = append(names, label(m))
				}
			}
		}
	})
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("the %s timer of group %q waits for %s, which did not respond within %s of real time; pause or evict members that should not respond",
		t.Kind, t.Group, strings.Join(names, ", "), limit)
}
