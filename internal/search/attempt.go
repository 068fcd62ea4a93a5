package search

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// try runs a schedule until all of its faults fire, at most attempts times.
func (s *search) try(faults schedule.Schedule, e plan.Effort, attempts int) (res result) {
	for range attempts {
		if res = s.runFairly(faults, e); res.Failure != nil || res.Cut || res.Completes(faults) {
			break
		}
		e.AnyInstance = true
	}
	return res
}

// runFairly repeats a run whose failure may be the search's own doing.
func (s *search) runFairly(faults schedule.Schedule, e plan.Effort) result {
	s.mu.Lock()
	e.Hold = s.hold
	known := slices.DeleteFunc(slices.Clone(s.report.Failures), func(f report.Finding) bool { return !f.TimedOut || !f.Confirmed })
	s.mu.Unlock()

	// Once the application is known to get stuck, waiting for the full limit again proves nothing.
	if len(known) > 0 {
		e.Wait = s.shortWait()
	}
	res := s.run(faults, e)
	if res.limits.Wait > 0 && res.TimedOut && !res.Cut && !slices.ContainsFunc(known, func(f report.Finding) bool { return f.Signature == res.signature() }) {
		e.Wait = 0
		res = s.run(faults, e)
	}

	// The search cannot stop a timer of the test's own, such as that of require.Eventually.
	if res.Failure != nil && res.Failure.HeldFor > 0 {
		e.Hold = res.Failure.HeldFor / 4
		if res = s.run(faults, e); res.Failure == nil && !res.Cut {
			s.mu.Lock()
			s.hold = e.Hold
			s.mu.Unlock()
		}
	}
	return res
}

// shortWait returns the limit for the waits of a run that is expected to get stuck.
func (s *search) shortWait() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(s.recovery, 2*s.baseline.Took, s.slowest*3/2)
}

// run repeats a run in real time if its bubble freezes.
func (s *search) run(faults schedule.Schedule, e plan.Effort) result {
	if res := s.runOnce(faults, e, false); !res.Frozen {
		return res
	}
	s.reporter.Notice(fmt.Sprintf("a goroutine waits for a mutex, which stops virtual time; repeating %q in real time", faults))
	return s.runOnce(faults, e, true)
}

func (s *search) runOnce(faults schedule.Schedule, e plan.Effort, realTime bool) result {
	s.mu.Lock()
	s.starting = max(0, s.starting-1)
	if s.noteHalt(); s.halted != "" {
		s.mu.Unlock()
		return result{Result: inject.Result{Cut: true}}
	}
	s.report.Runs++
	c := s.settings
	if c.bubble && (realTime || s.freezes.expected(faults)) {
		c = c.realTime
		s.report.RealTime++
	}
	s.mu.Unlock()

	if c != s.settings {
		bubble.EmptyPools()
	}
	res := s.execute(s.ctx, c, faults, e)
	if c != s.settings || res.Frozen {
		bubble.EmptyPools()
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	switch s.noteHalt(); {
	case res.Stuck && s.halted == "": // its goroutines cannot be ended and would disturb later runs
		s.halted = "a stuck run"
	case res.Frozen:
		s.freezes.add(res.Fired)
	case res.Leaked:
		s.report.Leaked++
	case res.Failure == nil && !res.TimedOut:
		s.slowest = max(s.slowest, res.Baseline.Took)
	}
	return res
}
