package search

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// wasShortened reports whether a fault of the run ended at less than its full length.
func (s *search) wasShortened(res result) bool {
	full := s.timing.Limits(plan.Effort{Full: true, Hold: res.effort.Hold}, &s.baseline)
	return slices.ContainsFunc(res.ReachedLimit, func(f schedule.Fault) bool { return res.limits.Of(f.Kind) < full.Of(f.Kind) })
}

// shortFault is how the longest run of a schedule ended.
type shortFault struct {
	full   bool
	outage bool
	limit  time.Duration // at which a stall or an outage ended too early, or 0
}

// noteShortFaults records the faults through which the application kept waiting. A stall that was
// longer than the application's commit timer has shown all that it can.
func (s *search) noteShortFaults(faults schedule.Schedule, res result) {
	if s.shortFaults[hash(faults)].full && !res.effort.Full {
		return
	}
	o := shortFault{full: res.effort.Full}
	enough := max(s.timing.StallLimit, s.baseline.CommitWindow())
	for _, f := range res.ReachedLimit {
		limit := res.limits.Of(f.Kind)
		if outage := f.Kind != schedule.Stall; outage && (!res.inBubble || s.timing.OwnOutage) || !outage && limit < enough {
			o.outage, o.limit = outage, limit
		}
	}
	if o != (shortFault{}) {
		s.shortFaults[hash(faults)] = o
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
		for _, o := range s.shortFaults {
			if o.limit > 0 && o.outage == (kind.noun == "outage") {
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
