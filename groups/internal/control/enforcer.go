// Package control applies a test's controls to the groups of a shard: holds, expected members and
// fences. They are not part of Kafka.
//
// Invariants:
//   - Controls belong to a group ID, so they may be set before the group exists.
//   - Controls are not in the log, but in a store that the shards of a cluster share.
//   - A blocked group resumes when its control ends. Without shortcuts, a consumer group does so at
//     its next heartbeat.
package control

import (
	"fmt"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

// Enforcer reads the controls for a shard, and tracks where they block its groups. A protocol calls
// NeedsMoreMembers and Reach before it computes an assignment.
type Enforcer struct {
	ctx    *effects.Context
	groups *directory.Directory
	store  *groupcontrol.Store

	blocked map[heldStep]func() // continues a group that has reached a held step
	started map[string]*startedExpectation
}

// NewEnforcer returns an enforcer of the controls in a store, or in a new one if store is nil.
func NewEnforcer(ctx *effects.Context, groups *directory.Directory, store *groupcontrol.Store) *Enforcer {
	if store == nil {
		store = new(groupcontrol.Store)
	}
	return &Enforcer{ctx, groups, store, map[heldStep]func(){}, map[string]*startedExpectation{}}
}

// InLockstep reports whether a test has asked for a group's assignments to be repeatable, whatever
// the shortcuts say.
func (e *Enforcer) InLockstep(group string) bool { return groupcontrol.Of(e.store, group).Lockstep }

// AlignsSessions is groupcontrol.Controls.AlignsSessions.
func (e *Enforcer) AlignsSessions(group string) bool {
	return groupcontrol.Of(e.store, group).AlignsSessions
}

// HasExactCommitEpochs is groupcontrol.HasExactCommitEpochs.
func (e *Enforcer) HasExactCommitEpochs() bool { return groupcontrol.HasExactCommitEpochs(e.store) }

// MayRejoin reports whether a known member may join again whatever its epoch. A member that the test has
// fenced may until one of its heartbeats is accepted, because Fence promises a rejoin.
func (e *Enforcer) MayRejoin(group, member string) bool {
	return !groupcontrol.ChecksJoinEpochs(e.store) || e.IsFenced(group, member)
}

// WriteFailed returns the error of a control whose records the log has rejected. It returns nil if
// err is nil.
func WriteFailed(group string, err *effects.Error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("groups: group %q stays as it is: %s", group, err.Reason)
}
