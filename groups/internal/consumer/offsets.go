package consumer

import (
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// This file implements directory.OffsetRules, except for SubscribedTo.

// AfterCommit does nothing, because a commit does not renew the session.
func (*Group) AfterCommit(directory.Commit) {}

// ValidateCommit checks the member and its epoch.
func (g *Group) ValidateCommit(c directory.Commit) int16 {
	switch m := g.members[c.MemberID]; {
	case g.Empty() && c.Epoch < 0, c.Transactional && c.MemberID == "" && c.Epoch == -1 && c.InstanceID == nil:
		return errcode.None
	case m == nil:
		return errcode.UnknownMemberID
	case !c.Transactional && c.Version < 9 && !m.usesClassic():
		return errcode.UnsupportedVersion // older versions do not have this protocol's errors
	case !m.usesClassic() && g.controls.IsFenced(g.id, m.id):
		// Kafka removes a member that it fences. Clients would retry STALE_MEMBER_EPOCH after their rejoin.
		return errcode.UnknownMemberID
	case c.Epoch == m.Epoch: // Kafka does not check whether the member owns the partitions
		return errcode.None
	case c.Epoch < m.Epoch && g.acceptsEarlierEpoch(m, c) && g.ownedSince(m, c):
		return errcode.None
	case c.Transactional && !c.HasEpochErrors():
		return errcode.IllegalGeneration
	default:
		return m.staleEpochCode()
	}
}

// acceptsEarlierEpoch reports whether KIP-1251 applies to a commit. Kafka has it since 4.3.
func (g *Group) acceptsEarlierEpoch(m *member, c directory.Commit) bool {
	// A producer has its own connection, which shows nothing about the member's.
	return !g.controls.HasExactCommitEpochs() || (!c.Transactional && g.missedEpochByShortcut(m, c.Client))
}

// ownedSince reports whether the member has owned every partition of a commit since the commit's
// epoch (KIP-1251).
func (g *Group) ownedSince(m *member, c directory.Commit) bool {
	for _, o := range c.Offsets {
		if o.MetadataTooLarge {
			continue
		}
		topic, ok := g.ctx.Metadata.Topic(o.Topic)
		if !ok {
			return false
		}
		since, owned := m.Assigned.EpochOf(topic.ID, o.Partition)
		if !owned {
			since, owned = m.Pending.EpochOf(topic.ID, o.Partition)
		}
		if !owned || c.Epoch < since {
			return false
		}
	}
	return true
}

// ValidateFetch requires the exact epoch from a request that names a member.
func (g *Group) ValidateFetch(version int16, memberID *string, epoch int32) int16 {
	switch m := g.members[names.OrEmpty(memberID)]; {
	case version < 9, memberID == nil && epoch < 0:
		return errcode.None
	case memberID == nil:
		return errcode.UnknownServerError // Kafka throws an exception
	case m == nil:
		return errcode.UnknownMemberID
	case epoch != m.Epoch:
		return m.staleEpochCode()
	}
	return errcode.None
}

// staleEpochCode returns the error for a wrong epoch, in the member's own protocol.
func (m *member) staleEpochCode() int16 {
	if m.usesClassic() {
		return errcode.IllegalGeneration
	}
	return errcode.StaleMemberEpoch
}

// ValidateOffsetDelete accepts every request.
func (*Group) ValidateOffsetDelete() int16 { return errcode.None }

// ExpirationBase lets each offset age from its commit.
func (*Group) ExpirationBase() (base int64, ok bool) { return 0, true }
