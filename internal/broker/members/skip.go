package members

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Skipped time renews the session of a member that counts as heartbeating. This file decides which
// connected members no longer count, and when the silent ones expire. The parameter parked lists
// the requests to which the group's shard has yet to respond.

const (
	// stallAllowance is how long a busy machine may keep a healthy client from running. librdkafka
	// also checks its interval only once a second.
	stallAllowance = time.Second
	// maxAlignedInterval is Kafka's longest default heartbeat interval. It replaces a longer estimate.
	maxAlignedInterval = 5 * time.Second
)

// Overdue is a connected member whose next heartbeat must arrive before time is skipped.
type Overdue struct {
	Group, Member string
	Session       time.Duration

	record    *record
	responded time.Time // record.pace.responded when it was found
}

func sessionOf(m model.MemberState) time.Duration { return m.SessionDeadline.Sub(m.LastHeartbeat) }

// Overdue returns the members whose heartbeat is overdue. It includes a member that delays a rebalance
// and whose session would end by target, because that member may have just sent its last heartbeat.
func (g *Group) Overdue(wall time.Time, sh Shard, parked []*Request, target time.Time) (all []Overdue) {
	if !slices.ContainsFunc(g.Clients(), func(c *Client) bool { return !c.Scripted }) {
		return nil // without the cost of a snapshot
	}
	s, _ := sh.State(g.id)
	for _, m := range s.Members {
		at, ok := g.overdueAt(wall, m)
		decidesRebalance := delaysRebalance(s, m) && !m.SessionDeadline.After(target)
		if r := g.joined[m.ID]; ok && (wall.After(at) || decidesRebalance) && !g.isParked(r, parked) {
			all = append(all, Overdue{g.id, m.ID, sessionOf(m), r, r.pace.responded})
		}
	}
	return all
}

// StillOverdue reports whether a member has sent nothing since Overdue returned it, although it could.
func (g *Group) StillOverdue(wall time.Time, o Overdue, parked []*Request) bool {
	r := g.joined[o.Member]
	unchanged := r == o.record && r.pace.responded.Equal(o.responded)
	return unchanged && r.isPaced() && r.status(wall) == Active && !g.isParked(r, parked)
}

// WaitedInVain records that a wait for a member has timed out, and reports whether the skip may
// continue. It may if a heartbeat is certainly overdue, and the member is then Silent. It also may if
// the member is reconnecting, which makes it Silent only if final is set.
func (g *Group) WaitedInVain(wall time.Time, s model.State, parked []*Request, member string, final bool) bool {
	r := g.joined[member]
	if r.status(wall) == Reconnecting {
		r.pace.stopped = final
		return true
	}
	i := slices.IndexFunc(s.Members, func(m model.MemberState) bool { return m.ID == member })
	if i < 0 {
		return true
	}
	if !g.isStalled(wall, s.Members[i], parked) { // a short wait proves nothing
		return false
	}
	r.pace.stopped = true
	return true
}

// Stalled returns the IDs of the connected members that have stopped sending heartbeats.
func (g *Group) Stalled(wall time.Time, s model.State, parked []*Request) (ids []string) {
	for _, m := range s.Members {
		if g.isStalled(wall, m, parked) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// isStalled reports whether a member's heartbeat is later than a busy machine can explain.
func (g *Group) isStalled(wall time.Time, m model.MemberState, parked []*Request) bool {
	at, ok := g.overdueAt(wall, m)
	return ok && !wall.Before(at.Add(stallAllowance)) && !g.isParked(g.joined[m.ID], parked)
}

// overdueAt returns when a member's next heartbeat becomes overdue. ok is false if none is expected.
func (g *Group) overdueAt(wall time.Time, m model.MemberState) (at time.Time, ok bool) {
	r := g.joined[m.ID]
	sessionRuns := !m.SessionDeadline.IsZero() && m.ParkedIn == ""
	if !sessionRuns || r.status(wall) != Active || !r.isPaced() {
		return at, false
	}
	return r.pace.overdueAt(sessionOf(m), r.client.Link().ReleasedAt), true
}

// isParked reports whether a member waits for a response, and so cannot be expected to heartbeat.
func (g *Group) isParked(r *record, parked []*Request) bool {
	return slices.ContainsFunc(parked, func(req *Request) bool {
		return req.Sender == r.client || (req.member() == r.member && wire.GroupOf(req.Body) == g.id)
	})
}

// delaysRebalance reports whether a rebalance cannot end without a request from a member that has
// none waiting.
func delaysRebalance(s model.State, m model.MemberState) bool {
	switch s.Protocol {
	case groupstate.Classic:
		return s.State != groupstate.Stable || m.State == groupstate.Syncing
	case groupstate.Share:
		return false
	}
	return m.Epoch != s.Epoch
}

// SilentTogether returns the members that have gone silent together, in order of client ID, and the
// latest of their last heartbeats, which each of them could have sent. The caller renews their
// sessions as of that time. Otherwise chance would decide the order of their expiries, and whether
// the group computes an assignment between two of them. skippedTo is where the last skip has ended.
func (g *Group) SilentTogether(wall time.Time, sh Shard, skippedTo time.Time) (ids []string, latest time.Time) {
	known := len(g.away)
	for _, r := range g.joined {
		if r.status(wall) == Silent {
			known++
		}
	}
	if known < 2 {
		return nil, latest
	}
	s, _ := g.State(sh)
	silent := slices.DeleteFunc(s.Members, func(m model.MemberState) bool {
		// If time was skipped after a member's last heartbeat, the test has chosen its head start.
		hasHeadStart := m.LastHeartbeat.Before(skippedTo)
		// A client that is Away has chosen its own time, and may be about to return.
		isSilent := g.Status(wall, m.ID) == Silent && g.Presence(m) != Away
		return hasHeadStart || m.SessionDeadline.IsZero() || !isSilent
	})
	for _, m := range silent {
		latest = later(latest, m.LastHeartbeat)
	}
	sorted.Stable(silent, func(a, b model.MemberState) int {
		return cmp.Or(cmp.Compare(a.ClientID, b.ClientID), cmp.Compare(a.InstanceID, b.InstanceID))
	})
	allowance := stallAllowance
	if g.InLockstep() {
		allowance = lockstepStallAllowance
	}
	for _, m := range silent {
		var interval time.Duration // a scripted member has none
		if r := g.joined[m.ID]; r != nil && r.isPaced() {
			interval = min(r.pace.interval(sessionOf(m)), maxAlignedInterval)
		}
		if latest.Sub(m.LastHeartbeat) <= interval+allowance {
			ids = append(ids, m.ID)
		}
	}
	return ids, latest
}
