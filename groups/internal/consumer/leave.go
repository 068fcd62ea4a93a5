package consumer

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
)

// leave handles a heartbeat with a negative epoch. It uses only the group, member and instance IDs.
func (co *Coordinator) leave(c model.Command, req *kmsg.ConsumerGroupHeartbeatRequest) {
	var err *effects.Error
	switch g := co.find(req.Group); {
	case co.groups.ForWrite(req.Group) == nil:
		err = membership.GroupNotFound(req.Group)
	case g == nil:
		err = membership.WrongGroupType(req.Group, "consumer")
	default:
		err = g.leave(req)
	}
	if err != nil {
		membership.EmitRejection(co.ctx, req.Group, req.MemberID, c.Client, err)
		co.ctx.Reply(c.Ticket, HeartbeatError(req, err))
		return
	}
	co.ctx.Reply(c.Ticket, response.Left(req))
}

func (g *Group) leave(req *kmsg.ConsumerGroupHeartbeatRequest) (err *effects.Error) {
	m := g.members[req.MemberID]
	if req.InstanceID != nil {
		m, err = g.staticMember(*req.InstanceID, req.MemberID)
	}
	switch {
	case err != nil:
		return err
	case m == nil:
		return membership.UnknownMember(req.MemberID, g.id)
	case req.MemberEpoch == membership.StaticLeaveEpoch:
		return g.leaveTemporarily(m)
	}
	return g.removeOnRequest([]*member{m}, "left")
}

// leaveTemporarily marks a static member as absent. It keeps its assigned partitions until it returns
// or its session expires. Partitions that it had to revoke become free.
func (g *Group) leaveTemporarily(m *member) *effects.Error {
	next := m.Assignment
	next.Epoch, next.Pending, next.Assigned = membership.StaticLeaveEpoch, nil, m.Assigned.WithEpoch(0)
	tx := g.begin(g.id)
	tx.putCurrent(m.id, next) // Kafka writes the record for a repeated request too
	if err := tx.CommitRequest(); err != nil {
		return err
	}
	g.emit(m, model.Event{
		Kind:  model.EventLeft,
		Cause: "left for a while (epoch -2); its partitions wait for instance " + names.OrEmpty(m.instanceID),
	})
	g.markChanged()
	return nil
}

// removeOnRequest removes members that have asked to leave.
func (g *Group) removeOnRequest(members []*member, cause string) *effects.Error {
	if g.downgradesWithout(members) && !g.canChooseProtocol(members) {
		return effects.ServerErrorf("no protocol of the classic members that stay can be chosen: " +
			"each that all support stands twice in a list of theirs")
	}
	err := g.remove(members, model.EventLeft, cause).CommitRequest()
	if err != nil && !g.ctx.ReadOnly {
		g.removalFailed(members)
	}
	return err
}

// expel removes a member after a timeout or an eviction.
func (g *Group) expel(m *member, kind model.EventKind, cause string) *effects.Error {
	return g.remove([]*member{m}, kind, cause).CommitOwn()
}

// remove returns a transaction that removes members. Their partitions become free at once. The group
// epoch increases by one, but the assignor does not run. If only classic members remain, the group
// may become a classic group instead.
func (g *Group) remove(members []*member, kind model.EventKind, cause string) *Tx {
	tx := g.begin(g.id)
	events := make([]model.Event, len(members)) // built first, because the tombstones clear the members
	for i, m := range members {
		events[i] = g.event(m, model.Event{Kind: kind, Cause: cause})
	}
	tx.OnCommit(func() {
		for i, m := range members {
			g.ctx.Emit(events[i])
			g.stopTimers(m)
			g.pruneOrphanedTimers(m.id)
		}
	})
	if g.downgradesWithout(members) {
		g.downgrade(tx, members, "", membership.Downgrade{
			Generation: g.groupEpoch, RebalanceCause: "the last member of the consumer protocol is gone",
		})
		return tx
	}
	who, regexes := names.Summary(members, (*member).name), make(map[string]struct{})
	for _, m := range members {
		regexes[m.regex] = struct{}{}
		tx.removeMember(m.id)
	}
	for _, regex := range sorted.Keys(regexes) {
		if regex != "" && g.regexUsers[regex] == 0 { // even if it was never resolved
			tx.put(records.TypeConsumerRegex, regex, nil)
		}
	}
	g.updateEpoch(tx, true, who+": "+cause)
	if g.Empty() {
		if g.ctx.Config.Kafka44 { // the timestamp 0 lets the next member skip the assignment interval
			tx.putTarget(g.groupEpoch, 0)
		}
		tx.OnCommit(func() {
			g.ctx.Emit(model.Event{Group: g.id, Kind: model.EventEmpty, Epoch: g.groupEpoch, Cause: "the last member is gone"})
		})
	}
	return tx
}

// removalFailed stops the timers of members that stay because the log has rejected their removal.
// Kafka stops them before it writes, and the member's next request restarts only its session. For a
// downgrade, Kafka fails before it stops them.
func (g *Group) removalFailed(members []*member) {
	if !g.downgradesWithout(members) {
		for _, m := range members {
			g.stopTimers(m)
		}
	}
}
