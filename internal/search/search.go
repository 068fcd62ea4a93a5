package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/cause"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// replayAttempts is how often Replay runs a schedule whose faults do not all fire.
const replayAttempts = 5

// Reporter shows what happens during a search. It may be called from several goroutines.
type Reporter interface {
	// Progress shows one line about the state of the search.
	Progress(line string)
	// Notice shows one line about a change to how the search runs, even if progress is hidden.
	Notice(line string)
}

// SkipError means that the test skipped in the run without faults.
type SkipError struct{ Log []string }

func (e *SkipError) Error() string { return strings.Join(e.Log, "\n") }

// CleanError means that the test failed in the run without faults.
type CleanError struct {
	text    string
	Finding report.Finding
}

func (e *CleanError) Error() string { return e.text }

// Run searches until the plan or the budget is exhausted, or ctx ends. It returns an error if the
// configuration is invalid, if the run without faults does not pass, or if it cannot write the HTML
// report.
func Run(ctx context.Context, c Config, r Reporter) (*report.Report, error) {
	s, err := newSearch(ctx, c, r)
	switch {
	case err != nil:
		return nil, err
	case len(c.Replay) > 0:
		return s.replay(c.Replay)
	}
	return s.explore()
}

// search runs the schedules of one scenario. It orders the plan and owns the budget.
type search struct {
	*settings
	baseline plan.Baseline
	clean    *cause.Evidence  // of the first run; may be nil
	visits   []schedule.Visit // of the first run
	judge    *judge.Judge
	reporter Reporter
	ctx      context.Context // ends at the test's deadline, or when the command is interrupted
	began    time.Time
	mark     faketime.Mark

	crashesInTrial    bool // see judge.Conditions.Crashes
	pace              pace
	cpuAtStart        time.Duration
	suggestedParallel bool

	// The goroutine that calls the search owns the rest. While runs execute, mu guards what they
	// change: the fields from starting on, and the counts of runs in the report.
	mu          sync.Mutex
	report      report.Report
	logged      time.Time
	tried       map[uint64]outcome     // by hash of the schedule
	shortFaults map[uint64]shortFault  // by hash of the schedule
	followed    map[schedule.Step]bool // see noteFailedWrite
	confirmed   int

	isLateInputUnreliable bool // see distrustsLateInput

	optionalCut int                  // the cut schedules of the core that it does not need
	uncounted   int                  // runs that do not count against MaxRuns
	starting    int                  // jobs whose first run Report.Runs does not count yet
	live        map[*inject.Run]bool // the runs in progress, if the pace is automatic
	halted      string               // why no run at all may start
	freezes     freezes
	slowest     time.Duration // of the runs that passed, on their own clocks
	hold        time.Duration // see plan.Effort.Hold
}

func newSearch(ctx context.Context, config Config, r Reporter) (*search, error) {
	if bubble.Active() {
		return nil, errors.New("the test is in a synctest bubble; call explore outside, it makes a bubble for each run")
	}
	c, err := configure(config)
	if err != nil {
		return nil, err
	}
	s := &search{
		settings: c, reporter: r, ctx: ctx, began: faketime.RealNow(), logged: faketime.RealNow(), cpuAtStart: cpuUsed(),
		tried: map[uint64]outcome{}, shortFaults: map[uint64]shortFault{}, live: map[*inject.Run]bool{},
		followed: map[schedule.Step]bool{}, mark: faketime.NewMark(), report: report.Report{Calls: map[string]bool{}},
	}
	s.judge = judge.New(c.Promises, s.setting)
	return s, nil
}

func (s *search) explore() (*report.Report, error) {
	s.suggestParallelAtOnce()
	if err := s.learn(true); err != nil {
		return nil, err
	}
	singles := s.planner.Singles(s.visits, &s.baseline)
	s.report.Equivalent = singles.Equivalent
	s.noteObstacles(singles.Obstacles)
	for _, k := range s.planner.Faults {
		if !singles.Applicable[k] {
			s.report.Inapplicable = append(s.report.Inapplicable, k)
		}
	}
	s.resetTally()
	if s.tryTiers(singles); s.pace.startOver {
		s.status("starting over, with one run at a time")
		s.pace.startOver, s.uncounted = false, s.report.Runs
		s.resetTally()
		s.tryTiers(singles)
	}
	return s.finish()
}

func (s *search) replay(faults schedule.Schedule) (*report.Report, error) {
	if err := s.learn(false); err != nil {
		return nil, err
	}
	s.status("replaying " + faults.String())
	checkpoint, ok := s.tryConditions(faults)
	if !ok {
		return s.finish()
	}
	a := attempt{faults: faults, effort: plan.Effort{Checkpoint: checkpoint}, retries: replayAttempts - 1}
	// The search may have found the failure with either length.
	res := s.try(a)
	if res.Failure == nil && s.wasShortened(res) {
		a.effort.Full = true
		res = s.try(a)
	}
	if res.Failure != nil && s.distrustsLateInput(res.Fired) {
		return s.finish()
	}
	s.count(&report.Tier{}, faults, res)
	if res.Failure != nil {
		s.announce(res, nil)
		found := s.confirm(res)
		nameAsGiven(&found, faults)
		if s.Command != nil {
			found.Command = s.Command.ReplayCommand(found.Schedule.String())
		}
		s.showVerdict(found)
		s.report.Failures = []report.Finding{found}
	}
	return s.finish()
}

func (s *search) finish() (*report.Report, error) {
	r := s.report
	r.Elapsed, r.Stopped = faketime.RealSince(s.began), cmp.Or(s.halted, r.Stopped)
	r.ShortFaults = s.shortFaultsText()
	r.Uncovered = append(r.Uncovered, s.unfollowedWrites()...)
	if r.Inconclusive {
		r.Advice = s.advice()
	}
	r.Notes = slices.Concat(r.Notes, s.judge.Notes(), s.impliedFaultNotes())
	if hint := s.mark.Unpaced(); hint != "" && len(r.Failures) > 0 {
		r.Notes = append(r.Notes, hint)
	}
	if s.Command != nil {
		r.Notes = append(r.Notes, s.Command.Notes()...)
	}
	if s.HTMLReport != "" {
		if err := r.SaveHTML(s.HTMLReport, s.Name); err != nil {
			return nil, fmt.Errorf("cannot write the HTML report: %w\n%s", err, &r)
		}
	}
	return &r, nil
}
