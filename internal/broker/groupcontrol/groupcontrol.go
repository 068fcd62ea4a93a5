// Package groupcontrol stores a test's controls of groups. A cluster has one Store and gives it
// to every shard, so the controls outlive a move of a coordinator.
//
// Store has no methods because groups.Deps exposes the type, which would make them public API.
package groupcontrol

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Store holds the controls of each group ID. The group need not exist. The zero value is empty.
type Store struct {
	byGroup           map[string]Controls
	exactCommitEpochs bool
	checksJoinEpochs  bool
}

// RequireExactCommitEpochs selects the rule of releases before Kafka 4.3, which lack KIP-1251. It is
// here because a field of groups.Config would be public API.
func RequireExactCommitEpochs(s *Store) { s.exactCommitEpochs = true }

// HasExactCommitEpochs reports whether a consumer group rejects each commit with an earlier member epoch.
func HasExactCommitEpochs(s *Store) bool { return s.exactCommitEpochs }

// CheckJoinEpochs selects the rule of releases before Kafka 4.2, which lack the fix of KAFKA-19233.
func CheckJoinEpochs(s *Store) { s.checksJoinEpochs = true }

// ChecksJoinEpochs reports whether the epoch 0 of a known member is checked like any other.
func ChecksJoinEpochs(s *Store) bool { return s.checksJoinEpochs }

// Controls holds the active controls of one group.
type Controls struct {
	Holds  []string // the held steps, each listed once for each of its holds
	Expect Expectation
	Fenced map[string]bool // the members whose next request fails
	// Rejoining has the members whose fence has failed a heartbeat, until the coordinator accepts
	// another. A classic group has none.
	Rejoining map[string]bool
	Lockstep  bool
	// LeaveTogether defers the leaves of a stopping process.
	LeaveTogether bool
	// AlignsSessions makes Shard.Touch renew the session of a static member that has left temporarily.
	// FastForward sets it while it gives silent members one deadline.
	AlignsSessions bool
}

// Expectation is a call of ExpectMembers that has not been met.
type Expectation struct {
	N      int // 0 if there is none
	Limit  time.Duration
	Missed string // why the group continued without the members; "" while it waits
	// Blocked names the stopping process for which the expectation ends before its limit.
	Blocked string
}

// Waits reports whether the expectation delays the group's next assignment.
func (e Expectation) Waits() bool { return e.N > 0 && e.Missed == "" }

// Of returns a group's controls. The caller must not modify their slice or map.
func Of(s *Store, group string) Controls { return s.byGroup[group] }

// Update changes a group's controls.
func Update(s *Store, group string, change func(*Controls)) {
	c := s.byGroup[group]
	change(&c)
	hasSwitch := c.Lockstep || c.LeaveTogether || c.AlignsSessions
	if len(c.Holds)+len(c.Fenced)+len(c.Rejoining)+c.Expect.N == 0 && !hasSwitch {
		delete(s.byGroup, group)
		return
	}
	if s.byGroup == nil {
		s.byGroup = map[string]Controls{}
	}
	s.byGroup[group] = c
}

// Release removes one hold of a step, and reports whether that was the last.
func Release(s *Store, group, step string) (wasLast bool) {
	if i := slices.Index(Of(s, group).Holds, step); i >= 0 {
		Update(s, group, func(c *Controls) { c.Holds = slices.Delete(c.Holds, i, i+1) })
		return !slices.Contains(Of(s, group).Holds, step)
	}
	return false
}

// Groups returns the sorted IDs of the groups that have controls.
func Groups(s *Store) []string { return sorted.Keys(s.byGroup) }
