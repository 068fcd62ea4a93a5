package explore

import (
	"cmp"
	"hash/fnv"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/bubble"
)

const (
	// deadlineMargin is the time left before the deadline of go test for printing the report.
	deadlineMargin   = 3 * time.Second
	progressInterval = 5 * time.Second
	// replayAttempts is how often Replay runs a schedule whose faults do not all fire.
	replayAttempts = 5
)

// search runs the schedules of one scenario.
type search struct {
	*config
	t        testing.TB
	began    time.Time
	deadline time.Time // zero if the test has none
	members  map[membership]int

	triage sync.Mutex // serializes shrinking and confirming

	mu        sync.Mutex
	report    Report
	tried     map[uint64]bool // by hash of the schedule: whether it failed
	confirmed int
	halted    string // why no run at all may start
	logged    time.Time
	freezes   freezes
}

func newSearch(t testing.TB, scenario Scenario) *search {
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
	return &search{config: c, t: t, began: time.Now(), logged: time.Now(), deadline: deadlineOf(t), tried: map[uint64]bool{}}
}

func deadlineOf(t testing.TB) (at time.Time) {
	defer func() { _ = recover() }() // a TB of another framework may not implement Deadline
	if t, ok := t.(interface{ Deadline() (time.Time, bool) }); ok {
		if end, ok := t.Deadline(); ok {
			at = end.Add(-min(deadlineMargin, time.Until(end)/2))
		}
	}
	return at
}

// cleanRun runs the test without faults and returns its steps.
func (s *search) cleanRun() []visit {
	s.t.Helper()
	res := s.run(nil)
	switch {
	case res.failure != nil:
		lines := append(res.logs, located(res.failure.site, res.failure.text))
		if res.timeline != "" {
			lines = append(lines, "timeline:", indent(res.timeline))
		}
		s.t.Fatalf("explore: the test fails without any fault:\n%s", strings.Join(lines, "\n"))
	case res.cut:
		s.t.Fatal("explore: the run without faults did not end before the test's deadline")
	case res.skipped:
		s.t.Skip(strings.Join(res.logs, "\n"))
	case len(res.visits) == 0:
		s.t.Fatal("explore: no supervised process sent a request; start the application with k.Go or k.Exec, " +
			"connect it to p.Addrs(), and wait for its result before you stop it")
	}
	s.members, s.report.Truncated = res.members, res.truncated
	for _, v := range res.visits {
		if v.stable() {
			s.report.Steps = append(s.report.Steps, v.Step)
		}
	}
	return res.visits
}

func (s *search) explore() *Report {
	s.t.Helper()
	singles := s.singles(s.cleanRun())
	for _, k := range s.Faults {
		if !slices.ContainsFunc(singles, func(one Schedule) bool { return one[0].Kind == k }) {
			s.report.Inapplicable = append(s.report.Inapplicable, k)
		}
	}
	pairs, survivors := make([][]Schedule, len(singles)), make([]survivor, len(singles))
	s.phase("single faults", len(singles), slices.Values(singles), func(i int, visits []visit) {
		f := singles[i][0]
		pairs[i] = s.followUps(f, visits)
		survivors[i] = survivor{f, s.sample(rand.New(rand.NewPCG(s.Seed, hash(singles[i]))), visits)}
	})
	if s.MaxFaults > 1 {
		retries := slices.DeleteFunc(slices.Concat(pairs...), func(pair Schedule) bool { return !s.claim(pair) })
		s.phase("faults during recovery", len(retries), slices.Values(retries), nil)
		survivors = slices.DeleteFunc(survivors, func(v survivor) bool { return len(v.next) == 0 })
		s.phase("combinations", s.Combinations, s.combinations(survivors, s.claim), nil)
	}
	return s.finish()
}

func (s *search) replay(schedule Schedule) *Report {
	s.t.Helper()
	s.cleanRun()
	if res := s.try(schedule, replayAttempts); res.failure != nil {
		s.report.Failures = []Failure{s.confirm(res)}
	}
	return s.finish()
}

func (s *search) finish() *Report {
	report := s.report
	report.Elapsed, report.Stopped = time.Since(s.began), cmp.Or(s.halted, report.Stopped)
	return &report
}

// phase tries up to total schedules and calls passed, if it is not nil, for each one that passes.
func (s *search) phase(name string, total int, schedules iter.Seq[Schedule], passed func(i int, visits []visit)) {
	s.t.Helper()
	var wg sync.WaitGroup
	defer wg.Wait()
	slots := make(chan struct{}, s.Parallel)
	next, stop := iter.Pull(schedules) // in a range-over-func body, t.Helper would not apply
	defer stop()
	for i := 0; ; i++ {
		slots <- struct{}{}
		schedule, ok := next()
		if !ok || !s.withinBudget(total-i) {
			return
		}
		s.progress(name, i, total)
		wg.Go(func() {
			defer func() { <-slots }()
			attempts := 1
			if len(schedule) == 1 { // its step did occur once, so it deserves a second chance
				attempts = 2
			}
			if res := s.try(schedule, attempts); res.failure != nil {
				s.investigate(res)
			} else if passed != nil && res.completes(schedule) {
				passed(i, res.visits)
			}
		})
	}
}

// withinBudget reports whether another schedule may start. If not, it counts the remaining as cut.
func (s *search) withinBudget(remaining int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := &s.report
	switch {
	case s.halted != "" || r.Stopped != "":
	case s.MaxFailures > 0 && s.confirmed >= s.MaxFailures:
		r.Stopped = "Scenario.MaxFailures"
	case s.MaxRuns > 0 && r.Runs >= s.MaxRuns:
		r.Stopped = "Scenario.MaxRuns"
	case time.Since(s.began) >= s.MaxTime:
		r.Stopped = "Scenario.MaxTime"
	default:
		return true
	}
	r.Cut += remaining
	return false
}

func (s *search) progress(phase string, done, total int) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if testing.Testing() && testing.Verbose() && (done == 0 || time.Since(s.logged) >= progressInterval) {
		s.logged = time.Now()
		s.t.Logf("explore: %s: %d of %d done, %s so far", phase, done, total, plural(len(s.report.Failures), "failure"))
	}
}

// try runs a schedule until all of its faults fire, at most attempts times, and counts the outcome.
func (s *search) try(schedule Schedule, attempts int) (res result) {
	for range attempts {
		if res = s.run(schedule); res.failure != nil || res.cut || res.completes(schedule) {
			break
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tried[hash(schedule)] = res.failure != nil
	switch {
	case res.failure != nil:
		s.report.Failed++
	case res.cut:
		s.report.Cut++
	case res.completes(schedule):
		s.report.Passed++
	default:
		s.report.NotFired = append(s.report.NotFired, schedule)
	}
	return res
}

// completes reports whether the run went to its end with every fault of the schedule.
func (r result) completes(schedule Schedule) bool {
	return len(r.fired) == len(schedule) && !r.skipped && !r.spoiled && !r.cut
}

// run repeats a run in real time if its bubble freezes.
func (s *search) run(schedule Schedule) result {
	if res := s.runOnce(schedule, false); !res.frozen {
		return res
	}
	s.t.Logf("explore: a goroutine waits for a mutex, which stops virtual time; repeating %q in real time", schedule)
	return s.runOnce(schedule, true)
}

func (s *search) runOnce(schedule Schedule, realTime bool) result {
	const atDeadline = "the test's deadline"
	s.mu.Lock()
	if s.halted == "" && !s.deadline.IsZero() && time.Now().After(s.deadline) {
		s.halted = atDeadline
	}
	if s.halted != "" {
		s.mu.Unlock()
		return result{cut: true}
	}
	s.report.Runs++
	c := s.config
	if c.bubble && (realTime || s.freezes.expected(schedule)) {
		c = c.realTime
		s.report.RealTime++
	}
	s.mu.Unlock()

	began := time.Now()
	res := (&plan{c, schedule, s.members}).execute(s.t, s.deadline)
	res.took = time.Since(began)

	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case res.cut:
		s.halted = atDeadline
	case res.stuck: // its goroutines cannot be ended and would disturb later runs
		s.halted = "a stuck run"
	case res.frozen:
		s.freezes.add(res.fired)
	case res.leaked:
		s.report.Leaked++
	}
	return res
}

// claim reports whether a schedule is new and has no fault that already fails by itself.
func (s *search) claim(schedule Schedule) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, seen := s.tried[hash(schedule)]
	if seen || slices.ContainsFunc(schedule, func(f Fault) bool { return s.tried[hash(Schedule{f})] }) {
		return false
	}
	s.tried[hash(schedule)] = false
	return true
}

func hash(s Schedule) uint64 {
	h := fnv.New64a()
	h.Write([]byte(s.key()))
	return h.Sum64()
}
