package metadata

import (
	"slices"
)

// How the controller changes a partition: who is in sync, who is eligible, who leads, at which epoch (KIP-455, KIP-966). What is Kafka's
// is the order of steps and what each makes of the sets; that a follower which runs and is not stalled is in sync at once is ours, since all replicas share one log.

// newPartitionState is that of a new partition: the replicas that run are in sync, and the first of them leads.
func newPartitionState(replicas []int32, m *Snapshot) *PartitionState {
	s := &PartitionState{Leader: -1, Epoch: -1, Replicas: replicas, ISR: replicas}
	if slices.ContainsFunc(replicas, func(id int32) bool { return !m.IsAlive(id) }) {
		s.ISR = nil
		s.settleReplicas(m, func(id int32) { s.ISR = append(s.ISR, id) })
	}
	if len(s.ISR) > 0 {
		s.Leader, s.Epoch = s.ISR[0], 0
	}
	return s
}

// partitionChange is what becomes of a partition.
type partitionChange struct {
	before *PartitionState
	PartitionState
	m       *Snapshot
	minISR  int  // of the topic: see topic.minISR
	unclean bool // unclean.leader.election.enable, or an unclean election was asked for
}

// After is the state of a partition after edit, which says what is wanted of it, and after all that follows from it for the
// brokers that run in m. On the loop.
func (p *Partition) After(m *Snapshot, edit func(*PartitionState)) *PartitionState {
	return p.AfterElection(m, m.Topic(p.Topic).Configs.UncleanLeaderElection, edit)
}

// AfterElection is after, where unclean says whether an election may be unclean.
func (p *Partition) AfterElection(m *Snapshot, unclean bool, edit func(*PartitionState)) *PartitionState {
	t, s := m.Topic(p.Topic), p.State.Load()
	c := partitionChange{before: s, PartitionState: *s, m: m, minISR: t.minISR(t.Partitions[0].State.Load()), unclean: unclean}
	edit(&c.PartitionState)
	c.ISR = slices.DeleteFunc(slices.Clone(c.ISR), func(id int32) bool { return !m.IsAlive(id) })
	c.build()
	if c.Leader >= 0 && c.expandISR() { // the leader tells the controller, which makes this another change
		one := c.PartitionState
		c.before = &one
		if p.Index == 0 {
			c.minISR = t.minISR(&one)
		}
		c.build()
	}
	next := c.PartitionState
	next.settleReplicas(m, func(int32) {})
	return &next
}

// settleReplicas notes the replicas that don't run, and hands on the others.
func (s *PartitionState) settleReplicas(m *Snapshot, runs func(id int32)) {
	s.Offline = nil
	for _, id := range s.Replicas {
		if m.IsAlive(id) {
			runs(id)
		} else {
			s.Offline = append(s.Offline, id)
		}
	}
}

// build is one change.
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

// expandISR lets the followers that run into the ISR, which is in the order of ids from then on. It reports whether there were any.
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
	slices.Sort(joined)
	c.ISR = joined
	return true
}

// completeReassignment ends a reassignment when of the replicas that stay all new ones are in sync, or simply all, where there are to be fewer
// than before. What min.insync.replicas asks for doesn't count.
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

// populateELR keeps who has all that was acknowledged, while fewer are in sync than min.insync.replicas asks for. Who is no replica any more
// is kept too.
func (c *partitionChange) populateELR() {
	if len(c.ISR) >= c.minISR {
		c.ELR, c.LastKnownELR = nil, nil
		return
	}
	candidates := slices.Concat(c.ELR, c.before.ISR)
	slices.Sort(candidates)
	c.ELR = Without(slices.Compact(candidates), c.ISR)
}

// elect keeps the leader while it is in sync, and else takes the first replica that runs and is in sync, or eligible, or else who led last where
// nobody is known to be eligible, or else (unclean) any that runs.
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

// validLeader reports whether a broker may lead: who is eligible may where nobody is in sync.
func (c *partitionChange) validLeader(id int32) bool {
	return c.m.IsAlive(id) && (slices.Contains(c.ISR, id) || len(c.ISR) == 0 && slices.Contains(c.ELR, id))
}

// lead makes a broker the leader; one that was not in sync is alone in sync then.
func (c *partitionChange) lead(id int32) {
	c.Leader = id
	if !slices.Contains(c.ISR, id) {
		c.ISR = []int32{id}
		c.ELR = Without(c.ELR, c.ISR)
	}
}

// updateLastKnownLeader remembers who led when nobody does any more.
func (c *partitionChange) updateLastKnownLeader() {
	switch {
	case c.Leader >= 0:
		c.LastKnownELR = nil
	case c.before.Leader >= 0:
		c.LastKnownELR = []int32{c.before.Leader}
	}
}

// EffectiveMinISR is min.insync.replicas of a partition: more than it has replicas counts as their number.
func EffectiveMinISR(minISR int32, replicas int) int { return min(int(minISR), replicas) }

// minISR is min.insync.replicas as the controller takes it for each partition of a topic: more than the first one has replicas counts as their
// number. That is one for all, and counts the replicas from before a change, so that a reassignment to fewer can leave some eligible.
func (t *Topic) minISR(first *PartitionState) int {
	return EffectiveMinISR(t.Configs.MinInsyncReplicas, len(first.Replicas))
}

func (s *PartitionState) Reassigning() bool { return len(s.Adding)+len(s.Removing) > 0 }

// Without is ids without those in others.
func Without(ids, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return slices.Contains(others, id) })
}

// Reassign says that a partition is to have these replicas and no others. What a reassignment that goes on has added counts as had, and stays
// among what it adds when nothing else is to be added, even if it is to be removed again: as in Kafka, where such a reassignment goes on for good.
func (s *PartitionState) Reassign(target []int32) {
	adding, removing := Without(target, s.Replicas), Without(s.Replicas, target)
	slices.Sort(adding)
	slices.Sort(removing)
	s.Replicas = append(slices.Clone(target), removing...)
	if len(adding) > 0 {
		s.Adding = adding
	}
	if len(removing) > 0 {
		s.Removing = removing
	}
}

// Cancel gives a reassignment up.
func (s *PartitionState) Cancel() {
	s.Replicas, s.ISR = Without(s.Replicas, s.Adding), Without(s.ISR, s.Adding)
	s.Adding, s.Removing = nil, nil
}

// Settled are the replicas without those that a reassignment is adding.
func (s *PartitionState) Settled() []int32 { return Without(s.Replicas, s.Adding) }
