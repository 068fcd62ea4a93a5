package groups

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Evict removes a member as a session timeout would, even if it has a waiting request.
func (s *Shard) Evict(now time.Time, id, memberID, cause string) (Effects, error) {
	return s.steer(now, id, func(g *group) error {
		if g.typed() == nil {
			return noSuchMember(id, memberID, nil)
		}
		return g.typed().evict(s, g, memberID, cause)
	})
}

// Fence makes the member's next request fail as if it had been replaced.
func (s *Shard) Fence(now time.Time, id, memberID string) (Effects, error) {
	return s.steer(now, id, func(g *group) error {
		if g.typed() == nil {
			return noSuchMember(id, memberID, nil)
		}
		return g.typed().fence(s, g, memberID)
	})
}

// Rebalance moves a classic group to PreparingRebalance, or increments a consumer group's epoch.
func (s *Shard) Rebalance(now time.Time, id, cause string) (Effects, error) {
	return s.steer(now, id, func(g *group) error {
		if g.typed() == nil {
			return fmt.Errorf("groups: group %q has no members that could rebalance", id)
		}
		return g.typed().rebalance(s, g, cause)
	})
}

// Touch counts as a heartbeat of the member; unknown ones are ignored.
func (s *Shard) Touch(now time.Time, id, memberID string) {
	s.begin(now)
	g := s.groups[id]
	if t := g.typed(); t != nil && s.phase == phaseActive {
		t.touch(s, g, memberID)
	}
}

// steer runs a steering call as a step.
func (s *Shard) steer(now time.Time, id string, do func(*group) error) (Effects, error) {
	s.begin(now)
	if s.phase != phaseActive {
		return s.end(), fmt.Errorf("groups: the coordinator of group %q is not active", id)
	}
	g := s.groups[id]
	if g == nil {
		return s.end(), fmt.Errorf("groups: there is no group %q; this coordinator has %s", id, listed(s.GroupIDs()))
	}
	err := do(g)
	return s.end(), err
}

// noSuchMember is the error of a steering call that names a stranger.
func noSuchMember(id, member string, have []string) error {
	slices.Sort(have)
	return fmt.Errorf("groups: group %q has no member %q; it has %s", id, member, listed(have))
}

func listed(names []string) string {
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}
