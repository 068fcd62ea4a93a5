package consumer

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// This file connects consumer groups to package shortcut. Nothing here is one of Kafka's rules.

// shortcutState is a group's state for this file. It is not in the log.
type shortcutState struct {
	// assignTimer fires when the assignment interval allows a target that is due.
	assignTimer effects.Timer
	pace        shortcut.Pace
}

// Timings.

// intervalFor returns the heartbeat interval for a response.
func (g *Group) intervalFor(r *request, m *member) time.Duration {
	configured, isSet := g.configuredHeartbeatInterval()
	if isSet || !g.shortcuts.ShortConsumerInterval {
		return configured
	}
	if !r.before.Assigned.Equal(m.Assigned) && shortcut.SkipsAssignments(r.client) {
		return configured
	}
	// Joins, acknowledgements and new subscriptions are sent at once, and not after an interval.
	overdue := m.State == reconcile.Unreleased && !r.joins && !r.listsOwned && !r.subscriptionChanged
	return shortcut.ConsumerInterval(r.client, overdue, configured)
}

// respond responds to a successful request, and repeats an assignment that the member has missed.
func (g *Group) respond(r *request, m *member, withAssignment bool) {
	if g.shortcuts.ResendLostAssignment {
		withAssignment = withAssignment || m.client.AssignmentLost(r.client)
		m.client.NoteResponse(r.client, withAssignment, g.intervalFor(r, m))
	}
	r.respond(m, withAssignment)
}

// missedEpochByShortcut reports whether a short interval has made a member abandon the response that had
// its new epoch. With Kafka's interval, it would have committed with that epoch.
func (g *Group) missedEpochByShortcut(m *member, c model.Client) bool {
	return g.shortcuts.ResendLostAssignment && m.client.AssignmentLost(c)
}

// assignmentInterval returns the minimum time between two targets.
func (g *Group) assignmentInterval() time.Duration {
	d, isSet := g.configuredAssignmentInterval()
	if !isSet && g.shortcuts.ShortAssignmentInterval {
		return g.pace.AssignmentInterval(d)
	}
	return d
}

// admissionSkipsInterval reports whether lockstep is admitting clients that get their target at once. A
// classic one would otherwise have to join again, depending on the age of the last target.
func (g *Group) admissionSkipsInterval() bool {
	if !g.controls.InLockstep(g.id) {
		return false
	}
	_, isSet := g.configuredAssignmentInterval()
	isAdmitting, _ := g.controls.Expecting(g.id)
	return isAdmitting && !isSet
}

// pausesResolution reports whether the last resolution is too recent for another.
func (g *Group) pausesResolution(age time.Duration) bool {
	pause := kafkaRegexPause
	if g.shortcuts.ShortRegexPause {
		pause = shortcut.RegexPause(g.assignmentInterval(), pause)
	}
	return pause > 0 && age <= pause
}

// Running the assignor.

func (g *Group) assignsEarly() bool { return g.shortcuts.AssignWithoutHeartbeat && !g.pace.IsKafkas() }

// makeRepeatable returns an order of members that does not depend on their random IDs, and an
// assignor that keeps it. Static members come first, by instance ID. The others follow by client ID
// and arrival. If neither the shortcut nor lockstep applies, it returns nil and the given assignor.
// The shortcut does not apply to a group of only scripted members, whose IDs are not random.
func (g *Group) makeRepeatable(a assignors.ServerAssignor) ([]*member, assignors.ServerAssignor) {
	hasRandomID := func(id string) bool { return g.members[id].client.HasRandomID() }
	applies := g.shortcuts.RepeatableAssignments && slices.ContainsFunc(g.order, hasRandomID)
	if !applies && !g.controls.InLockstep(g.id) {
		return nil, a
	}
	members := make([]*member, len(g.order))
	for i, id := range g.order {
		members[i] = g.members[id]
	}
	sorted.Func(members, func(a, b *member) int {
		switch {
		case a.instanceID != nil && b.instanceID == nil:
			return -1
		case a.instanceID == nil && b.instanceID != nil:
			return 1
		}
		return cmp.Or(cmp.Compare(names.OrEmpty(a.instanceID), names.OrEmpty(b.instanceID)),
			cmp.Compare(a.clientID, b.clientID), cmp.Compare(a.arrival, b.arrival))
	})
	if ordered, ok := a.(assignors.OrderedServerAssignor); ok {
		a = shortcut.Repeatable(ordered)
	}
	return members, a
}

// assignsOncePerTurn reports whether a request is committed first and gets its target at the end of
// the turn. If the assignor fails, the request must change nothing, so one that may fail runs within
// the request, as in Kafka. A custom assignor may always fail. Kafka's uniform assignor fails only
// if the old target has a partition that does not exist. If a test has delayed the assignor past
// such an upgrade, later requests are rejected although their changes are committed.
//
// The first member does not wait either, because Kafka always gives it all partitions.
func (g *Group) assignsOncePerTurn(r *request) bool {
	if !g.shortcuts.AssignOncePerTurn || !g.assignsEarly() || r.tx.invalidTarget || len(g.members) == 1 {
		return false
	}
	_, builtIn := g.assignorFor(r.vote).(assignors.OrderedServerAssignor)
	return builtIn
}

// awaitTarget commits a request and makes it wait for the end of the turn.
func (g *Group) awaitTarget(r *request, m *member) *effects.Error {
	if err := g.commit(r, m, false); err != nil {
		return err
	}
	g.turn.waiting[g.id] = append(g.turn.waiting[g.id], r)
	g.markChanged()
	return nil
}

// endTurn computes a changed group's target and finishes the requests that waited for it.
func (e *env) endTurn(groupID string) {
	g, waiting := e.find(groupID), e.turn.takeWaiting(groupID)
	if g == nil {
		e.redirect(groupID, waiting)
		return
	}
	var v vote
	if n := len(waiting); n > 0 {
		v = waiting[n-1].vote
	}
	assignErr := g.assignWithoutHeartbeat(v)
	for _, r := range waiting {
		err := assignErr
		if err == nil {
			err = g.finish(r)
		}
		if err != nil {
			r.fail(err)
		}
	}
}

// redirect handles the waiting requests of a group that is no longer a consumer group. A classic
// member is now in the classic group, and joins that.
func (e *env) redirect(groupID string, waiting []*request) {
	for _, r := range waiting {
		if g := e.groups.Group(groupID); r.rejoin != nil && g != nil && g.HasMember(r.memberID) {
			r.rejoin()
		} else {
			r.fail(membership.UnknownMember(r.memberID, groupID))
		}
	}
}

// assignWithoutHeartbeat computes a target that is due. Its requests are already committed, so the
// target may take several batches.
func (g *Group) assignWithoutHeartbeat(v vote) (err *effects.Error) {
	if !g.assignsEarly() || g.Empty() || !g.needsTarget() {
		return nil
	}
	tx := g.begin(g.id)
	if err = g.maybeAssign(tx, g.homogeneous(), v); err != nil {
		tx.Rollback()
	} else {
		err = tx.CommitInBatches()
	}
	if at := g.nextAssignmentAt(); g.needsTarget() && g.ctx.Now.Before(at) && !g.assignTimer.Running() {
		g.assignTimer = effects.Timer{Kind: effects.AssignmentTimer, Group: g.id, Fire: func() {
			if g.isCurrent() {
				g.markChanged()
			}
		}}
		g.ctx.Start(&g.assignTimer, at.Sub(g.ctx.Now))
	}
	return err
}

// ResumeAssignment computes a target that a test has delayed. Without the shortcut, the next
// heartbeat does that.
func (g *Group) ResumeAssignment() {
	if g.assignsEarly() && !g.Empty() && g.needsTarget() {
		g.markChanged()
		g.flush()
	}
}
