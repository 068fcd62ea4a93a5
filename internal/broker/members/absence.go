package members

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// A static member outlives its client. It keeps its place until Kafka would remove it, but it is not a
// running client. This file is the only definition of that state. Ownership, admissions, waits and
// FastForward read it.

// Presence says whether a running client stands behind a member.
type Presence uint8

const (
	// Present means that the member is dynamic, or that its client is connected. That client may be
	// paused or stalled.
	Present Presence = iota
	// Unreachable means that a static member has no connection to its coordinator, but that its client
	// may still be working.
	Unreachable
	// Unseen means that a static member was loaded from the log, and that no client has named it since.
	Unseen
	// Away means that a static member has sent epoch -2, and that its client has not stopped. Java and
	// librdkafka do that after max.poll.interval.ms, and return with the same member ID.
	Away
	// Stopped means that the instance of a static member has ended, or that its client has closed its
	// connections; see Env.HasClosedAll. After epoch -2, the end of the connection to the coordinator
	// is enough.
	Stopped
)

// IsAbsent reports whether the member's client certainly works on no partition.
func (p Presence) IsAbsent() bool { return p == Away || p == Stopped }

// MayBeWorking reports whether the member has had a client in this run that may work on its partitions.
func (p Presence) MayBeWorking() bool { return p == Present || p == Unreachable }

// IsVacant reports whether another client may be about to replace the member's.
func (p Presence) IsVacant() bool { return p != Present && p != Away }

// Presence returns the presence of a member.
func (g *Group) Presence(m model.MemberState) Presence {
	if m.InstanceID == "" {
		return Present
	}
	c := g.lastClient(m.ID)
	isConnected := c != nil && c.Link().Open && !c.Abandoned()
	hasLeft := m.Protocol == groupstate.Consumer && m.Epoch < 0
	switch {
	case c != nil && c.Link().Crashed:
		return Stopped
	case hasLeft && isConnected:
		return Away
	case hasLeft:
		return Stopped
	case isConnected:
		return Present
	case c == nil:
		return Unseen
	case g.table.env.HasClosedAll(g.id, m.ID):
		return Stopped
	}
	return Unreachable
}

// lastClient is Client, but also knows the members that have sent epoch -2.
func (g *Group) lastClient(member string) *Client { return cmp.Or(g.away[member], g.Client(member)) }

// trackAway keeps the client of a static member that leaves and stays in the group.
func (g *Group) trackAway(sh Shard, ev *model.Event) {
	switch ev.Kind {
	case model.EventLeft, model.EventExpired, model.EventEvicted, model.EventReplaced:
	default:
		return
	}
	member := cmp.Or(ev.Replaces, ev.Member)
	c := g.lastClient(member)
	delete(g.away, member)
	if c != nil && ev.Kind == model.EventLeft && sh.HasMember(g.id, member) {
		if g.away == nil {
			g.away = map[string]*Client{}
		}
		g.away[member] = c
	}
}

// hasFinishedRebalance reports whether a group has finished its last rebalance, as far as it can without
// its absent members.
func (g *Group) hasFinishedRebalance(s model.State) bool {
	if groupstate.Settled(s) {
		return true
	}
	isAbsent := func(m model.MemberState) bool { return g.Presence(m).IsAbsent() }
	// A classic round that waits for an absent member is still in progress.
	isInRound := s.Protocol == groupstate.Classic && s.State != groupstate.Stable
	return !isInRound && slices.ContainsFunc(s.Members, isAbsent) && !canAdvanceWithout(s, isAbsent)
}

// MayAdvanceWithoutStatic is a precondition of AdvancesWithoutStatic that needs no snapshot. Scripted
// members do not count, because FastForward waits for them in any case.
func (g *Group) MayAdvanceWithoutStatic() bool {
	return g.hasStatic && slices.ContainsFunc(g.Clients(), func(c *Client) bool { return !c.Scripted })
}

// AdvancesWithoutStatic reports whether a group has a silent static member, and live ones that have a step
// of a rebalance to take. On Kafka they would take it long before a timer removes the static member.
func (g *Group) AdvancesWithoutStatic(wall time.Time, s model.State) bool {
	isSilentStatic := func(m model.MemberState) bool { return m.InstanceID != "" && g.Status(wall, m.ID) == Silent }
	delaysRound := func(m model.MemberState) bool { return isSilentStatic(m) && m.ParkedIn == "" }
	sendsNothing := func(m model.MemberState) bool { return !g.Status(wall, m.ID).SendsNext() }
	switch {
	case len(s.HeldAt) > 0, g.controls().Expect.Waits():
		return false
	case s.Protocol != groupstate.Classic && !g.InLockstep():
		return false // the order changes no timer, and only lockstep promises one assignment
	case s.State == groupstate.PreparingRebalance && slices.ContainsFunc(s.Members, delaysRound):
		return false // only a timer can end this round, and the one that does waits for the joins
	}
	return slices.ContainsFunc(s.Members, isSilentStatic) && canAdvanceWithout(s, sendsNothing)
}

// canAdvanceWithout reports whether a member can advance a rebalance while the excluded ones send nothing.
func canAdvanceWithout(s model.State, isExcluded func(model.MemberState) bool) bool {
	var others []model.MemberState
	kept := map[string][]int32{} // by the excluded members
	for _, m := range s.Members {
		if !isExcluded(m) {
			others = append(others, m)
			continue
		}
		for _, partitions := range []map[string][]int32{m.Owned, m.Revoking} {
			for topic := range partitions {
				kept[topic] = append(kept[topic], partitions[topic]...)
			}
		}
	}
	return slices.ContainsFunc(others, func(m model.MemberState) bool {
		if s.Protocol == groupstate.Classic {
			return isAwaited(s, m)
		}
		m.Target = groupstate.Without(m.Target, kept)
		return m.Epoch != s.Epoch || !groupstate.SamePartitions(m.Target, m.Owned) || groupstate.Unsettled(m)
	})
}

// Restarting returns the static members whose instance has started again, and has yet to replace them.
// A reason lapses when that instance no longer counts as starting.
func (g *Group) Restarting(wall time.Time, s model.State) (all []Reason) {
	var restarts map[string]time.Time
	for _, m := range s.Members {
		c := g.lastClient(m.ID)
		if m.InstanceID == "" || c == nil || c.Process == nil || !c.Process.IsReplaced() {
			continue
		}
		if restarts == nil {
			restarts = g.table.env.Restarts()
		}
		switch until := restarts[c.Process.FullName()]; {
		case g.keepsJoinOf(m.InstanceID):
			all = append(all, Reason{Kind: Restarting, Member: m})
		case wall.Before(until) && !g.hasNewMember(c.Process.FullName()):
			all = append(all, Reason{Restarting, m, until})
		}
	}
	return all
}

// hasNewMember reports whether lockstep keeps out a client of an instance. A replacement needs no
// admission, so that instance has changed its instance IDs.
func (g *Group) hasNewMember(instance string) bool {
	return slices.ContainsFunc(g.waiting, func(r *record) bool {
		return r.client.Process != nil && r.client.Process.FullName() == instance
	})
}
