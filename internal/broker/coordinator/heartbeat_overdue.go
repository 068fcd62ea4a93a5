package coordinator

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/fakekafka/fakekafka/groups"
)

// overdue is a connected member whose next heartbeat must arrive before time is skipped.
type overdue struct {
	pace      *heartbeatPace
	responded time.Time // pace.responded when it was found
	certain   time.Time // from then on, a busy machine does not explain the delay
	session   time.Duration
}

// AwaitOverdue waits in wall-clock time for the heartbeats that are overdue, each for at most its
// session timeout or limit. It also waits for a member that delays a rebalance and whose session
// would end within skip, because that member may have just sent its last heartbeat. Members that
// send none no longer count as heartbeating while time is skipped. drain lets the brokers process
// the requests that are already written. AwaitOverdue reports whether it had to wait.
func (co *Groups) AwaitOverdue(skip, limit time.Duration, drain func()) (waited bool) {
	var late map[memberKey]overdue
	co.Loop.Do(func() { late = co.findOverdue(skip) })
	began := time.Now()
	arrived := func(k memberKey, o overdue) bool {
		return co.paces[k] != o.pace || o.pace.responded != o.responded || !co.awaitsHeartbeat(k) || co.requestWaits(k)
	}
	for len(late) > 0 {
		waited = true
		wait := limit
		for _, o := range late {
			wait = min(wait, o.session)
		}
		ctx, cancel := context.WithDeadline(context.Background(), began.Add(wait))
		err := co.Loop.Await(ctx, func() bool {
			maps.DeleteFunc(late, arrived)
			return len(late) == 0
		})
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) {
			break
		}
		drain() // after a stall of this process, heartbeats may be unread
		open := co.Loop.Do(func() {
			maps.DeleteFunc(late, arrived)
			for k, o := range late {
				if min(limit, o.session) <= wait {
					// A very short limit proves nothing.
					o.pace.stopped = !time.Now().Before(o.certain)
					delete(late, k)
				}
			}
		})
		if !open {
			break
		}
	}
	return waited
}

// findOverdue returns the members that AwaitOverdue waits for. It runs on the loop.
func (co *Groups) findOverdue(skip time.Duration) map[memberKey]overdue {
	now, target := time.Now(), co.Clock.Now().Add(skip)
	late, seen := map[memberKey]overdue{}, map[string]bool{}
	for of := range co.paces {
		if seen[of.group] {
			continue
		}
		seen[of.group] = true
		s, _ := co.State(of.group)
		for _, m := range s.Members {
			k := memberKey{of.group, m.ID}
			at, ok := co.overdueAt(k, m)
			if ok && (now.After(at) || delaysRebalance(s, m) && !m.SessionDeadline.After(target)) && !co.requestWaits(k) {
				p := co.paces[k]
				late[k] = overdue{p, p.responded, at.Add(stallAllowance), m.SessionDeadline.Sub(m.LastHeartbeat)}
			}
		}
	}
	return late
}

// overdueAt returns when a member's next heartbeat becomes overdue. ok is false if no heartbeat is
// expected of it. It runs on the loop.
func (co *Groups) overdueAt(k memberKey, m groups.MemberState) (at time.Time, ok bool) {
	p := co.paces[k]
	if p == nil || !co.awaitsHeartbeat(k) || m.SessionDeadline.IsZero() || m.ParkedIn != "" {
		return at, false
	}
	return p.overdueAt(m.SessionDeadline.Sub(m.LastHeartbeat), co.clients[k].(*connClient).conn.Blocked.Ended()), true
}

// markIfStopped stops counting a member as heartbeating if its heartbeat is certainly overdue, and
// reports whether it did. The caller has waited for the member. It runs on the loop.
func (co *Groups) markIfStopped(k memberKey, m groups.MemberState) bool {
	at, ok := co.overdueAt(k, m)
	if !ok || time.Now().Before(at.Add(stallAllowance)) || co.requestWaits(k) {
		return false
	}
	co.paces[k].stopped = true
	return true
}

// delaysRebalance reports whether a rebalance cannot end without a request from a member that has
// none waiting.
func delaysRebalance(s groups.State, m groups.MemberState) bool {
	switch s.Protocol {
	case "classic":
		return s.State != "Stable" || m.State == "Syncing"
	case "share":
		return false
	}
	return m.Epoch != s.Epoch
}

// awaitsHeartbeat reports whether a member counts as heartbeating and could send a heartbeat now.
// It could not while a hold blocks its connection. It runs on the loop.
func (co *Groups) awaitsHeartbeat(k memberKey) bool {
	client, connected := co.clients[k].(*connClient)
	return connected && client.Acts() && co.isHeartbeating(k.group, k.member)
}

// requestWaits reports whether the coordinator has yet to respond to a member. It runs on the loop.
func (co *Groups) requestWaits(k memberKey) bool {
	if sh := co.shardNow(k.group); sh != nil {
		for _, w := range sh.waiting {
			if of, _ := memberOf(w.body); of == k || w.sender == co.clients[k] {
				return true
			}
		}
	}
	return false
}
