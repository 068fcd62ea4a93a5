package metadata

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// This file computes the controller's changes to a partition: its ISR, eligible leader replicas
// (ELR), leader and leader epoch (KIP-455, KIP-966). The steps and their order follow Kafka. The
// one difference is that a running follower that is not stalled is in sync at once, because all
// replicas share one log.

// newPartitionState returns the state of a new partition: the running replicas are in sync, and the
// first of them is the leader.
func newPartitionState(replicas []int32, m *Snapshot) *PartitionState {
	s := &PartitionState{Leader: -1, Epoch: -1, Replicas: replicas, ISR: replicas}
	if slices.ContainsFunc(replicas, func(id int32) bool { return !m.IsAlive(id) }) {
		s.ISR = nil
		s.updateOffline(m, func(id int32) { s.ISR = append(s.ISR, id) })
	}
	if len(s.ISR) > 0 {
		s.Leader, s.Epoch = s.ISR[0], 0
	}
	return s
}

// partitionChange computes the next state of a partition.
type partitionChange struct {
	before *PartitionState
	PartitionState
	m       *Snapshot
	minISR  int  // see Topic.controllerMinISR
	unclean bool // unclean.leader.election.enable is set, or an unclean election was requested
}

// After returns the state that a partition would have after edit and after the controller's
// reaction to it, given the brokers that run in m. It publishes nothing. It runs on the loop.
func (p *Partition) After(m *Snapshot, edit func(*PartitionState)) *PartitionState {
	return p.AfterElection(m, m.Topic(p.Topic).Configs.UncleanLeaderElection, edit)
}

// AfterElection is like After, but unclean determines whether an election may be unclean.
func (p *Partition) AfterElection(m *Snapshot, unclean bool, edit func(*PartitionState)) *PartitionState {
	t, s := m.Topic(p.Topic), p.State.Load()
	c := partitionChange{before: s, PartitionState: *s, m: m, minISR: t.controllerMinISR(t.Partitions[0].State.Load()), unclean: unclean}
	edit(&c.PartitionState)
	inSync := c.ISR
	c.ISR = slices.DeleteFunc(slices.Clone(c.ISR), func(id int32) bool { return !m.IsAlive(id) })
	c.build()
	if m.noELR && len(c.ISR) == 0 {
		c.ISR = inSync // without an ELR, the last members stay in the ISR although they have stopped
	}
	if c.Leader >= 0 && c.expandISR() { // in Kafka, the leader's AlterPartition is a second change
		one := c.PartitionState
		c.before = &one
		if p.Index == 0 {
			c.minISR = t.controllerMinISR(&one)
		}
		c.build()
	}
	next := c.PartitionState
	next.updateOffline(m, func(int32) {})
	return &next
}

// updateOffline sets Offline to the stopped replicas, and calls runs for each of the others.
func (s *PartitionState) updateOffline(m *Snapshot, runs func(id int32)) {
	s.Offline = nil
	for _, id := range s.Replicas {
		if m.IsAlive(id) {
			runs(id)
		} else {
			s.Offline = append(s.Offline, id)
		}
	}
}

// build applies the controller's steps for one change.
func (c *partitionChange) build() {
	c.completeReassignment()
	c.populateELR()
	c.elect()
	removed := len(Without(c.before.Replicas, c.Replicas)) > 0
	if c.Leader != c.before.Leader || removed {
		c.Epoch = c.before.Epoch + 1
	}
	c.updateLastKnownLeader()
}

// expandISR adds the running followers that are not stalled to the ISR, and reports whether there
// were any. If so, it sorts the ISR by ID.
func (c *partitionChange) expandISR() bool {
	joined := slices.Clone(c.ISR)
	for _, id := range c.Replicas {
		if c.m.IsAlive(id) && !slices.Contains(joined, id) && !slices.Contains(c.Stalled, id) {
			joined = append(joined, id)
		}
	}
	if len(joined) == len(c.ISR) {
		return false
	}
	sorted.Sort(joined)
	c.ISR = joined
	return true
}

// completeReassignment completes a reassignment once all added replicas are in sync. If the number
// of replicas shrinks, all remaining replicas must be in sync. min.insync.replicas is not
// considered.
func (c *partitionChange) completeReassignment() {
	if !c.Reassigning() {
		return
	}
	replicas, isr := Without(c.Replicas, c.Removing), Without(c.ISR, c.Removing)
	if len(isr) == 0 || len(Without(c.Adding, isr)) > 0 {
		return
	}
	if len(c.Adding) < len(c.Removing) && len(Without(replicas, isr)) > 0 {
		return
	}
	c.Replicas, c.ISR, c.Adding, c.Removing = replicas, isr, nil, nil
}

// populateELR tracks the brokers that have all acknowledged records while the ISR is smaller than
// min.insync.replicas. A broker stays in the ELR even if it is no longer a replica.
func (c *partitionChange) populateELR() {
	if len(c.ISR) >= c.minISR {
		c.ELR, c.LastKnownELR = nil, nil
		return
	}
	if c.m.noELR {
		return
	}
	candidates := slices.Concat(c.ELR, c.before.ISR)
	sorted.Sort(candidates)
	c.ELR = Without(slices.Compact(candidates), c.ISR)
}

// elect keeps the leader if it is still valid. Otherwise it chooses the first running replica that
// is in the ISR or, if that is empty, in the ELR. If both are empty, it chooses the last known
// leader. As a last resort, an unclean election chooses any running replica.
func (c *partitionChange) elect() {
	if c.validLeader(c.Leader) {
		return
	}
	c.Leader = -1
	if i := slices.IndexFunc(c.Replicas, c.validLeader); i >= 0 {
		c.lead(c.Replicas[i])
		return
	}
	if len(c.ISR)+len(c.ELR) == 0 && len(c.LastKnownELR) == 1 && c.m.IsAlive(c.LastKnownELR[0]) {
		c.lead(c.LastKnownELR[0])
		return
	}
	if i := slices.IndexFunc(c.Replicas, c.m.IsAlive); i >= 0 && c.unclean {
		c.ELR, c.uncleanlyElected = nil, true
		c.lead(c.Replicas[i])
	}
}

// validLeader reports whether a broker may lead: it runs and is in the ISR or, if the ISR is empty,
// in the ELR.
func (c *partitionChange) validLeader(id int32) bool {
	return c.m.IsAlive(id) && (slices.Contains(c.ISR, id) || len(c.ISR) == 0 && slices.Contains(c.ELR, id))
}

// lead makes a broker the leader. If it was not in sync, it becomes the only member of the ISR.
func (c *partitionChange) lead(id int32) {
	c.Leader = id
	if !slices.Contains(c.ISR, id) {
		c.ISR = []int32{id}
		c.ELR = Without(c.ELR, c.ISR)
	}
}

// updateLastKnownLeader records the previous leader when the partition loses its leader.
func (c *partitionChange) updateLastKnownLeader() {
	switch {
	case c.Leader >= 0:
		c.LastKnownELR = nil
	case c.before.Leader >= 0 && !c.m.noELR:
		c.LastKnownELR = []int32{c.before.Leader}
	}
}

// controllerMinISR returns the minimum as Kafka's controller applies it to every partition of a
// topic: capped at the number of replicas of the first partition, before the change. So a
// reassignment to fewer replicas can leave brokers in the ELR.
func (t *Topic) controllerMinISR(first *PartitionState) int {
	return t.MinISR.capped(first)
}

func (s *PartitionState) Reassigning() bool { return len(s.Adding)+len(s.Removing) > 0 }

// Without returns a copy of ids without the elements of others.
func Without(ids, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return slices.Contains(others, id) })
}

// Reassign starts a reassignment to the target replicas. Replicas that an ongoing reassignment has
// added count as existing. If nothing else is to be added, they stay in Adding even when they are
// to be removed again. Such a reassignment never completes, as in Kafka.
func (s *PartitionState) Reassign(target []int32) {
	adding, removing := Without(target, s.Replicas), Without(s.Replicas, target)
	sorted.Sort(adding)
	sorted.Sort(removing)
	s.Replicas = append(slices.Clone(target), removing...)
	if len(adding) > 0 {
		s.Adding = adding
	}
	if len(removing) > 0 {
		s.Removing = removing
	}
}

// Cancel cancels a reassignment.
func (s *PartitionState) Cancel() {
	s.Replicas, s.ISR = Without(s.Replicas, s.Adding), Without(s.ISR, s.Adding)
	s.Adding, s.Removing = nil, nil
}

// Settled returns the replicas, except those that a reassignment is adding.
func (s *PartitionState) Settled() []int32 { return Without(s.Replicas, s.Adding) }
