package search

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file reports the runs that can show neither a loss nor its absence.

func (s *search) noteUncovered(text string) {
	if !slices.Contains(s.report.Uncovered, text) {
		s.report.Uncovered = append(s.report.Uncovered, text)
	}
}

// noteUnrejected names the topics for which no run shows that the application ignores the error of a
// write. Some clients retry every other error until it ends.
func (s *search) noteUnrejected() {
	topics := s.planner.Unrejected(s.visits)
	if len(topics) == 0 {
		return
	}
	for i, topic := range topics {
		topics[i] = textfmt.Printable(topic)
	}
	s.noteUncovered(fmt.Sprintf("rejected writes to %s, so an ignored error of a write may pass; give each topic a promise, or add %s to %s",
		textfmt.JoinFirst(topics, 6), schedule.RejectedWrite, s.setting("Scenario.Faults")))
}

// excuseParking removes the failure of a run whose worker may have parked a record after a 503.
func (s *search) excuseParking(res *result) {
	if res.Failure == nil || res.Ending != inject.Finished {
		return
	}
	target := s.planner.MayHaveParked(res.Fired, res.Visits, s.visits)
	if target == "" {
		return
	}
	res.Failure, res.Unproven = nil, res.Fired
	res.uncovered = fmt.Sprintf("%s, because the worker then wrote to %s, where it may have parked the record; "+
		"to judge such a run, add %[1]s to %[3]s", schedule.HTTPError, textfmt.Printable(target), s.setting("Scenario.Faults"))
}

// noteFailedWrite records for each write whether any run could have shown that the application skips
// it after a failure.
func (s *search) noteFailedWrite(res result) {
	faults := res.Fired.Faults()
	if len(faults) != 1 || (!faults[0].Kind.RejectsOnce() && faults[0].Kind != schedule.HTTPError) {
		return
	}
	write := faults[0].Step
	mayBeHidden := res.Failure == nil && res.Redeployed && plan.NothingFollowed(write, res.Visits)
	s.followed[write.Name()] = s.followed[write.Name()] || !mayBeHidden
}

func (s *search) unfollowedWrites() (lines []string) {
	advice := "; add input after the first write"
	if s.Command != nil {
		advice = ""
	}
	for write, followed := range s.followed {
		if !followed {
			lines = append(lines, "a commit past a rejected write to "+textfmt.Printable(write.Resource)+", because no input followed it"+advice)
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}
