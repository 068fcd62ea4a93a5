package control

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

// An expectation lets a test start several members and get one assignment for all of them, in
// whatever order they join.

// startedExpectation is an expectation whose first member has joined at this shard.
type startedExpectation struct {
	joined int // at the last check
	timer  effects.Timer
}

// replaceExpectation stops the timer of a group's expectation, and stores another.
func (e *Enforcer) replaceExpectation(group string, with groupcontrol.Expectation) {
	if s := e.started[group]; s != nil {
		e.ctx.Stop(&s.timer)
		delete(e.started, group)
	}
	groupcontrol.Update(e.store, group, func(c *groupcontrol.Controls) { c.Expect = with })
}

// Expect replaces a group's expectation. An n of 0 only cancels it.
func (e *Enforcer) Expect(group string, n int, limit time.Duration) {
	e.replaceExpectation(group, groupcontrol.Expectation{N: max(n, 0), Limit: limit})
	e.Resume(group)
}

// NeedsMoreMembers reports whether a group with this many members must wait before it computes an
// assignment. The first member starts the timeout. The first call that finds enough members ends
// the expectation.
func (e *Enforcer) NeedsMoreMembers(group string, joined int) bool {
	want := groupcontrol.Of(e.store, group).Expect
	if !want.Waits() || joined == 0 {
		return false
	}
	if joined >= want.N {
		e.replaceExpectation(group, groupcontrol.Expectation{})
		e.ctx.Emitf(model.Event{Group: group, Kind: model.EventExpectationMet},
			"%d of %d expected members are there", joined, want.N)
		return false
	}
	s := e.started[group]
	if s == nil {
		s = &startedExpectation{}
		s.timer = effects.Timer{Kind: effects.ExpectMembersTimer, Group: group, Fire: func() { e.EndExpectation(group) }}
		e.started[group] = s
		e.ctx.Start(&s.timer, want.Limit)
	}
	s.joined = joined
	return true
}

// Expecting reports whether the group has an unmet expectation, and whether its timeout has started.
func (e *Enforcer) Expecting(group string) (expecting, started bool) {
	s := e.started[group]
	return groupcontrol.Of(e.store, group).Expect.Waits(), s != nil && s.timer.Running()
}

// EndExpectation lets a group continue without the members that it expects.
func (e *Enforcer) EndExpectation(group string) {
	want, joined := groupcontrol.Of(e.store, group).Expect, 0
	if !want.Waits() {
		return
	}
	if s := e.started[group]; s != nil {
		joined = s.joined
	}
	want.Missed = fmt.Sprintf("%d of %d expected members joined within %s", joined, want.N, want.Limit)
	if want.Blocked != "" {
		want.Missed = fmt.Sprintf("%d of %d expected members had joined when the wait for more blocked the stop of %q",
			joined, want.N, want.Blocked)
	}
	e.replaceExpectation(group, want)
	e.ctx.Emitf(model.Event{Group: group, Kind: model.EventExpectationLimit}, "%s; going on without the others", want.Missed)
	e.Resume(group)
}

// Resume continues the assignment of whichever group has this ID now.
func (e *Enforcer) Resume(group string) {
	if current := e.groups.Group(group); current != nil && e.ctx.Phase == effects.Active {
		current.ResumeAssignment()
	}
}
