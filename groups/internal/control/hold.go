package control

import (
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

type hold struct {
	// resume continues the blocked group. It is nil until the group reaches the step.
	resume func()
}

// Hold blocks a group at a step from now on.
func (g *Gates) Hold(group string, step model.Step) {
	if g.holds[group] == nil {
		g.holds[group] = make(map[model.Step]*hold)
	}
	if g.holds[group][step] == nil {
		g.holds[group][step] = &hold{}
	}
}

// Release ends a hold and resumes the group.
func (g *Gates) Release(group string, step model.Step) {
	h := g.holds[group][step]
	if h == nil {
		return
	}
	delete(g.holds[group], step)
	if len(g.holds[group]) == 0 {
		delete(g.holds, group)
	}
	g.ctx.Emitf(model.Event{Group: group, Kind: model.EventReleased}, "step %s was released", step)
	if h.resume != nil && g.ctx.Phase == effects.Active {
		h.resume()
	}
}

// BlockedAt returns the held steps that the group has reached, sorted.
func (g *Gates) BlockedAt(group string) (steps []model.Step) {
	for step, h := range g.holds[group] {
		if h.resume != nil {
			steps = append(steps, step)
		}
	}
	sorted.Sort(steps)
	return steps
}

// Reach reports whether the group must stop at a step. If so, Release calls resume. The group may
// have changed in any way by then, so resume must check it again.
func (g *Gates) Reach(group string, step model.Step, resume func()) (blocked bool) {
	h := g.holds[group][step]
	if h == nil {
		return false
	}
	if h.resume == nil {
		g.ctx.Emitf(model.Event{Group: group, Kind: model.EventHeld}, "blocked at step %s", step)
	}
	h.resume = resume
	return true
}
