package explore

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// outlasted is a stall or an outage that ended at its limit.
type outlasted struct {
	outage bool
	limit  time.Duration
}

// noteOutlasted records the faults through which the application kept waiting. A later run of the
// same schedule at full length replaces the entry. The caller holds mu.
func (s *search) noteOutlasted(faults schedule.Schedule, res result) {
	delete(s.outlasted, hash(faults))
	for _, f := range res.Outlasted {
		if limit := res.limits.Of(f.Kind); f.Kind.IsOutage() || limit < s.timing.StallLimit {
			s.outlasted[hash(faults)] = outlasted{f.Kind.IsOutage(), limit}
		}
	}
}

// shortFaultsText returns the lines about faults that ended before the application had reacted.
func (s *search) shortFaultsText() (text string) {
	if s.hold > 0 {
		return fmt.Sprintf("\nnot covered: faults longer than %s, because the test's own timeout expired during one; "+
			"wait with fakekafka's Await methods, which leave out the time of a fault", s.hold.Round(time.Millisecond))
	}
	for _, kind := range []struct{ noun, setting string }{{"stall", "Scenario.StallLimit"}, {"outage", "Scenario.OutageLimit"}} {
		var limits []time.Duration
		for _, o := range s.outlasted {
			if o.outage == (kind.noun == "outage") {
				limits = append(limits, o.limit.Round(time.Millisecond))
			}
		}
		if len(limits) == 0 {
			continue
		}
		after := slices.Min(limits).String()
		if longest := slices.Max(limits).String(); longest != after {
			after += " to " + longest
		}
		text += fmt.Sprintf("\nnot covered: %s ended after %s while the application was still waiting; set %s for longer ones",
			textfmt.Count(len(limits), kind.noun), after, s.setting(kind.setting))
	}
	return text
}
