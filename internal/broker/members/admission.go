package members

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Admitted clients enter through the effects of one call, so neither their timing nor a member's
// heartbeat can come between them.

// SecondJoinLimit is how long admitted clients wait for one that was given its member ID and that the
// test keeps from using it. They wait for an Active one until it is Gone, because a starved client
// would otherwise miss the first generation.
const SecondJoinLimit = 2 * time.Second

// Timed returns the sorted IDs of the groups that need [Group.Advance].
func (t *Table) Timed() []string { return sorted.Keys(t.timed) }

// Advance admits and retries the joins that are due. The coordinator calls it after each of its
// turns, and at the deadline that it returns, unless that is zero.
func (g *Group) Advance(wall time.Time, sh Shard, o Ownership) (effects []Effect, deadline time.Time) {
	g.waiting, g.entering = g.withoutGone(wall, g.waiting), g.withoutGone(wall, g.entering)
	g.retryObsoleteJoins(wall)
	var extended []*record
	g.admission.due = false
	if len(g.entering) == 0 && len(g.waiting) > 0 {
		extended, deadline = g.tryAdmit(wall, sh, o)
	}
	switch enterBy := g.enterBy(wall); {
	case len(g.entering) == 0:
	case allJoining(g.entering) || !wall.Before(enterBy):
		g.enter(sh)
	default:
		deadline = enterBy
	}
	deadline = Earlier(deadline, g.retryJoins(wall, extended))
	deadline = Earlier(deadline, g.releaseStaticJoins(wall, sh, o))
	deadline = Earlier(deadline, g.checkUnattended(wall))
	deadline = Earlier(deadline, g.limitExpectation(wall, sh))
	if len(g.waiting)+len(g.entering)+len(g.static.requests) == 0 && !g.expectation.timed {
		delete(g.table.timed, g.id)
		g.prune()
	}
	return g.takeEffects(), deadline
}

// enterBy returns when the entering clients stop waiting for a second JoinGroup.
func (g *Group) enterBy(wall time.Time) time.Time {
	at := g.admission.enterBy
	for _, r := range g.entering {
		if r.join == nil && r.status(wall) == Active {
			at = later(at, r.since.Add(activeSecondJoinLimit))
		}
	}
	return at
}

func allJoining(list []*record) bool {
	return !slices.ContainsFunc(list, func(r *record) bool { return r.join == nil })
}

// tryAdmit admits the clients that bring the group to the test's size, if all of them have a join
// waiting. Otherwise it returns those that should keep waiting for the rest, and when to try again
// if no request arrives.
func (g *Group) tryAdmit(wall time.Time, sh Shard, o Ownership) (extended []*record, next time.Time) {
	size := g.admission.size()
	if size == 0 {
		return nil, next
	}
	s, exists := sh.State(g.id)
	room := max(size-len(s.Members), 0)
	chosen := g.choose(wall, room)
	ready := room > 0 && len(chosen) == room && len(g.admission.unmatched(chosen)) == 0
	if ready && exists {
		ready, next = g.hasFinishedChange(wall, s, o)
	}
	if !ready {
		// After a long hold, kafka-go disconnects and backs off. Two of them might never be here at
		// the same time.
		return slices.DeleteFunc(chosen, func(r *record) bool { return !r.hasLongHold() }), next
	}
	end, limit := g.precededUntil(wall, chosen)
	g.admission.noteDelay(wall, limit)
	if wall.Before(end) {
		g.admission.limit = limit
		return chosen, end
	}
	if !allJoining(chosen) {
		g.admission.due = true
		return chosen, next
	}
	g.admit(wall, chosen, g.timerNote(limit))
	return nil, next
}

// hasFinishedChange reports whether the group has finished its last change. If not, next is when that
// may become true without a request. New partitions do not count, because a join assigns them anyway.
func (g *Group) hasFinishedChange(wall time.Time, s model.State, o Ownership) (finished bool, next time.Time) {
	rebalancing := len(s.PendingMembers) > 0 || (len(s.Members) > 0 && !g.hasFinishedRebalance(s))
	if rebalancing {
		return false, next
	}
	// A replacement that arrived during the admission's rebalance would claim other partitions.
	pending := append(g.Pending(wall, s, o, g.admission.reactionLimit), g.Restarting(wall, s)...)
	for _, reason := range pending {
		next = Earlier(next, reason.Until)
	}
	return len(pending) == 0, next
}

// admit moves clients from waiting to entering. One that needs a member ID gets it now, and its
// second JoinGroup waits for the others.
func (g *Group) admit(wall time.Time, chosen []*record, note string) {
	sorted.Stable(chosen, byClientID)
	a := &g.admission
	for _, r := range chosen {
		r.phase = entering
		g.report(model.EventReleased, r.client, fmt.Sprintf("the test asks for a group of %d%s", a.size(), note))
		if req, ok := r.join.Body.(*kmsg.JoinGroupRequest); ok && needsMemberID(req) {
			g.emit(Effect{Kind: Dispatch, Ticket: r.join.Ticket})
			r.join, r.since = nil, wall
		}
	}
	g.waiting = slices.DeleteFunc(g.waiting, func(r *record) bool { return r.phase == entering })
	g.entering = chosen
	a.expected, a.asked, a.enterBy = 0, 0, wall.Add(SecondJoinLimit)
	a.names, a.lastNames, a.limit, a.passedOver = nil, a.names, timeLimit{}, g.starting()
}

// needsMemberID reports whether the response to a JoinGroup will be MEMBER_ID_REQUIRED (KIP-394).
func needsMemberID(req *kmsg.JoinGroupRequest) bool {
	return req.Version >= 4 && req.MemberID == "" && req.InstanceID == nil
}

// enter passes the admitted joins to the shard, whose events then create their members. The shard's
// expectation also replaces the initial rebalance delay.
func (g *Group) enter(sh Shard) {
	joining := slices.DeleteFunc(g.entering, func(r *record) bool { return r.join == nil })
	g.entering = nil
	// A classic group cannot be converted before its members have an assignment, so KIP-848 goes first.
	sorted.Stable(joining, func(a, b *record) int { return cmp.Compare(b.join.Body.Key(), a.join.Body.Key()) })
	s, _ := sh.State(g.id)
	g.emit(Effect{Kind: BeginEntry, Size: len(s.Members) + len(joining)})
	for _, r := range joining {
		g.emit(Effect{Kind: Dispatch, Ticket: r.join.Ticket})
	}
	g.emit(Effect{Kind: EndEntry})
}
