package search

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// confirmations is how many replays in a row must fail to confirm a failure.
const confirmations = 3

// The functions of this file are called while no other run executes.

// known returns the index of the finding that failed in the same way as a run, or -1.
func (s *search) known(res result) int {
	signature := res.signature()
	return slices.IndexFunc(s.report.Failures, func(f report.Finding) bool { return f.Signature == signature })
}

// isConfirmed reports whether a confirmed finding has failed in the same way as a run.
func (s *search) isConfirmed(res result) bool {
	i := s.known(res)
	return i >= 0 && s.report.Failures[i].Confirmed
}

// investigate shrinks and replays a failed run, unless its way of failing is already confirmed.
func (s *search) investigate(res result) report.Finding {
	if s.isConfirmed(res) {
		return report.Finding{Schedule: res.Fired, Signature: res.signature()}
	}
	s.status("shrinking and confirming a failure: " + cmp.Or(res.story(), "no fault"))
	res = s.shrink(res)
	found := s.confirm(res)
	if !found.Confirmed {
		found = s.stabilize(found, res)
	}
	s.showVerdict(found)
	return found
}

// dismiss reports whether a failure that never recurs was caused by something other than its
// schedule: by the runs beside it, or by a stall of the application's own.
func (s *search) dismiss(found *report.Finding, res result, beside bool) bool {
	neverRecurred := found.Replays >= confirmations && found.Reproduced == 0 && slices.Equal(found.Schedule, res.Fired)
	hasOtherCause := res.Wait == inject.Stalled || beside
	if !neverRecurred || !hasOtherCause {
		return false
	}
	if len(res.Fired) > 0 { // the fault may cause it through a rare race
		if s.repeat(found, res); found.Reproduced > 0 || found.Replays < 2*confirmations {
			return false
		}
	}
	if res.Wait != inject.Stalled {
		s.blameOthers(res)
		return true
	}
	flaky := *found
	flaky.Flaky, flaky.Schedule = true, nil
	s.report.Flaky = append(s.report.Flaky, flaky)
	s.noteStall()
	return true
}

// file adds a finding to the report. It replaces one that fails in the same way if it replays more
// reliably.
func (s *search) file(found report.Finding) {
	if found.Confirmed {
		s.confirmed++
	}
	i := slices.IndexFunc(s.report.Failures, func(f report.Finding) bool { return f.Signature == found.Signature })
	if i < 0 {
		s.report.Failures = append(s.report.Failures, found)
		return
	}
	known := &s.report.Failures[i]
	if found.Reproduced > known.Reproduced {
		found.Similar = known.Similar
		*known, found = found, *known
	}
	if len(found.Schedule) > 0 && !slices.Equal(found.Schedule, known.Schedule) && !slices.ContainsFunc(known.Similar, func(s schedule.Schedule) bool { return slices.Equal(s, found.Schedule) }) {
		known.Similar = append(known.Similar, found.Schedule)
	}
}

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

func (s *search) confirm(res result) report.Finding {
	f := s.finding(res)
	s.repeat(&f, res)
	f.Confirmed = f.Reproduced == confirmations
	return f
}

// repeat replays the run of a finding a few times, and counts how often it fails in the same way.
func (s *search) repeat(f *report.Finding, res result) {
	for range confirmations {
		if !s.canRepeat(res) {
			break
		}
		s.statusIfDue(fmt.Sprintf("replay %d of %s", f.Replays+1, cmp.Or(f.Schedule.String(), "the run without faults")))
		if again := s.rerun(f.Schedule, res); again.Ending != inject.Cut {
			f.Replays++
			if again.signature() == f.Signature {
				f.Reproduced++
			}
		}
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
	return !s.ownTime || took < max(time.Second, s.MaxTime/10) || time.Since(s.began)+took < s.MaxTime
}
