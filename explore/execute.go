package explore

import (
	"context"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/cause"
	"github.com/fakekafka/fakekafka/explore/internal/inject"
	"github.com/fakekafka/fakekafka/explore/internal/judge"
	"github.com/fakekafka/fakekafka/explore/internal/plan"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
)

// result is the outcome of one run.
type result struct {
	inject.Result
	judged   *judge.Run
	evidence *cause.Evidence // of a failed run or the first one; may be nil
	effort   plan.Effort
	limits   plan.Limits
	inBubble bool
	realTime time.Duration // that it took
}

// execute connects the injector, the judge and the watcher of one run.
func (s *search) execute(ctx context.Context, c *config, faults schedule.Schedule, e plan.Effort) result {
	began := time.Now()
	res := result{judged: s.judge.NewRun(), effort: e, limits: c.timing.Limits(e, &s.baseline), inBubble: c.bubble}
	watcher := cause.NewWatcher(s.recordIDs(), s.clean)
	run := &inject.Config{
		Options: c.Options, Test: c.Test, Finish: res.judged.Finish,
		Begin:    []func(*inject.Injector){(*inject.Injector).MarkLog, watcher.Begin, res.judged.Begin},
		Schedule: faults, Limits: res.limits, Baseline: s.baseline, AnyInstance: e.AnyInstance,
		Brokers: c.planner.Brokers, InMemory: c.timing.InMemory, Bubble: c.bubble, Parallel: c.Parallel > 1,
		Chart: c.HTMLReport != "", RunTimeout: c.RunTimeout, Recovery: c.recovery,
	}
	if s.pace.automatic {
		run.Begin = append(run.Begin, s.track)
	}
	res.Result = run.Execute(ctx, s.t)
	res.realTime = time.Since(began)
	if res.Failure != nil || s.clean == nil && len(faults) == 0 {
		res.evidence = watcher.Evidence()
	}
	return res
}
