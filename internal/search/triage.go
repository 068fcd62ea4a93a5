package search

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file sorts failed runs into findings.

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

// needsReplays reports whether a run has failed in a new way. So has one with a new cause whose faults
// are more likely than those of its finding, because it is going to lead that finding.
func (s *search) needsReplays(res result) bool {
	if !s.isConfirmed(res) {
		return true
	}
	known := s.report.Failures[s.known(res)]
	return !s.enoughFailures() && res.Fired.Rarity() < known.Schedule.Rarity() && known.Lacks(s.similar(res))
}

// investigate shrinks and replays a failed run, if it needs that.
func (s *search) investigate(res result) report.Finding {
	if !s.needsReplays(res) {
		return s.similar(res)
	}
	s.status("shrinking and confirming a failure: " + cmp.Or(res.story(), "no fault"))
	found, res := s.shrinkAndConfirm(res)
	if !found.Confirmed {
		found = s.stabilize(found, res)
	}
	if !s.distrustsLateInput(found.Schedule) {
		s.showVerdict(found)
	}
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
// reliably, or as reliably with more likely faults.
func (s *search) file(found report.Finding) {
	s.mu.Lock() // jobs may be running if the failure is known
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.report.Failures, func(f report.Finding) bool { return f.Signature == found.Signature })
	if s.Harness.Counts(found) && (i < 0 || !s.Harness.Counts(s.report.Failures[i])) {
		s.confirmed++
	}
	if i < 0 {
		s.report.Failures = append(s.report.Failures, found)
		return
	}
	known := &s.report.Failures[i]
	if found.Confirmed || found.Reproduced > known.Reproduced {
		found.Similar = known.Similar
		*known, found = found, *known // the replaced finding becomes a similar one
	}
	known.AddCauses(found)
	isSame := func(s schedule.Schedule) bool { return slices.Equal(s, found.Schedule) }
	isListed := isSame(known.Schedule) || slices.ContainsFunc(known.Similar, isSame)
	if len(found.Schedule) > 0 && !isListed {
		known.Similar = append(known.Similar, found.Schedule)
	}
}
