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

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// replayAttempts is how often Replay runs a schedule whose faults do not all fire.
const replayAttempts = 5

// The tiers of the plan, as indexes of Report.Tiers.
const (
	tierCore = iota
	tierLong
	tierRepeats
	tierSetup
	tierFollowUps
	tierCombinations
)

var tierNames = [...]string{"core", "long faults", "repeats", "setup requests", "follow-ups", "combinations"}

// search runs the schedules of one scenario. It orders the plan and owns the budget. An injector
// runs each schedule.
type search struct {
	*config
	knowledge
	t       core.Caller
	console core.Console    // nil under go test
	ctx     context.Context // ends at the test's deadline, or when the command is interrupted
	cancel  func()
	began   time.Time

	triage sync.Mutex // serializes shrinking and confirming

	mu        sync.Mutex
	report    Report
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
	return s
}

// harvest is what the single faults that passed leave for later tiers.
type harvest struct {
	urgent, others []Schedule // follow-ups
	long           []Schedule // stalls and outages that were shorter than their limit
	survivor       survivor
	done           bool // the single fault has run
}

func (s *search) explore() *Report {
	s.t.Helper()
	defer s.cancel()
	plan := s.planSingles(s.learn(), &s.baseline)
	if s.baseline.exclusive && s.Parallel > 1 {
		s.Parallel = 1
		s.t.Log("explore: Scenario.Parallel is ignored, because sarama shares channels between bubbles")
	}
	s.report.Equivalent = plan.equivalent
	for _, k := range s.Faults {
		if !plan.applicable[k] {
			s.report.Inapplicable = append(s.report.Inapplicable, k)
		}
	}
	for _, name := range tierNames {
		s.report.Tiers = append(s.report.Tiers, Tier{Name: name})
	}

	core := s.singleFaults(tierCore, plan.core)
	s.list(tierCore, s.unclaimed(core, func(h harvest) []Schedule { return h.urgent }))
	s.report.Inconclusive = s.inconclusive()

	// Long faults find more than repeats do, but must leave them half of the time.
	long := s.longFaults(collect(core, func(h harvest) []Schedule { return h.long }), s.MaxTime/2)
	later := slices.Concat(s.singleFaults(tierRepeats, plan.repeats), s.singleFaults(tierSetup, plan.setup))
	if all := slices.Concat(core, later); s.MaxFaults > 1 {
		s.list(tierFollowUps, slices.Concat(
			s.unclaimed(later, func(h harvest) []Schedule { return h.urgent }),
			s.unclaimed(all, func(h harvest) []Schedule { return h.others })))
		s.combine(all)
	}
	s.cutLong(s.longFaults(long, s.MaxTime))
	return s.finish()
}

func (s *search) singleFaults(tier int, singles []Schedule) []harvest {
	s.t.Helper()
	all := make([]harvest, len(singles))
	s.phase(tier, len(singles), slices.Values(singles), func(i int, res result) {
		h := &all[i]
		if h.done = !res.cut; res.failure != nil || !res.completes(singles[i]) {
			return
		}
		f := res.fired[0]
		h.urgent, h.others = s.followUps(f, res.visits)
		if !f.Kind.isOutage() {
			h.survivor = survivor{f, s.sample(rand.New(rand.NewPCG(s.Seed, hash(singles[i]))), res.visits)}
		}
		if s.wasAbridged(res) {
			h.long = singles[i : i+1]
		}
	})
	return all
}

// wasAbridged reports whether a fault of the run ended at less than its full length.
func (s *search) wasAbridged(res result) bool {
	full := s.limitsFor(effort{full: true, hold: res.effort.hold}, &s.baseline)
	return slices.ContainsFunc(res.outlasted, func(f Fault) bool { return res.limits.of(f.Kind) < full.of(f.Kind) })
}

// longFaults tries the schedules that can end within the budget, and returns the others.
func (s *search) longFaults(schedules []Schedule, budget time.Duration) (left []Schedule) {
	s.t.Helper()
	full := s.limitsFor(effort{full: true}, &s.baseline)
	s.phase(tierLong, len(schedules), func(yield func(Schedule) bool) {
		for i, one := range schedules {
			if s.stopped(tierLong) {
				left = append(left, schedules[i:]...)
				return
			} else if time.Since(s.began)+full.of(one[0].Kind) > budget {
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
	var survivors []survivor
	for _, h := range singles {
		if len(h.survivor.next) > 0 {
			survivors = append(survivors, h.survivor)
		}
		if !h.done {
			s.report.Tiers[tierFollowUps].Unplanned++
		}
	}
	if s.Combinations > 0 && s.report.Tiers[tierFollowUps].Unplanned > 0 {
		s.report.Tiers[tierCombinations].Unplanned = s.Combinations
		return
	}
	s.phase(tierCombinations, s.Combinations, s.combinations(survivors, s.claim), nil)
}

func collect(from []harvest, part func(harvest) []Schedule) (all []Schedule) {
	for _, h := range from {
		all = append(all, part(h)...)
	}
	return all
}

// unclaimed returns the new schedules among the follow-ups.
func (s *search) unclaimed(from []harvest, part func(harvest) []Schedule) []Schedule {
	return slices.DeleteFunc(collect(from, part), func(pair Schedule) bool { return s.MaxFaults == 1 || !s.claim(pair) })
}

func (s *search) replay(schedule Schedule) *Report {
	s.t.Helper()
	defer s.cancel()
	s.learn()
	s.status("replaying " + schedule.String())
	// The search may have found the failure with either length.
	res := s.try(schedule, effort{}, replayAttempts)
	if res.failure == nil && s.wasAbridged(res) {
		res = s.try(schedule, effort{full: true}, replayAttempts)
	}
	s.count(&Tier{}, schedule, res)
	if res.failure != nil {
		s.report.Failures = []Failure{s.confirm(res)}
	}
	return s.finish()
}

func (s *search) finish() *Report {
	s.t.Helper()
	report := s.report
	report.Elapsed, report.Stopped = time.Since(s.began), cmp.Or(s.halted, report.Stopped)
	report.shortFaults = s.shortFaultsText()
	if report.Inconclusive {
		report.advice = s.advice()
	}
	if err := s.saveHTML(&report); err != nil {
		s.t.Fatalf("explore: cannot write the HTML report: %v\n%s", err, &report)
	}
	return &report
}

func (s *search) list(tier int, schedules []Schedule) {
	s.t.Helper()
	s.phase(tier, len(schedules), slices.Values(schedules), nil)
}

// phase tries up to total schedules of a tier. It calls done, if it is not nil, with each result.
func (s *search) phase(tier, total int, schedules iter.Seq[Schedule], done func(i int, res result)) {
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
		schedule, ok := next()
		if !ok {
			return
		}
		if tier != tierLong && s.stopped(tier) { // longFaults has checked
			s.countCut(tier, total-i)
			return
		}
		s.progress(tier, i, total)
		wg.Go(func() {
			defer func() { <-slots }()
			attempts := 1
			if len(schedule) == 1 || tier == tierCore { // its step did occur once, so it deserves a second chance
				attempts = 2
			}
			res := s.try(schedule, effort{full: tier == tierLong}, attempts)
			s.count(&s.report.Tiers[tier], schedule, res)
			if res.failure != nil {
				s.investigate(res)
			}
			if done != nil {
				done(i, res)
			}
		})
	}
}

// count adds the outcome of a schedule to the report.
func (s *search) count(tier *Tier, schedule Schedule, res result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	tier.Planned++
	switch {
	case res.failure != nil:
		s.tried[hash(schedule)] = failed
		s.report.Failed++
		tier.Tried++
	case res.cut:
		s.report.Cut++
		tier.Cut++
	case res.completes(schedule):
		s.tried[hash(schedule)] = passed
		s.report.Passed++
		tier.Tried++
		if !res.inBubble {
			s.noteOutlasted(schedule, res)
		}
	default:
		s.report.NotFired = append(s.report.NotFired, schedule)
	}
}

// claim reports whether a schedule is new and has no fault that already fails by itself.
func (s *search) claim(schedule Schedule) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tried[hash(schedule)] != 0 || slices.ContainsFunc(schedule, func(f Fault) bool { return s.tried[hash(Schedule{f})] == failed }) {
		return false
	}
	s.tried[hash(schedule)] = claimed
	return true
}

func hash(s Schedule) uint64 {
	h := fnv.New64a()
	h.Write([]byte(s.key()))
	return h.Sum64()
}
