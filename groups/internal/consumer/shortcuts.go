package consumer

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/response"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// This file connects consumer groups to package shortcut. Nothing here is one of Kafka's rules. A
// long-polled heartbeat goes through all of those rules again when it resumes.

// shortcutState is a group's state for this file. It is not in the log.
type shortcutState struct {
	// assignTimer fires when the assignment interval allows a target that is due.
	assignTimer effects.Timer
	// notifiedEpoch is the assignment epoch for which long polls were last resumed.
	notifiedEpoch int32
	// awaited maps a partition to the long-polling member that waits for it to become free.
	awaited map[assignors.TopicID]map[int32]string
	// unblocked holds the members for which such a partition has become free.
	unblocked map[string]struct{}
}

// Timings.

// intervalFor returns the heartbeat interval for a response.
func (g *Group) intervalFor(m *member, c model.Client) time.Duration {
	configured, isSet := g.configuredHeartbeatInterval()
	if isSet || !g.shortcuts.ShortConsumerInterval {
		return configured
	}
	settled := g.settled(m) && g.groupEpoch == g.assignmentEpoch && !g.isResolving()
	return shortcut.ConsumerInterval(c, len(g.members), settled, configured)
}

// assignmentInterval returns the minimum time between two targets.
func (g *Group) assignmentInterval() time.Duration {
	d, isSet := g.configuredAssignmentInterval()
	if !isSet && g.shortcuts.SkipAssignmentInterval {
		return 0
	}
	return d
}

// pausesResolution reports whether the last resolution is too recent for another.
func (g *Group) pausesResolution(age time.Duration) bool {
	return age <= kafkaRegexPause && !g.shortcuts.SkipRegexPause
}

// Running the assignor.

// makeRepeatable returns an order of members that does not depend on their random IDs, and an
// assignor that keeps it. Static members come first, by instance ID. The others follow by client ID
// and arrival. If the shortcut does not apply, it returns nil and the given assignor.
func (g *Group) makeRepeatable(a assignors.ServerAssignor) ([]*member, assignors.ServerAssignor) {
	hasRandomID := func(id string) bool { return g.members[id].client.HasRandomID() }
	if !g.shortcuts.RepeatableAssignments || !slices.ContainsFunc(g.order, hasRandomID) {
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
func (g *Group) assignsOncePerTurn(r *request) bool {
	if !g.shortcuts.AssignOncePerTurn || r.tx.invalidTarget {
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

// endTurn computes a changed group's target, finishes the requests that waited for it, and resumes
// the long polls that have something to report.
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
	if e.shortcuts.Polls() > 0 {
		g.notifyLongPolls()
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
	if !g.shortcuts.AssignWithoutHeartbeat || g.Empty() || !g.needsTarget() {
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
	if g.shortcuts.AssignWithoutHeartbeat && !g.Empty() && g.needsTarget() {
		g.markChanged()
		g.flush()
	}
}

// Starting long polls.

// respondOrLongPoll responds to a successful request, unless it has nothing to report and may wait.
func (g *Group) respondOrLongPoll(r *request, m *member, withAssignment, changed bool) {
	withAssignment = withAssignment || g.shortcuts.AssignmentLost(&m.client, r.client)
	m.client.NoteResponse(r.client, withAssignment)
	if r.resume != nil && !changed && !withAssignment && r.before.Epoch == m.Epoch {
		if limit := g.pollLimit(r, m); limit > 0 {
			g.startLongPoll(m, r.ticket, limit, r.resume, func() { r.reject(&effects.Error{Code: errcode.NotCoordinator}) })
			return
		}
	}
	r.respond(m, withAssignment)
}

func (g *Group) pollLimit(r *request, m *member) time.Duration {
	if !g.shortcuts.LongPollConsumerHeartbeat || r.ticket == 0 || !g.settled(m) && m.State != reconcile.Unreleased {
		return 0
	}
	// A long poll would add to an interval that the user has set, and so delay a subscription change.
	if _, isSet := g.configuredHeartbeatInterval(); isSet {
		return 0
	}
	pendingOffsets := len(g.groups.Entry(g.id).Offsets.Pending) > 0
	return shortcut.ConsumerPollLimit(r.client, len(g.members), m.sessionTimeout, pendingOffsets)
}

// longPollClassic reports whether the response to a classic member's Heartbeat waits.
func (g *Group) longPollClassic(c model.Command, req *kmsg.HeartbeatRequest, m *member) bool {
	session := effects.Millis(m.classic.SessionTimeoutMs)
	limit := g.shortcuts.ClassicPollLimit(c, session, shortcut.ClassicFacts{Static: m.instanceID != nil})
	if limit <= 0 {
		return false
	}
	g.startLongPoll(m, c.Ticket, limit,
		func() { g.migrator.ResumeHeartbeat(c, req) },
		func() { g.ctx.Reply(c.Ticket, response.Heartbeat(req, errcode.NotCoordinator)) })
	return true
}

// ClosesSilently is shortcut.ClosesSilently for a member of this group.
func (g *Group) ClosesSilently(memberID string, c model.Client) bool {
	m := g.members[memberID]
	return m != nil && shortcut.ClosesSilently(c, shortcut.ClassicFacts{Static: m.instanceID != nil})
}

// startLongPoll makes a heartbeat wait. It renews the session twice: on arrival and when it resumes.
func (g *Group) startLongPoll(m *member, t model.Ticket, limit time.Duration, resume, reject func()) {
	g.shortcuts.Release(&m.client)
	if m.State == reconcile.Unreleased {
		g.awaitPartitions(m)
	}
	g.shortcuts.Start(shortcut.Poll{
		Ticket: t, GroupID: g.id, MemberID: m.id, Limit: limit,
		Group: &g.groups.Entry(g.id).Shortcuts, Member: &m.client,
		Resume: func() { g.stopAwaitingPartitions(m); resume() },
		Reject: func() { g.stopAwaitingPartitions(m); reject() },
	})
}

// awaitPartitions records the partitions of the member's target that it does not have yet.
func (g *Group) awaitPartitions(m *member) {
	if g.awaited == nil {
		g.awaited, g.unblocked = make(map[assignors.TopicID]map[int32]string), make(map[string]struct{})
	}
	for topic, partitions := range g.target[m.id] {
		for _, p := range partitions {
			if m.Assigned.Has(topic, p) {
				continue
			}
			if g.awaited[topic] == nil {
				g.awaited[topic] = make(map[int32]string)
			}
			g.awaited[topic][p] = m.id
		}
	}
}

func (g *Group) stopAwaitingPartitions(m *member) {
	if len(g.awaited) == 0 {
		return
	}
	for topic, partitions := range g.target[m.id] {
		for _, p := range partitions {
			if g.awaited[topic][p] == m.id {
				delete(g.awaited[topic], p)
			}
		}
		if len(g.awaited[topic]) == 0 {
			delete(g.awaited, topic)
		}
	}
}

// Ending long polls.

func (g *Group) partitionFreed(topic assignors.TopicID, partition int32) {
	if id, ok := g.awaited[topic][partition]; ok {
		g.unblocked[id] = struct{}{}
	}
}

// notifyLongPolls resumes the long polls that have something to report.
func (g *Group) notifyLongPolls() {
	if stale := g.metadataStale; stale || g.notifiedEpoch != g.assignmentEpoch {
		for _, id := range slices.Clone(g.order) {
			// A classic Heartbeat does not check the topics, so it waits for the new target.
			if m := g.members[id]; m != nil && (stale && !m.usesClassic() || m.Epoch != g.assignmentEpoch) {
				g.shortcuts.Release(&m.client)
			}
		}
		g.notifiedEpoch = g.assignmentEpoch
	}
	for _, id := range sorted.Keys(g.unblocked) {
		delete(g.unblocked, id)
		if m := g.members[id]; m != nil {
			g.shortcuts.Release(&m.client)
		}
	}
}

// notifyOfTopicChange resumes long polls at the end of the turn if the group's topics have changed,
// or may now match a regex. In Kafka, the next heartbeat notices that.
func (g *Group) notifyOfTopicChange() {
	if g.shortcuts.Polls() == 0 {
		return
	}
	if g.currentHash() != g.metadataHash {
		g.markChanged()
	}
	// A loaded group has no principal until its next heartbeat.
	if g.shortcuts.ResolveRegexOnTopicChange && (g.ctx.MayDescribe == nil || g.principal != "") {
		g.maybeResolve(g.resolutions(), g.principal, false)
	}
}

// releaseEarlierPoll resumes a member's long poll when its next heartbeat arrives. The client has
// abandoned the earlier one, so a change in that response would be lost.
func (e *env) releaseEarlierPoll(groupID, memberID string) {
	if g := e.find(groupID); g != nil && g.members[memberID] != nil {
		e.shortcuts.Release(&g.members[memberID].client)
	}
}

// AfterCommit resumes the long poll of a client that needs a heartbeat to end its transaction.
func (g *Group) AfterCommit(c directory.Commit) {
	if m := g.members[c.MemberID]; m != nil && c.Transactional && shortcut.HeartbeatsInTransaction(c.Client) {
		g.shortcuts.Release(&m.client)
	}
}
