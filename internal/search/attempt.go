package search

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// attempt is one run of a schedule, with what decides whether another run follows it.
type attempt struct {
	faults schedule.Schedule
	effort plan.Effort
	// exact keeps the effort as it is: the run has no faults, or repeats an earlier one.
	exact bool
	// checkPosition is judge.Conditions.CheckPosition.
	checkPosition time.Duration
	// interrupt, if set, cuts a run of the command when it is closed.
	interrupt <-chan struct{}
	// retries is how often the schedule may run again because a fault has not fired.
	retries int
	// misses counts the runs that had no suitable moment for a deferrable fault.
	misses int

	realTime  bool // the previous run froze its bubble
	shortened bool // the test gave up during a fault of the previous run, so effort.Hold is lower
}

// retry returns the attempt that follows a, which had this result. It reports false if the result is
// final. stuck has the signatures of the confirmed failures in which a wait expired.
func (a attempt) retry(res result, stuck []string) (next attempt, again bool) {
	next = a
	next.realTime = res.Ending == inject.Frozen
	shortWaitExpired := res.limits.Wait > 0 && res.TimedOut()
	switch {
	case next.realTime:
	case res.uncovered != "":
		return a, false
	case a.missed(res) && a.misses+1 < replayAttempts:
		// Batches and timing differ between runs. They must not decide a search or a confirmation.
		next.misses, next.retries = a.misses+1, max(0, a.retries-1)
		next.effort.AnyInstance = a.effort.AnyInstance || !a.exact
	case a.exact || res.Ending == inject.Cut || res.Ending == inject.Killed:
		return a, false
	case shortWaitExpired && !slices.Contains(stuck, res.signature()):
		// Only the full wait can show a new failure.
		next.effort.Wait = 0
	case res.Failure != nil && res.Failure.HeldFor > 0 && !a.shortened:
		// The search cannot stop a timer of the test's own, such as that of require.Eventually.
		next.effort.Hold, next.shortened = res.Failure.HeldFor/4, true
	case res.Failure == nil && !res.Completes(a.faults) && a.retries > 0 && len(res.Obstacles) == 0:
		next.retries--
		next.effort.AnyInstance, next.shortened = true, false
	default:
		return a, false
	}
	return next, true
}

// missed reports whether the attempt's only fault is deferrable, and the run has passed without it.
func (a attempt) missed(res result) bool {
	faults := a.faults.Faults()
	deferrable := len(faults) == 1 && faults[0].Kind.Spec().Deferrable
	return deferrable && res.Ending == inject.Finished && res.Failure == nil && !res.Completes(a.faults)
}

// try runs a schedule until its result is final.
func (s *search) try(a attempt) result {
	var stuck []string
	if !a.exact {
		a.effort.Hold, stuck = s.knownLimits()
	}
	if len(stuck) > 0 { // waiting for the full limit again would prove nothing
		a.effort.Wait = s.shortWait()
	}
	for {
		res := s.run(a)
		next, again := a.retry(res, stuck)
		if !again {
			return res
		}
		if a = next; a.realTime {
			s.reporter.Notice(fmt.Sprintf("a goroutine waits for a mutex, which stops virtual time; repeating %q in real time", a.faults))
		}
	}
}

// knownLimits returns the bound on faults that the test has needed so far, and the signatures of the
// confirmed failures in which a wait expired.
func (s *search) knownLimits() (hold time.Duration, stuck []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.report.Failures {
		if f.TimedOut && f.Confirmed {
			stuck = append(stuck, f.Signature)
		}
	}
	return s.hold, stuck
}

// shortWait returns the limit for the waits of a run that is expected to get stuck.
func (s *search) shortWait() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(s.recovery, 2*s.baseline.Took, s.slowest*3/2)
}
