package members

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// Reason is a control call that has yet to act on a client.
type Reason struct {
	Kind   ReasonKind
	Member model.MemberState // a removed member has only its ClientID
	Until  time.Time         // when the reason lapses; zero if it lasts as long as its client
}

// ReasonKind is the type of a Reason.
type ReasonKind int

// The kinds of reasons.
const (
	Fenced             ReasonKind = iota // its next request fails
	Disconnected                         // its connection was closed, or its coordinator has moved
	Removed                              // it was evicted or has expired, and does not know
	Rejoining                            // it has been told that it is fenced, and is still a member
	Leaving                              // its leave is deferred
	CheckingAssignment                   // it is a restarted leader that may start a rebalance
	Restarting                           // see Group.Restarting
)

// Pending returns why a group with this state is about to change. It omits the clients that the test
// has paused or holds. A disconnected or removed client counts for reactionLimit, because the
// application may have closed it.
func (g *Group) Pending(wall time.Time, s model.State, o Ownership, reactionLimit time.Duration) (all []Reason) {
	addRecent := func(kind ReasonKind, m model.MemberState, since time.Time) {
		if until := since.Add(reactionLimit); !since.IsZero() && wall.Before(until) {
			all = append(all, Reason{kind, m, until})
		}
	}
	controls := g.controls()
	for _, m := range s.Members {
		switch r := g.joined[m.ID]; {
		case g.isLeaving(m.ID):
			all = append(all, Reason{Kind: Leaving, Member: m})
		case !r.status(wall).SendsNext():
		case controls.Fenced[m.ID]:
			all = append(all, Reason{Kind: Fenced, Member: m})
		default:
			addRecent(Disconnected, m, r.disconnectedAt(r.client.Link()))
		}
	}
	// Outside lockstep a client returns as soon as it is told, so the smaller group would never be
	// stable.
	if controls.Lockstep {
		for _, r := range g.removed {
			if !r.told && r.status(wall) == Active {
				addRecent(Removed, model.MemberState{ClientID: r.removal.Client}, r.since)
			}
		}
	}
	for _, m := range s.Members {
		if reason, rejoins := g.expectedRejoin(wall, s, m, o, reactionLimit); rejoins {
			all = append(all, reason)
		}
	}
	return all
}

// AwaitsClient reports whether a change of the group waits for a request that a live client will send.
func (g *Group) AwaitsClient(wall time.Time, s model.State, o Ownership) bool {
	a := &g.admission
	if a.due || len(g.entering) > 0 {
		return true
	}
	for _, m := range s.Members {
		at, expected := g.overdueAt(wall, m)
		isLive := g.Status(wall, m.ID).SendsNext() && (!expected || wall.Before(at.Add(overdueLimit)))
		if isLive && !g.isLeaving(m.ID) && isAwaited(s, m) {
			return true
		}
	}
	for _, reason := range g.Pending(wall, s, o, noticeLimit) {
		if reason.Kind != Leaving && !g.recursForever(reason) {
			return true
		}
	}
	if g.InLockstep() && a.size() <= len(s.Members) {
		return false // no removed client would be admitted
	}
	continued := g.continued()
	return slices.ContainsFunc(g.removed, func(r *record) bool {
		returnBy := r.tellBy
		if r.told {
			returnBy = r.since.Add(returnLimit)
		}
		return !continued[r] && r.mayReturn(wall) && wall.Before(returnBy)
	})
}

// recursForever reports whether a reason is a disconnect for a request version that is not served.
// The client sends that version again after each reconnect, so no wait outlasts the reason.
func (g *Group) recursForever(reason Reason) bool {
	if reason.Kind != Disconnected {
		return false
	}
	r := g.joined[reason.Member.ID]
	return r.client.Link().SentUnserved && r.pace.displaced.IsZero()
}

// isAwaited reports whether a member must send a request before its group can become stable. A member
// that waits for the others, or for an assignment that the test delays, has nothing to send.
func isAwaited(s model.State, m model.MemberState) bool {
	switch {
	case m.ParkedIn != "":
		return false
	case len(m.Revoking) > 0:
		return true
	case s.Protocol == groupstate.Classic:
		return delaysRebalance(s, m)
	}
	mayHoldPartitions := func(other model.MemberState) bool { return other.Epoch != s.AssignmentEpoch || len(other.Revoking) > 0 }
	return m.Epoch != s.AssignmentEpoch || (groupstate.Unsettled(m) && !slices.ContainsFunc(s.Members, mayHoldPartitions))
}

// Returning returns a running client that the test has removed and that may rejoin without the
// test's help, and since when.
func (g *Group) Returning(wall time.Time) (client string, since time.Time, ok bool) {
	if g.InLockstep() {
		return "", since, false
	}
	for _, r := range slices.Backward(g.removed) {
		if r.mayReturn(wall) {
			return r.removal.Client, r.since, true
		}
	}
	return "", since, false
}

// Departed reports whether a dynamic member of a group in lockstep has closed its connection by
// itself. Its LeaveGroup may still be on its way, or may never come.
func (g *Group) Departed(m model.MemberState) bool {
	c := g.Client(m.ID)
	if c == nil || c.Scripted || m.InstanceID != "" || !g.InLockstep() {
		return false
	}
	link := c.Link()
	byTest := link.suspended() || !link.DroppedAt.IsZero()
	return !byTest && (!link.Open || c.Abandoned())
}
