package control

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

type heldStep struct {
	group string
	step  model.Step
}

func isHeld(store *groupcontrol.Store, group string, step model.Step) bool {
	return slices.Contains(groupcontrol.Of(store, group).Holds, string(step))
}

// Hold blocks a group at a step from now on.
func (e *Enforcer) Hold(group string, step model.Step) {
	if !isHeld(e.store, group, step) {
		groupcontrol.Update(e.store, group, func(c *groupcontrol.Controls) { c.Holds = append(c.Holds, string(step)) })
	}
}

// Release ends a hold. The group resumes unless another hold of the step remains.
func (e *Enforcer) Release(group string, step model.Step) {
	if !groupcontrol.Release(e.store, group, string(step)) {
		return
	}
	resume := e.blocked[heldStep{group, step}]
	delete(e.blocked, heldStep{group, step})
	e.ctx.Emitf(model.Event{Group: group, Kind: model.EventReleased}, "step %s was released", step)
	if resume != nil && e.ctx.Phase == effects.Active {
		resume()
	}
}

// BlockedAt returns the held steps that the group has reached, sorted.
func (e *Enforcer) BlockedAt(group string) (steps []model.Step) {
	for _, step := range []model.Step{model.StepAssign, model.StepJoinBarrier} {
		if e.blocked[heldStep{group, step}] != nil {
			steps = append(steps, step)
		}
	}
	return steps
}

// Reach reports whether the group must stop at a step. If so, Release calls resume. The group may
// have changed in any way by then, so resume must check it again.
func (e *Enforcer) Reach(group string, step model.Step, resume func()) (blocked bool) {
	if !isHeld(e.store, group, step) {
		return false
	}
	if e.blocked[heldStep{group, step}] == nil {
		e.ctx.Emitf(model.Event{Group: group, Kind: model.EventHeld}, "blocked at step %s", step)
	}
	e.blocked[heldStep{group, step}] = resume
	return true
}
