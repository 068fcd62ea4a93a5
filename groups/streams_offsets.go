package groups

import "github.com/fakekafka/fakekafka/groups/internal/streams"

func (*streamsGroup) validateOffsetDelete() int16   { return errNone }
func (*streamsGroup) expirationBase() (int64, bool) { return 0, true }

func (g *streamsGroup) subscribedTo(topic string) bool {
	if g.empty() {
		return false
	}
	_, reads := g.resolved.Readers[topic] // a join or a load has resolved the topology
	return reads
}

func (g *streamsGroup) validateCommit(s *Shard, _ *group, r commitRequest) int16 {
	switch m := g.members[r.memberID]; {
	case g.empty() && r.epoch < 0, r.txn && r.memberID == "" && r.epoch == -1 && r.instanceID == nil:
		return errNone
	case m == nil:
		return errUnknownMemberID
	case !r.txn && r.version < 9:
		return errUnsupportedVersion
	case r.epoch == m.epoch, r.epoch < m.epoch && g.heldSince(s, m, r):
		return errNone
	case r.txn:
		return errIllegalGeneration
	}
	return errStaleMemberEpoch
}

// heldSince reports whether the member has had the task of each partition since the request's epoch.
func (g *streamsGroup) heldSince(s *Shard, m *streamsMember, r commitRequest) bool {
	for _, o := range r.offsets {
		subtopology, read := g.layout(s).Readers[o.Topic]
		task := streams.Task{Subtopology: subtopology, Partition: o.Partition}
		since, held := m.current.Assigned[streams.Active][task]
		if !held {
			since, held = m.current.Revoking[streams.Active][task]
		}
		if !read || !held || r.epoch < since {
			return false
		}
	}
	return true
}

func (g *streamsGroup) validateFetch(_ *Shard, _ *group, version int16, memberID *string, epoch int32) int16 {
	switch m := g.members[text(memberID)]; {
	case version < 9, memberID == nil && epoch < 0:
		return errNone
	case m == nil:
		return errUnknownMemberID
	case epoch != m.epoch:
		return errStaleMemberEpoch
	}
	return errNone
}
