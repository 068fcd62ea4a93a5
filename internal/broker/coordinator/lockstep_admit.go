package coordinator

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// This file lets candidates enter a group in lockstep. They enter within one turn of the loop, so
// neither their timing nor a member's heartbeat can come between them. All functions run on the loop.

const (
	// newcomerGrace is how long a returning client lets a new one go first. The test may have started
	// a replacement, whose join has not arrived yet.
	newcomerGrace = 300 * time.Millisecond
	// secondJoinLimit is how long admitted clients wait for one that was given its member ID and has
	// not used it. The group waits for that ID too, so a late client changes only the order.
	secondJoinLimit = 2 * time.Second
)

// advanceGates admits and retries the joins that are due.
func (co *Groups) advanceGates() {
	for _, group := range co.LockstepGroups() {
		if g, sh := co.gates[group], co.shardNow(group); sh != nil && len(g.candidates)+len(g.entering) > 0 {
			co.advance(g, sh)
		}
	}
}

func (co *Groups) advance(g *gate, sh *shard) {
	now := time.Now()
	isGone := func(c *candidate) bool { return c.isGone(now) }
	g.candidates, g.entering = slices.DeleteFunc(g.candidates, isGone), slices.DeleteFunc(g.entering, isGone)
	var held []*candidate
	var next time.Time
	if len(g.entering) == 0 {
		held, next = co.tryAdmit(g, sh, now)
	}
	if len(g.entering) > 0 {
		if allJoining(g.entering) || !now.Before(g.enterBy) {
			co.enter(g, sh)
		} else {
			next = g.enterBy
		}
	}
	g.wakeAt(earlier(next, g.retryJoins(now, held)), func() { co.Loop.Post(func() {}) })
}

// wakeAt calls wake at a time, instead of any earlier one. The zero time only cancels that.
func (g *gate) wakeAt(at time.Time, wake func()) {
	if at.Equal(g.wakesAt) {
		return
	}
	if g.wakesAt = at; g.timer != nil {
		g.timer.Stop()
	}
	if !at.IsZero() {
		g.timer = time.AfterFunc(time.Until(at), wake)
	}
}

// eligible returns the candidates that are not paused: new ones first, and each kind by client ID.
func (g *gate) eligible() []*candidate {
	list := slices.DeleteFunc(slices.Clone(g.candidates), (*candidate).isBlocked)
	sorted.Stable(list, func(a, b *candidate) int {
		switch {
		case a.returns == b.returns:
			return byClientID(a, b)
		case a.returns:
			return 1
		}
		return -1
	})
	return list
}

// byClientID also orders the clients of a supervised process, which all have its name.
func byClientID(a, b *candidate) int {
	order := cmp.Compare(a.client.ClientID(), b.client.ClientID())
	x, _ := a.client.(*connClient)
	y, _ := b.client.(*connClient)
	if order != 0 || x == nil || y == nil {
		return order
	}
	return cmp.Compare(x.within, y.within)
}

func allJoining(list []*candidate) bool {
	return !slices.ContainsFunc(list, func(c *candidate) bool { return c.join == nil })
}

// tryAdmit admits the candidates that bring the group to the test's size, if all of them have a join
// waiting. Otherwise it returns those that should keep waiting for the rest, and when to try again
// if no request arrives.
func (co *Groups) tryAdmit(g *gate, sh *shard, now time.Time) (held []*candidate, next time.Time) {
	if g.size() == 0 {
		return nil, next
	}
	s, _ := sh.State(g.group)
	room := max(g.size()-len(s.Members), 0)
	chosen := g.eligible()
	chosen = chosen[:min(room, len(chosen))]
	if room == 0 || len(chosen) < room || len(s.PendingMembers) > 0 || !g.settled() {
		// After a long hold, kafka-go disconnects and backs off. Two of them might never be here at
		// the same time.
		return slices.DeleteFunc(chosen, func(c *candidate) bool { return !c.hasLongHold() }), next
	}
	if end := co.precededUntil(g, chosen[room-1]); now.Before(end) {
		return chosen, end
	}
	if !allJoining(chosen) {
		return chosen, next
	}
	co.admit(g, sh, chosen, now)
	return nil, next
}

// precededUntil returns until when a client may still arrive that goes before a returning candidate:
// a new one, or a removed one with an earlier ID.
func (co *Groups) precededUntil(g *gate, c *candidate) (end time.Time) {
	t := co.turnovers[g.group]
	if !c.returns || c.isScripted() || t == nil {
		return end
	}
	end = g.askedAt.Add(newcomerGrace)
	for _, r := range t.removed {
		arrived := slices.ContainsFunc(g.candidates, func(other *candidate) bool { return other.client.ClientID() == r.client.ClientID() })
		if r.Client < c.client.ClientID() && !arrived && r.mayReturn() {
			end = later(end, r.wall.Add(retryLimit))
		}
	}
	return end
}

func (c *candidate) hasLongHold() bool {
	if c.join == nil {
		return false
	}
	hold, _ := retryAfter(c.join)
	return hold == longHold
}

// admit moves candidates to g.entering. One that needs a member ID gets it now, and its second
// JoinGroup waits for the others.
func (co *Groups) admit(g *gate, sh *shard, chosen []*candidate, now time.Time) {
	sorted.Stable(chosen, byClientID)
	g.candidates = slices.DeleteFunc(g.candidates, func(c *candidate) bool { return slices.Contains(chosen, c) })
	g.entering, g.enterBy = chosen, now.Add(secondJoinLimit)
	size := g.size()
	g.expected, g.asked = 0, 0
	for _, c := range chosen {
		co.Journal.Add(groups.Event{
			At: co.Clock.Now(), Group: g.group, Kind: groups.EventReleased, ClientID: c.client.ClientID(),
			Cause: fmt.Sprintf("the test asks for a group of %d", size),
		})
		if req, ok := c.join.body.(*kmsg.JoinGroupRequest); ok && needsMemberID(req) {
			co.dispatch(sh, c.join)
			c.join, c.since = nil, now
		}
	}
}

// needsMemberID reports whether the response to a JoinGroup will be MEMBER_ID_REQUIRED (KIP-394).
func needsMemberID(req *kmsg.JoinGroupRequest) bool {
	return req.Version >= 4 && req.MemberID == "" && req.InstanceID == nil
}

// enter passes the admitted joins to the shard. An expectation makes them share one assignment, and
// replaces the initial rebalance delay.
func (co *Groups) enter(g *gate, sh *shard) {
	joining := slices.DeleteFunc(g.entering, func(c *candidate) bool { return c.join == nil })
	g.entering = nil
	now := co.Clock.Now()
	s, _ := sh.State(g.group)
	co.apply(now, sh, sh.ExpectMembers(now, g.group, len(s.Members)+len(joining), secondJoinLimit))
	// A classic group cannot be converted before its members have an assignment, so KIP-848 goes first.
	sorted.Stable(joining, func(a, b *candidate) int { return cmp.Compare(b.join.body.Key(), a.join.body.Key()) })
	for _, c := range joining {
		co.dispatch(sh, c.join)
	}
	now = co.Clock.Now()
	co.apply(now, sh, sh.Flush(now))
	co.apply(now, sh, sh.ExpectMembers(now, g.group, 0, 0)) // the group may have rejected a join
}
