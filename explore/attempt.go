package explore

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// try runs a schedule until all of its faults fire, at most attempts times.
func (s *search) try(schedule Schedule, e effort, attempts int) (res result) {
	for range attempts {
		if res = s.runFairly(schedule, e); res.failure != nil || res.cut || res.completes(schedule) {
			break
		}
		e.anyInstance = true
	}
	return res
}

// runFairly repeats a run whose failure may be the search's own doing.
func (s *search) runFairly(schedule Schedule, e effort) result {
	s.mu.Lock()
	e.hold = s.hold
	known := slices.DeleteFunc(slices.Clone(s.report.Failures), func(f Failure) bool { return !f.timedOut || !f.Confirmed })
	s.mu.Unlock()

	// Once the application is known to get stuck, waiting for the full limit again proves nothing.
	if len(known) > 0 {
		e.wait = s.shortWait()
	}
	res := s.run(schedule, e)
	if res.limits.wait > 0 && res.timedOut && !res.cut && !slices.ContainsFunc(known, func(f Failure) bool { return f.cause == res.cause() }) {
		e.wait = 0
		res = s.run(schedule, e)
	}

	// The search cannot stop a timer of the test's own, such as that of require.Eventually.
	if res.failure != nil && res.failure.heldFor > 0 {
		e.hold = res.failure.heldFor / 4
		if res = s.run(schedule, e); res.failure == nil && !res.cut {
			s.mu.Lock()
			s.hold = e.hold
			s.mu.Unlock()
		}
	}
	return res
}

// shortWait returns the limit for the waits of a run that is expected to get stuck.
func (s *search) shortWait() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(s.recovery, 2*s.baseline.took, s.slowest*3/2)
}

// run repeats a run in real time if its bubble freezes.
func (s *search) run(schedule Schedule, e effort) result {
	if res := s.runOnce(schedule, e, false); !res.frozen {
		return res
	}
	s.t.Logf("explore: a goroutine waits for a mutex, which stops virtual time; repeating %q in real time", schedule)
	return s.runOnce(schedule, e, true)
}

func (s *search) runOnce(schedule Schedule, e effort, realTime bool) result {
	s.mu.Lock()
	if s.noteHalt(); s.halted != "" {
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
	p := &plan{c, s.knowledge, c.limitsFor(e, &s.baseline), schedule, e.anyInstance}
	if c != s.config {
		bubble.EmptyPools()
	}
	res := p.execute(s.ctx, s.t)
	if c != s.config || res.frozen {
		bubble.EmptyPools()
	}
	res.effort, res.limits, res.inBubble, res.realTime = e, p.limits, c.bubble, time.Since(began)

	s.mu.Lock()
	defer s.mu.Unlock()
	switch s.noteHalt(); {
	case res.stuck && s.halted == "": // its goroutines cannot be ended and would disturb later runs
		s.halted = "a stuck run"
	case res.frozen:
		s.freezes.add(res.fired)
	case res.leaked:
		s.report.Leaked++
	case res.failure == nil && !res.timedOut:
		s.slowest = max(s.slowest, res.took)
	}
	return res
}
