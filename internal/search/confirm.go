package search

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file shrinks and replays a failure. Its functions are called while no job executes.

// confirmations is how many replays must fail to confirm a failure.
const confirmations = 3

// shrink removes faults until each remaining one is needed. It also tries the empty schedule,
// which exposes a test that is flaky or keeps state between runs.
func (s *search) shrink(res result) result {
	for i := 0; i < len(res.Fired) && s.canRepeat(res); i++ {
		fewer := slices.Delete(slices.Clone(res.Fired), i, i+1)
		survived := s.tried[hash(fewer)] == passed
		if survived && res.TimedOut() && !res.inBubble { // it could only fail because of the shorter wait
			continue
		}
		if smaller := s.rerun(fewer, res); smaller.signature() == res.signature() {
			res, i = smaller, -1
		}
	}
	return res
}

// shrinkAndConfirm returns the finding for the smallest schedule, and its run. A single fault is almost
// always needed, so a parallel search checks that beside the replays.
func (s *search) shrinkAndConfirm(res result) (report.Finding, result) {
	faults := res.Fired.Faults()
	needsConditions := len(res.Fired) == 1 || s.tried[hash(faults)] == passed
	if s.Parallel > 1 && len(faults) == 1 && needsConditions {
		isNeeded := true
		found := s.confirm(res, func() {
			isNeeded = !s.canRepeat(res) || s.rerun(res.Fired[1:], res).signature() != res.signature()
		})
		if isNeeded {
			return found, res
		}
	}
	res = s.shrink(res)
	return s.confirm(res), res
}

// confirm replays a failed run and finds its cause. It passes other tasks on to repeat.
func (s *search) confirm(res result, others ...func()) report.Finding {
	f := s.finding(res)
	s.repeat(&f, res, append(others, func() { setCause(&f, s.diagnose(res)) })...)
	f.Confirmed = f.Reproduced == confirmations
	return f
}

// repeat replays the run of a finding a few times, and counts how often it fails in the same way. The
// first replay runs alone, because runs may disturb each other. If it fails, a parallel search runs the
// remaining ones and the other tasks at once.
func (s *search) repeat(f *report.Finding, res result, others ...func()) {
	restartsIdle := slices.ContainsFunc(res.Fired, func(f schedule.Fault) bool { return f.Kind.RestartsIdle() })
	brief := res
	brief.effort.ExpectsLoss = res.Failure.Symptom.Missing && restartsIdle && res.Redeployed && !res.inBubble
	var mu sync.Mutex
	replay := func() {
		if !s.canRepeat(res) {
			return
		}
		again := s.rerun(f.Schedule, brief)
		if brief.effort.ExpectsLoss && again.signature() != f.Signature { // the early restart may have saved the records
			again = s.rerun(f.Schedule, res)
		}
		mu.Lock()
		defer mu.Unlock()
		if again.Ending != inject.Cut {
			f.Replays++
		}
		if again.signature() == f.Signature {
			f.Reproduced++
		}
	}
	replay()
	atOnce := 1
	if f.Reproduced > 0 && !s.baseline.Exclusive {
		atOnce = s.Parallel
	}
	for tasks := range slices.Chunk(append(others, slices.Repeat([]func(){replay}, confirmations-1)...), atOnce) {
		s.statusIfDue(fmt.Sprintf("replay %d of %s", f.Replays+1, cmp.Or(f.Schedule.String(), "the run without faults")))
		var wg sync.WaitGroup
		for _, task := range tasks {
			wg.Go(task)
		}
		wg.Wait()
	}
}

// stabilize handles a failure that depends on a race between a client's last retry and a commit.
// A crash after that commit loses the effect whichever wins.
func (s *search) stabilize(flaky report.Finding, res result) report.Finding {
	if len(res.Fired) != 1 || s.MaxFaults == 1 || !s.canRepeat(res) {
		return flaky
	}
	urgent, _ := s.planner.FollowUps(res.Fired, res.Visits)
	urgent = slices.DeleteFunc(urgent, func(faults schedule.Schedule) bool { return faults[0].Step != res.Fired[0].Step })
	if len(urgent) > 0 {
		if again := s.rerun(urgent[0], res); again.signature() == res.signature() {
			if f := s.confirm(again); f.Reproduced > flaky.Reproduced {
				return f
			}
		}
	}
	return flaky
}

// rerun runs a schedule with the limits of a failed run. If that one has shown that the
// application gets stuck, the rerun does not wait as long again.
func (s *search) rerun(faults schedule.Schedule, like result) result {
	e := like.effort
	if like.TimedOut() {
		e.Wait = s.shortWait()
	}
	return s.try(attempt{faults: faults, effort: e, exact: true})
}

// canRepeat reports whether the budget allows another run like this one. The default budget always
// does, and quick runs are always allowed.
func (s *search) canRepeat(res result) bool {
	took := res.realTime
	if res.TimedOut() && !res.inBubble {
		took = min(took, s.baseline.Took+s.shortWait())
	}
	return !s.ownTime || took < max(time.Second, s.MaxTime/10) || faketime.RealSince(s.began)+took < s.MaxTime
}
