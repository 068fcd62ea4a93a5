package explore

import (
	"cmp"
	"context"
	"hash/fnv"
	"iter"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/judge"
	"github.com/fakekafka/fakekafka/explore/internal/plan"
	"github.com/fakekafka/fakekafka/explore/internal/report"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// replayAttempts is how often Replay runs a schedule whose faults do not all fire.
const replayAttempts = 5

// search runs the schedules of one scenario. It orders the plan and owns the budget. An injector
// runs each schedule.
type search struct {
	*config
	baseline plan.Baseline
	judge    *judge.Judge
	t        core.Caller
	console  core.Console    // nil under go test
	ctx      context.Context // ends at the test's deadline, or when the command is interrupted
	cancel   func()
	began    time.Time

	triage sync.Mutex // serializes shrinking and confirming

	mu        sync.Mutex
	report    report.Report
	tried     map[uint64]outcome   // by hash of the schedule
	outlasted map[uint64]outlasted // by hash of the schedule
	confirmed int
	halted    string // why no run at all may start
	logged    time.Time
	freezes   freezes
	slowest   time.Duration // of the runs that passed, on their own clocks
	hold      time.Duration // see effort.hold
}

// outcome is what is known about a schedule.
type outcome int

const (
	claimed outcome = iota + 1
	passed
	failed
)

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
	s.console, _ = t.(core.Console)
	s.ctx, s.cancel = contextOf(t)
	s.judge = judge.New(convert(c.Promises, Promise.internal), s.setting)
	return s
}

// harvest is what the single faults that passed leave for later tiers.
type harvest struct {
	urgent, others []schedule.Schedule // follow-ups
	long           []schedule.Schedule // stalls and outages that were shorter than their limit
	survivor       plan.Survivor
	done           bool // the single fault has run
}

func (s *search) explore() *Report {
	s.t.Helper()
	defer s.cancel()
	singles := s.planner.Singles(s.learn(), &s.baseline)
	if s.baseline.Exclusive && s.Parallel > 1 {
		s.Parallel = 1
		s.t.Log("explore: Scenario.Parallel is ignored, because sarama shares channels between bubbles")
	}
	s.report.Equivalent = singles.Equivalent
	for _, k := range s.planner.Faults {
		if !singles.Applicable[k] {
			s.report.Inapplicable = append(s.report.Inapplicable, k)
		}
	}
	for _, name := range report.TierNames {
		s.report.Tiers = append(s.report.Tiers, report.Tier{Name: name})
	}

	core := s.singleFaults(report.Core, singles.Core)
	s.list(report.Core, s.unclaimed(core, func(h harvest) []schedule.Schedule { return h.urgent }))
	s.report.Inconclusive = s.inconclusive()

	// Long faults find more than repeats do, but must leave them half of the time.
	long := s.longFaults(collect(core, func(h harvest) []schedule.Schedule { return h.long }), s.MaxTime/2)
	later := slices.Concat(s.singleFaults(report.Repeats, singles.Repeats), s.singleFaults(report.Setup, singles.Setup))
	if all := slices.Concat(core, later); s.MaxFaults > 1 {
		s.list(report.FollowUps, slices.Concat(
			s.unclaimed(later, func(h harvest) []schedule.Schedule { return h.urgent }),
			s.unclaimed(all, func(h harvest) []schedule.Schedule { return h.others })))
		s.combine(all)
	}
	s.cutLong(s.longFaults(long, s.MaxTime))
	return s.finish()
}

func (s *search) singleFaults(tier int, singles []schedule.Schedule) []harvest {
	s.t.Helper()
	all := make([]harvest, len(singles))
	s.phase(tier, len(singles), slices.Values(singles), func(i int, res result) {
		h := &all[i]
		if h.done = !res.Cut; res.Failure != nil || !res.Completes(singles[i]) {
			return
		}
		f := res.Fired[0]
		h.urgent, h.others = s.planner.FollowUps(res.Fired, res.Visits)
		if !f.Kind.IsOutage() {
			h.survivor = plan.Survivor{Fault: f, Next: s.planner.Sample(rand.New(rand.NewPCG(s.Seed, hash(singles[i]))), res.Visits)}
		}
		if s.wasAbridged(res) {
			h.long = singles[i : i+1]
		}
	})
	return all
}

// wasAbridged reports whether a fault of the run ended at less than its full length.
func (s *search) wasAbridged(res result) bool {
	full := s.timing.Limits(plan.Effort{Full: true, Hold: res.effort.Hold}, &s.baseline)
	return slices.ContainsFunc(res.Outlasted, func(f schedule.Fault) bool { return res.limits.Of(f.Kind) < full.Of(f.Kind) })
}

// longFaults tries the schedules that can end within the budget, and returns the others.
func (s *search) longFaults(schedules []schedule.Schedule, budget time.Duration) (left []schedule.Schedule) {
	s.t.Helper()
	full := s.timing.Limits(plan.Effort{Full: true}, &s.baseline)
	s.phase(report.Long, len(schedules), func(yield func(schedule.Schedule) bool) {
		for i, one := range schedules {
			if s.stopped(report.Long) {
				left = append(left, schedules[i:]...)
				return
			} else if time.Since(s.began)+full.Of(one[0].Kind) > budget {
				left = append(left, one)
			} else if !yield(one) {
				return
			}
		}
	}, nil)
	return left
}

func (s *search) combine(singles []harvest) {
	s.t.Helper()
	var survivors []plan.Survivor
	for _, h := range singles {
		if len(h.survivor.Next) > 0 {
			survivors = append(survivors, h.survivor)
		}
		if !h.done {
			s.report.Tiers[report.FollowUps].Unplanned++
		}
	}
	if s.Combinations > 0 && s.report.Tiers[report.FollowUps].Unplanned > 0 {
		s.report.Tiers[report.Combinations].Unplanned = s.Combinations
		return
	}
	s.phase(report.Combinations, s.Combinations, s.planner.Combine(survivors, s.claim), nil)
}

func collect(from []harvest, part func(harvest) []schedule.Schedule) (all []schedule.Schedule) {
	for _, h := range from {
		all = append(all, part(h)...)
	}
	return all
}

// unclaimed returns the new schedules among the follow-ups.
func (s *search) unclaimed(from []harvest, part func(harvest) []schedule.Schedule) []schedule.Schedule {
	return slices.DeleteFunc(collect(from, part), func(pair schedule.Schedule) bool { return s.MaxFaults == 1 || !s.claim(pair) })
}

func (s *search) replay(faults schedule.Schedule) *Report {
	s.t.Helper()
	defer s.cancel()
	s.learn()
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

func (s *search) list(tier int, schedules []schedule.Schedule) {
	s.t.Helper()
	s.phase(tier, len(schedules), slices.Values(schedules), nil)
}

// phase tries up to total schedules of a tier. It calls done, if it is not nil, with each result.
func (s *search) phase(tier, total int, schedules iter.Seq[schedule.Schedule], done func(i int, res result)) {
	s.t.Helper()
	began := time.Now()
	var wg sync.WaitGroup
	defer func() {
		wg.Wait()
		s.report.Tiers[tier].Elapsed += time.Since(began)
	}()
	slots := make(chan struct{}, s.Parallel)
	next, stop := iter.Pull(schedules) // in a range-over-func body, t.Helper would not apply
	defer stop()
	for i := 0; ; i++ {
		slots <- struct{}{}
		faults, ok := next()
		if !ok {
			return
		}
		if tier != report.Long && s.stopped(tier) { // longFaults has checked
			s.countCut(tier, total-i)
			return
		}
		s.progress(tier, i, total)
		wg.Go(func() {
			defer func() { <-slots }()
			attempts := 1
			if len(faults) == 1 || tier == report.Core { // its step did occur once, so it deserves a second chance
				attempts = 2
			}
			res := s.try(faults, plan.Effort{Full: tier == report.Long}, attempts)
			s.count(&s.report.Tiers[tier], faults, res)
			if res.Failure != nil {
				s.investigate(res)
			}
			if done != nil {
				done(i, res)
			}
		})
	}
}

// count adds the outcome of a schedule to the report.
func (s *search) count(tier *report.Tier, faults schedule.Schedule, res result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	tier.Planned++
	switch {
	case res.Failure != nil:
		s.tried[hash(faults)] = failed
		s.report.Failed++
		tier.Tried++
	case res.Cut:
		s.report.Cut++
		tier.Cut++
	case res.Completes(faults):
		s.tried[hash(faults)] = passed
		s.report.Passed++
		tier.Tried++
		if !res.inBubble {
			s.noteOutlasted(faults, res)
		}
	default:
		s.report.NotFired = append(s.report.NotFired, faults)
	}
}

// claim reports whether a schedule is new and has no fault that already fails by itself.
func (s *search) claim(faults schedule.Schedule) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tried[hash(faults)] != 0 || slices.ContainsFunc(faults, func(f schedule.Fault) bool { return s.tried[hash(schedule.Schedule{f})] == failed }) {
		return false
	}
	s.tried[hash(faults)] = claimed
	return true
}

func hash(s schedule.Schedule) uint64 {
	h := fnv.New64a()
	h.Write([]byte(s.Key()))
	return h.Sum64()
}
