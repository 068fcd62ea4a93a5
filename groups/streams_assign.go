package groups

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/streams"
	"github.com/fakekafka/fakekafka/internal/records"
)

func (g *streamsGroup) startInitialDelay(s *Shard) {
	c := g.config(s)
	if d := g.setting(s, "initial.rebalance.delay.ms", c.InitialDelay, c.InitialDelaySet, 0); d > 0 {
		g.initialDelay = timer{kind: timerInitialDelay, group: g.id, fire: func() { s.expectationOver(g.id) }}
		s.startTimer(&g.initialDelay, d)
	}
}

func (g *streamsGroup) assign(s *Shard) *apiError {
	if g.initialDelay.Running() || !g.mayAssign(s) {
		return nil
	}
	members := g.ordered()
	input := make([]streams.Member, len(members))
	for i, m := range members {
		input[i] = streams.Member{Process: m.attributes.ProcessID, Previous: m.target}
	}
	var changed []Record
	for i, target := range streams.Assign(input, g.layout(s), g.stored.Standbys) {
		if !target.Equal(members[i].target) {
			changed = append(changed, g.record(records.TypeStreamsTargetMember, members[i].id, target.Record(false).Encode()))
		}
	}
	return g.storeTarget(s, changed, streamsTaskAssignor)
}

// reconcile moves a member towards its target, and reports whether its assigned tasks changed.
func (g *streamsGroup) reconcile(s *Shard, m *streamsMember, owned *streams.Tasks) (bool, *apiError) {
	// An active task has one owner. The threads of a process share its state directory, so a
	// process has each task at most once.
	sameProcess := func(o *streamsMember) bool { return o.attributes.ProcessID == m.attributes.ProcessID }
	blocked := func(role int, t streams.Task) bool {
		active, standby := g.holders[streams.Active][t], g.holders[streams.Standby][t]
		return role == streams.Active && len(active) > 0 || slices.ContainsFunc(active, sameProcess) || slices.ContainsFunc(standby, sameProcess)
	}
	before := m.current
	next, changed := before.Reconcile(g.assignmentEpoch, m.target, owned, blocked)
	if !changed {
		return false, nil
	}
	value := records.StreamsCurrentMember{
		Epoch: next.Epoch, Previous: m.epoch, State: int8(next.Phase), Assigned: next.Assigned.Record(true), Revoking: next.Revoking.Record(true),
	}
	if err := s.store(g.record(records.TypeStreamsCurrentMember, m.id, value.Encode())); err != nil {
		return false, err
	}
	g.timeRevocation(s, m)
	g.emitChange(s, m, before)
	return !next.Assigned.Equal(before.Assigned), nil
}

func (g *streamsGroup) timeRevocation(s *Shard, m *streamsMember) {
	s.stopTimer(&m.revocation)
	if m.current.Phase == streams.Unrevoked {
		g.removeAfter(s, m.base(), &m.revocation, timerRevocation, millis(m.attributes.RebalanceTimeoutMs),
			"rebalance timeout of %s passed before it revoked its tasks")
	}
}

// emitChange reports a member's active tasks as the partitions that they read.
func (g *streamsGroup) emitChange(s *Shard, m *streamsMember, before streams.Assignment) {
	assigned, revoking := m.current.Assigned[streams.Active], m.current.Revoking[streams.Active]
	emit := func(kind EventKind, tasks streams.Set) {
		s.emit(g.event(m.base(), kind, g.layout(s).PartitionsOf(tasks)).because("active tasks: %s", listed(firstOf(taskNames(tasks), cut))))
	}
	for _, had := range []streams.Tasks{before.Revoking, before.Assigned} {
		if lost := had[streams.Active].Without(assigned, revoking); len(lost) > 0 {
			emit(EventRevoked, lost)
		}
	}
	if len(revoking) > 0 {
		emit(EventToldToRevoke, revoking)
	} else if len(assigned) > 0 || before.Epoch == 0 {
		emit(EventAssigned, assigned) // also for the same tasks, whose topics may have grown
	}
	if g.stateName() == "Stable" {
		g.emit(s, EventStable, "every member has its target")
	}
}
