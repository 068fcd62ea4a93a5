package control_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/internal/control"
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

func TestEnforcersShareAStore(t *testing.T) {
	t.Parallel()
	var store groupcontrol.Store
	g := control.NewEnforcer(&effects.Context{Phase: effects.Active}, directory.New(), &store)
	for _, group := range []string{"b", "a", "c"} {
		g.Hold(group, model.StepJoinBarrier)
		g.Hold(group, model.StepAssign)
		g.Expect(group, 2, time.Minute)
	}
	g.Release("b", model.StepAssign)
	g.Release("c", model.StepAssign)
	g.Release("c", model.StepJoinBarrier)
	g.Expect("c", 0, time.Minute)
	var want groupcontrol.Store
	for group, holds := range map[string][]string{"a": {"JoinBarrier", "Assign"}, "b": {"JoinBarrier"}} {
		groupcontrol.Update(&want, group, func(c *groupcontrol.Controls) {
			c.Holds, c.Expect = holds, groupcontrol.Expectation{N: 2, Limit: time.Minute}
		})
	}
	require.Equal(t, want, store)

	next := control.NewEnforcer(&effects.Context{}, directory.New(), &store)
	for group, want := range map[string]bool{"a": true, "b": true, "c": false} {
		expecting, started := next.Expecting(group)
		require.Equal(t, want, expecting, group)
		require.False(t, started, group)
	}
}
