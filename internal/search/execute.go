package search

import (
	"context"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/cause"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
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
func (s *search) execute(ctx context.Context, c *settings, faults schedule.Schedule, e plan.Effort) result {
	began := time.Now()
	res := result{judged: s.judge.NewRun(), effort: e, limits: c.timing.Limits(e, &s.baseline), inBubble: c.bubble}
	watcher := cause.NewWatcher(s.recordIDs(), s.clean)
	run := &inject.Config{
		TB: c.TB, Name: c.Name, Options: c.Options, Test: c.Test, Finish: res.judged.Finish,
		Begin:    []func(*inject.Injector){(*inject.Injector).MarkLog, watcher.Begin, res.judged.Begin},
		Schedule: faults, Limits: res.limits, Baseline: s.baseline, AnyInstance: e.AnyInstance,
		Brokers: c.planner.Brokers, InMemory: c.timing.InMemory, Bubble: c.bubble, Parallel: c.Parallel > 1,
		Chart: c.HTMLReport != "", RunTimeout: c.RunTimeout, Recovery: c.recovery,
	}
	if c.Command != nil {
		run.Test = func(t testing.TB, k *fakekafka.Cluster) {
			res.judged.StartWorkload(func() judge.Workload { return c.Command.Start(t, k) })
		}
	}
	if s.pace.automatic {
		run.Begin = append(run.Begin, s.track)
	}
	res.Result = run.Execute(ctx)
	res.realTime = time.Since(began)
	if res.Failure != nil || s.clean == nil && len(faults) == 0 {
		res.evidence = watcher.Evidence()
	}
	return res
}
