package search

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/cause"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// result is the outcome of one run.
type result struct {
	inject.Result
	judged    *judge.Run
	evidence  *cause.Evidence // of a failed run or the first one; may be nil
	effort    plan.Effort
	limits    plan.Limits
	uncovered string // if set, why the run has neither passed nor failed
	inBubble  bool
	realTime  time.Duration // that it took
}

// cut is the result of a run that did not take place, or was ended early.
var cut = result{Result: inject.Result{Ending: inject.Cut}}

// run executes one attempt, unless the search has halted.
func (s *search) run(a attempt) result {
	if s.Harness.Admit != nil {
		defer s.Harness.Admit()()
	}
	c, ok := s.admit(a)
	if !ok {
		return cut
	}
	leavesBubbles := c != s.settings
	if leavesBubbles {
		bubble.EmptyPools()
	}
	res := s.execute(c, a)
	if leavesBubbles || res.Ending == inject.Frozen {
		bubble.EmptyPools()
	}
	s.noteResult(a, res)
	return res
}

// admit counts a run and returns its settings. It reports false if the search has halted.
func (s *search) admit(a attempt) (_ *settings, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.starting = max(0, s.starting-1)
	if s.noteHalt(); s.halted != "" {
		return nil, false
	}
	s.report.Runs++
	if s.bubble && (a.realTime || s.freezes.expected(a.faults)) {
		s.report.RealTime++
		return s.realTime, true
	}
	return s.settings, true
}

// noteResult keeps what a run has shown for the later ones.
func (s *search) noteResult(a attempt, res result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch s.noteHalt(); {
	case res.Ending == inject.Stuck: // its goroutines cannot be ended and would disturb later runs
		s.halted = cmp.Or(s.halted, "a stuck run")
	case res.Ending == inject.Frozen:
		s.freezes.add(res.Fired)
	case res.Leaked:
		s.report.Leaked++
	case res.Failure == nil && !res.TimedOut() && len(a.faults.Faults()) == len(a.faults): // a condition adds waits
		s.slowest = max(s.slowest, res.Baseline.Took)
	}
	for _, v := range res.Visits {
		if v.API == fakekafka.External {
			s.report.Calls[v.Resource] = true
		}
	}
	if a.shortened && res.Failure == nil && res.Ending == inject.Finished {
		s.hold = a.effort.Hold
	}
}

// processWide implements inject.Config.ProcessWide.
func (c *settings) processWide(method string) error {
	switch {
	case c.Harness.ProcessWide != nil:
		return c.Harness.ProcessWide(method)
	case c.Parallel > 1:
		return fmt.Errorf("t.%s affects the whole process and cannot be used with Scenario.Parallel", method)
	}
	return nil
}

// execute connects one run to its judge and its watcher.
func (s *search) execute(c *settings, a attempt) result {
	began, faults, e := faketime.RealNow(), a.faults, a.effort
	if !faults.HasKind(schedule.Checkpoint) { // shrinking has removed it
		e.Checkpoint = 0
	}
	res := result{judged: s.judge.NewRun(), effort: e, limits: c.timing.Limits(e, &s.baseline), inBubble: c.bubble}
	res.judged.Conditions = judge.Conditions{LateInput: faults.HasKind(schedule.LateInput), CheckPosition: a.checkPosition, Crashes: s.crashesInTrial}
	res.judged.Interrupt = a.interrupt
	watcher := cause.NewWatcher(s.recordIDs(), s.clean)
	run := &inject.Config{
		TB: c.TB, Name: c.Name, Options: c.Options, Test: c.Test, Finish: res.judged.Finish,
		Begin:    []func(*inject.Run){(*inject.Run).MarkLog, res.judged.Begin},
		Schedule: faults.Faults(), Limits: res.limits, Baseline: s.baseline, AnyInstance: e.AnyInstance,
		Brokers: c.planner.Brokers, InMemory: c.timing.InMemory, Bubble: c.bubble, ProcessWide: c.processWide,
		Chart: c.HTMLReport != "", RunTimeout: c.RunTimeout + a.checkPosition, Recovery: c.recovery,
		ChecksMembers: slices.Contains(c.Faults, schedule.TakePartitions),
	}
	if s.clean != nil || len(run.Schedule) == 0 { // otherwise there is nothing to compare the run with
		run.Watcher = watcher
	}
	if c.Harness.TestOf != nil {
		run.Test = c.Harness.TestOf(faults)
	}
	if c.Command != nil {
		start := c.Command.Start
		if res.judged.LateInput {
			start = c.StartLate
		}
		run.Test = func(t testing.TB, k *fakekafka.Cluster) {
			res.judged.StartWorkload(func() judge.Workload { return start(t, k) })
		}
	}
	if s.pace.automatic {
		run.Begin = append(run.Begin, s.track)
	}
	res.Result = run.Execute(s.ctx)
	if res.judged.Interrupted() {
		return cut
	}
	for _, f := range faults { // Checkpoint changes nothing unless a fault fires
		if f.Kind == schedule.LateInput || (f.Kind == schedule.Checkpoint && len(res.Fired) > 0) {
			res.Fired = res.Fired.With(f.Kind)
		}
	}
	res.realTime = faketime.RealSince(began)
	s.excuseParking(&res)
	if res.Failure != nil || (s.clean == nil && len(faults) == 0) {
		res.evidence = watcher.Evidence()
	}
	return res
}
