package ownership

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
)

// NewShareGroup returns a share group without members. It follows the same rules for members and
// topics as a consumer group. No member owns a partition alone, so it reports no owners, moves or
// interruptions, and it adds nothing to the history.
func NewShareGroup(id string, env Env, stamp func() Stamp) *Group {
	g := NewGroup(id, withoutHistory{env}, stampOnly(stamp))
	g.isShare, g.consumer = true, true
	return g
}

// IsShare reports whether the group is a share group. g may be nil.
func (g *Group) IsShare() bool { return g != nil && g.isShare }

// ShareJoinAccepted records the response to a share member's join. A fenced member joins under its
// old ID, and the coordinator has no event for that.
func (g *Group) ShareJoinAccepted(memberID string) {
	if m := g.members[memberID]; m != nil {
		m.joinedAt = g.observer.Stamp()
	}
}

// ShareJoinedAt returns when a member of a share group last joined, or zero if that is unknown.
func (g *Group) ShareJoinedAt(memberID string) Stamp {
	if m := g.members[memberID]; m != nil {
		return m.joinedAt
	}
	return Stamp{}
}

// withoutHistory is an Env that discards events.
type withoutHistory struct{ Env }

func (withoutHistory) Record(*model.Event) {}

// stampOnly is an Observer that ignores all changes.
type stampOnly func() Stamp

func (stamp stampOnly) Stamp() Stamp                           { return stamp() }
func (stampOnly) OwnerChanged(TopicPartition, model.EventKind) {}
func (stampOnly) DoubleOwner(time.Time, string, string)        {}
