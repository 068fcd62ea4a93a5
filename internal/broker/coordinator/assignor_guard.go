package coordinator

import (
	"errors"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// assignorTimeout is how long, in real time, the control loop waits for a server-side assignor of the test's own.
const assignorTimeout = 10 * time.Second

// guardedAssignor is a server-side assignor of the test's own. It is user code: its panic, its nonsense and its silence fail the test by name, and
// the coordinator goes on. Its group is in the middle of a step meanwhile, so the loop waits; what only looks at the cluster is let in.
type guardedAssignor struct {
	env   eventloop.Env
	name  string
	inner assignors.ServerAssignor
}

func guardAssignor(e eventloop.Env, a assignors.ServerAssignor) assignors.ServerAssignor {
	return guardedAssignor{e, a.Name(), assignors.Checked(a)}
}

func (g guardedAssignor) Name() string { return g.name }

func (g guardedAssignor) Assign(in assignors.ServerInput) (out map[string]assignors.Partitions, err error) {
	where := fmt.Sprintf("the server-side assignor %q", g.name)
	start := func() <-chan func() {
		return g.env.Runner.StartCallback(where, func() func() {
			o, e := g.inner.Assign(in)
			return func() { out, err = o, e }
		})
	}
	take, ok := g.env.Loop.AwaitCallback(start, assignorTimeout, g.env.Runner.Done())
	switch {
	case take != nil:
		take()
	case ok:
		err = fmt.Errorf("it did not return within %s; it may inspect the cluster, but must not change it or wait for it", assignorTimeout)
	default:
		return nil, errors.New("it panicked, or ended its goroutine")
	}
	if err != nil {
		var stack []byte
		if wrong := (*assignors.AssignorError)(nil); errors.As(err, &wrong) {
			stack = wrong.Stack
		}
		g.env.Runner.ReportUser(where+": "+err.Error(), stack)
	}
	return out, err
}
