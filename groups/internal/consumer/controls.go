package consumer

import (
	"fmt"

	"github.com/fakekafka/fakekafka/groups/internal/control"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// This file implements directory.Controls, except for ResumeAssignment.

// Evict removes a member as a session timeout would.
func (g *Group) Evict(memberID, cause string) error {
	return control.WriteFailed(g.id, g.expel(g.members[memberID], model.EventEvicted, cause))
}

// rejectFenced returns the error for a fenced member's request.
func (m *member) rejectFenced() *effects.Error {
	if m.instanceID != nil {
		return effects.Errorf(errcode.FencedInstanceID,
			"Static member %s with instance id %s was fenced by the test.", m.id, *m.instanceID)
	}
	return effects.Errorf(errcode.FencedMemberEpoch,
		"Member %s with epoch %d was fenced by the test. The member must abandon all its partitions and rejoin.", m.id, m.Epoch)
}

// Rebalance increments the group epoch, so that the assignor runs again.
func (g *Group) Rebalance(cause string) error {
	if g.Empty() {
		return fmt.Errorf("groups: group %q has no members to rebalance", g.id)
	}
	tx := g.begin(g.id)
	g.updateEpoch(tx, true, cause)
	return control.WriteFailed(g.id, tx.CommitOwn())
}

// Touch renews the session of a member. One that has left temporarily sends no heartbeats, so its session
// moves only to expire with others.
func (g *Group) Touch(memberID string) {
	if m := g.members[memberID]; m != nil && (m.Epoch != membership.StaticLeaveEpoch || g.controls.AlignsSessions(g.id)) {
		g.renewSession(m)
	}
}

// blockedByTest reports whether ExpectMembers or a hold keeps the assignor from running.
func (g *Group) blockedByTest() bool {
	return g.controls.NeedsMoreMembers(g.id, len(g.members)) || g.controls.Reach(g.id, model.StepAssign, func() {
		if current := g.find(g.id); current != nil {
			current.ResumeAssignment()
		}
	})
}
