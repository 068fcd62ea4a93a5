package explore

import (
	"cmp"
	"context"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/cause"
	"github.com/fakekafka/fakekafka/explore/internal/inject"
	"github.com/fakekafka/fakekafka/explore/internal/judge"
	"github.com/fakekafka/fakekafka/explore/internal/plan"
	"github.com/fakekafka/fakekafka/explore/internal/report"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// replayAttempts is how often Replay runs a schedule whose faults do not all fire.
const replayAttempts = 5

// search runs the schedules of one scenario. It orders the plan and owns the budget.
type search struct {
	*config
	baseline plan.Baseline
	clean    *cause.Evidence // of the first run; may be nil
	judge    *judge.Judge
	t        core.Caller
	console  core.Console    // nil under go test
	ctx      context.Context // ends at the test's deadline, or when the command is interrupted
	cancel   func()
	began    time.Time

	pace pace

	// The goroutine that calls the search owns the rest. While runs execute, mu guards what they
	// change: the fields from starting on, and the counts of runs in the report.
	mu        sync.Mutex
	report    report.Report
	logged    time.Time
	tried     map[uint64]outcome   // by hash of the schedule
	outlasted map[uint64]outlasted // by hash of the schedule
	confirmed int
	spare     int                       // runs that do not count against MaxRuns
	starting  int                       // jobs whose first run Report.Runs does not count yet
	live      map[*inject.Injector]bool // the runs in progress, if the pace is automatic
	halted    string                    // why no run at all may start
	freezes   freezes
	slowest   time.Duration // of the runs that passed, on their own clocks
	hold      time.Duration // see plan.Effort.Hold
}

func newSearch(t core.Caller, scenario Scenario) *search {
	t.Helper()
	if bubble.Active() {
		t.Fatal("explore: the test is in a synctest bubble; call explore outside, it makes a bubble for each run")
	}
	c, err := configure(scenario)
	if err != nil {
		t.Fatalf("explore: %v", err)
	}
	if _, ok := t.(*testing.T); c.bubble && !ok {
		t.Fatalf("explore: InMemoryNetwork() needs a *testing.T for its synctest bubbles, not a %T", t)
	}
	s := &search{config: c, t: t, began: time.Now(), logged: time.Now(), tried: map[uint64]outcome{}, outlasted: map[uint64]outlasted{}}
	s.live = map[*inject.Injector]bool{}
	s.console, _ = t.(core.Console)
	s.ctx, s.cancel = contextOf(t)
	s.judge = judge.New(convert(c.Promises, Promise.internal), s.setting)
	return s
}

func (s *search) explore() *Report {
	s.t.Helper()
	defer s.cancel()
	singles := s.planner.Singles(s.learn(true), &s.baseline)
	s.report.Equivalent = singles.Equivalent
	for _, k := range s.planner.Faults {
		if !singles.Applicable[k] {
			s.report.Inapplicable = append(s.report.Inapplicable, k)
		}
	}
	s.resetTally()
	if s.tryTiers(singles); s.pace.startOver {
		s.status("starting over, with one run at a time")
		s.pace.startOver, s.spare = false, s.report.Runs
		s.resetTally()
		s.tryTiers(singles)
	}
	return s.finish()
}

func (s *search) replay(faults schedule.Schedule) *Report {
	s.t.Helper()
	defer s.cancel()
	s.learn(false)
	s.status("replaying " + faults.String())
	// The search may have found the failure with either length.
	res := s.try(faults, plan.Effort{}, replayAttempts)
	if res.Failure == nil && s.wasAbridged(res) {
		res = s.try(faults, plan.Effort{Full: true}, replayAttempts)
	}
	s.count(&report.Tier{}, faults, res)
	if res.Failure != nil {
		s.report.Failures = []report.Finding{s.confirm(res)}
	}
	return s.finish()
}

func (s *search) finish() *Report {
	s.t.Helper()
	r := s.report
	r.Elapsed, r.Stopped = time.Since(s.began), cmp.Or(s.halted, r.Stopped)
	r.ShortFaults = s.shortFaultsText()
	if r.Inconclusive {
		r.Advice = s.advice()
	}
	r.Notes = append(r.Notes, s.judge.Notes()...)
	if s.console != nil {
		r.Notes = append(r.Notes, s.console.Notes()...)
	}
	if s.HTMLReport != "" {
		if err := r.SaveHTML(s.HTMLReport, s.t.Name()); err != nil {
			s.t.Fatalf("explore: cannot write the HTML report: %v\n%s", err, &r)
		}
	}
	return publicReport(&r)
}
