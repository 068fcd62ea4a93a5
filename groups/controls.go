package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/collections/timerheap"
)

// This file has the controls with which a test changes or blocks a group.

// Evict removes a member as a session timeout would, even if it has a waiting request.
func (s *Shard) Evict(now time.Time, id, memberID, cause string) (Effects, error) {
	return s.control(now, id, func(g directory.Group) error {
		if !s.HasMember(id, memberID) && !slices.Contains(snapshot(g).PendingMembers, memberID) {
			return noSuchMember(id, memberID, g)
		}
		return g.Evict(memberID, cause)
	})
}

// Fence makes the member's next request fail as if it had been replaced.
func (s *Shard) Fence(now time.Time, id, memberID string) (Effects, error) {
	return s.control(now, id, func(g directory.Group) error {
		if !s.HasMember(id, memberID) {
			return noSuchMember(id, memberID, g)
		}
		s.controls.Fence(id, memberID)
		return nil
	})
}

func snapshot(g directory.Group) (s State) {
	if g != nil {
		s = g.Snapshot()
	}
	return s
}

func noSuchMember(id, memberID string, g directory.Group) error {
	var members []string
	for _, m := range snapshot(g).Members {
		members = append(members, m.ID)
	}
	return fmt.Errorf("groups: group %q has no member %q; it has %s", id, memberID, names.List(names.SortedSet(members)))
}

// Rebalance moves a classic group to PreparingRebalance, or increments the epoch of any other.
func (s *Shard) Rebalance(now time.Time, id, cause string) (Effects, error) {
	return s.control(now, id, func(g directory.Group) error {
		if g == nil {
			return fmt.Errorf("groups: group %q has no members that could rebalance", id)
		}
		return g.Rebalance(cause)
	})
}

// control runs a control as one step. The group is nil if its ID has only offsets.
func (s *Shard) control(now time.Time, id string, do func(directory.Group) error) (Effects, error) {
	s.ctx.BeginStep(now)
	var err error
	switch e := s.groups.Entry(id); {
	case s.ctx.Phase != effects.Active:
		err = fmt.Errorf("groups: the coordinator of group %q is not active", id)
	case e == nil:
		err = fmt.Errorf("groups: there is no group %q; this coordinator has %s", id, names.List(s.GroupIDs()))
	default:
		err = do(e.Group)
	}
	return s.endStep(), err
}

// Touch renews a member's session as a heartbeat at now would, even if that is before the shard's
// last step. It ignores an unknown member.
func (s *Shard) Touch(now time.Time, id, memberID string) {
	s.ctx.BeginStep(now)
	if g := s.groups.Group(id); g != nil && s.ctx.Phase == effects.Active {
		latest := s.ctx.Now
		s.ctx.Now = now
		g.Touch(memberID)
		s.ctx.Now = latest
	}
}

// TouchAll renews the session of every member for which want returns true. As after a heartbeat, the
// next Flush resolves the regular expressions of its group if topics have been created.
func (s *Shard) TouchAll(now time.Time, want func(group, member string) bool) {
	var sessions []*effects.Timer
	for t := range s.ctx.Timers.All() {
		if t := t.(*effects.Timer); t.Kind == effects.SessionTimer && want(t.Group, t.Member) {
			sessions = append(sessions, t)
		}
	}
	// Restarting them in their current order keeps the order of equal deadlines.
	sorted.Func(sessions, func(a, b *effects.Timer) int { return timerheap.Compare(a, b) })
	for _, t := range sessions {
		s.Touch(now, t.Group, t.Member)
		if g := s.consumer.Group(t.Group); g != nil && s.ctx.Phase == effects.Active {
			g.ResolveAfterSkip()
		}
	}
}

// Hold blocks a group at a step from now on. The group need not exist.
func (s *Shard) Hold(group string, step Step) { s.controls.Hold(group, step) }

// Held reports whether the group is blocked at a held step.
func (s *Shard) Held(group string, step Step) bool {
	return slices.Contains(s.controls.BlockedAt(group), step)
}

// Release ends a Hold and lets the group continue.
func (s *Shard) Release(now time.Time, group string, step Step) Effects {
	s.ctx.BeginStep(now)
	s.controls.Release(group, step)
	return s.endStep()
}

// ExpectMembers delays a group's next assignment until it has n members, for at most limit after
// the first joins. The group need not exist. An n of 0 cancels the expectation.
func (s *Shard) ExpectMembers(now time.Time, id string, n int, limit time.Duration) Effects {
	s.ctx.BeginStep(now)
	s.controls.Expect(id, n, limit)
	return s.endStep()
}

// Expecting reports whether the group has an unmet ExpectMembers, and whether its timeout has
// started.
func (s *Shard) Expecting(group string) (expecting, limited bool) { return s.controls.Expecting(group) }

// EndExpectation ends an ExpectMembers as if it had timed out.
func (s *Shard) EndExpectation(now time.Time, group string) Effects {
	s.ctx.BeginStep(now)
	s.controls.EndExpectation(group)
	return s.endStep()
}
