package eventloop

import (
	"context"
	"log/slog"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// AfterReal runs fn on the control loop after d of real time, unless the cluster closes first.
func (e Env) AfterReal(d time.Duration, fn func()) {
	e.Runner.Go(func() {
		if SleepUnless(d, e.Runner.Done()) {
			e.Loop.Post(fn)
		}
	})
}

// Env is the execution environment that the components of one cluster share.
type Env struct {
	Runner *Runner
	Loop   *loop
	Tasks  *scheduler
	Clock  *clock
	Log    *slog.Logger

	Audience textfmt.Audience // of messages
}

// Options configures an Env.
type Options struct {
	Logger      *slog.Logger      // nil discards
	Audience    textfmt.Audience  // of messages
	ManualClock time.Time         // the start of a manual clock; zero selects wall-clock time
	OnUserError func(text string) // called for a failure in a user's callback; may be nil
	OnBug       func(text string) // called for a defect in fakekafka; may be nil
}

// NewEnv returns an environment whose loop has not started.
func NewEnv(o Options) Env {
	rn := &Runner{Log: discard, onUserError: o.OnUserError, onBug: o.OnBug}
	rn.ctx, rn.cancel = context.WithCancel(context.Background())
	rn.closing = rn.ctx.Done()
	if o.Logger != nil {
		rn.Log = rn.asyncLogger(o.Logger)
	}
	c := newClock(o.ManualClock)
	l := New(c)
	l.failed = func(p *Panic) { rn.Bug("on the control loop: %v", p) }
	return Env{Runner: rn, Loop: l, Tasks: &scheduler{Clock: c}, Clock: c, Log: rn.Log, Audience: o.Audience}
}
