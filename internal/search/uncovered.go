package search

import (
	"slices"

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
