package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Tier is the coverage of one part of the plan.
type Tier struct {
	// Name is "core", "long faults", "repeats", "setup requests", "follow-ups" or "combinations".
	Name string
	// Planned counts its schedules. Those that are neither Tried nor Cut had a fault that never fired.
	Planned int
	// Tried counts the schedules that passed or failed.
	Tried int
	// Cut counts the schedules that the budget or the deadline cut.
	Cut int
	// Unplanned counts what could not be planned, because single faults were cut: for follow-ups,
	// those faults, and for combinations, the number that the scenario asks for.
	Unplanned int
	Elapsed   time.Duration
}

func (t Tier) line() string {
	text := fmt.Sprintf("%-15s %d of %d tried", t.Name+":", t.Tried, t.Planned)
	if t.Planned > t.Cut {
		text += " in " + t.Elapsed.Round(time.Millisecond).String()
	}
	if n := t.Planned - t.Tried - t.Cut; n > 0 {
		text += fmt.Sprintf(", %d never fired", n)
	}
	if t.Unplanned > 0 && t.Name == tierNames[tierCombinations] {
		text += fmt.Sprintf("; %d were never planned", t.Unplanned)
	} else if t.Unplanned > 0 {
		text += fmt.Sprintf("; those of %s were never planned", textfmt.Count(t.Unplanned, "single fault"))
	}
	return text
}

// summary returns the totals, the coverage of each tier, and what was not covered.
func (r *Report) summary() string {
	var b strings.Builder
	fmt.Fprintf(&b, "explore: %s in %s over %s (%s): %s passed, %d failed", textfmt.Count(len(r.Failures), "failure"),
		textfmt.Count(r.Runs, "run"), textfmt.Count(len(r.Steps), "step"), r.Elapsed.Round(time.Millisecond), textfmt.Count(r.Passed, "schedule"), r.Failed)
	for _, t := range r.Tiers {
		if t.Planned > 0 || t.Unplanned > 0 {
			b.WriteString("\n  " + t.line())
		}
	}
	if r.Equivalent > 0 {
		fmt.Fprintf(&b, "\n  %-15s %s skipped", "equivalent:", textfmt.Count(r.Equivalent, "schedule"))
	}
	if r.Inconclusive {
		fmt.Fprintf(&b, "\ninconclusive: %s ended the search before its core was complete", r.Stopped)
		if r.advice != "" {
			b.WriteString("; to complete it:" + r.advice)
		}
	}
	if len(r.NotFired) > 0 {
		fmt.Fprintf(&b, "\nnot covered: %s with a fault that never fired, such as %s", textfmt.Count(len(r.NotFired), "schedule"), r.NotFired[0])
	}
	if r.Cut > 0 {
		fmt.Fprintf(&b, "\nnot covered: %s cut by %s", textfmt.Count(r.Cut, "schedule"), r.Stopped)
	}
	b.WriteString(inapplicableText(r.Inapplicable))
	if r.Truncated {
		fmt.Fprintf(&b, "\nnot covered: the steps after the first %d", maxSteps)
	}
	b.WriteString(r.shortFaults)
	if r.RealTime > 0 {
		fmt.Fprintf(&b, "\nnote: %s used real time, because a wait for a mutex froze a bubble", textfmt.Count(r.RealTime, "run"))
	}
	if r.Leaked > 0 {
		fmt.Fprintf(&b, "\nwarning: %s left goroutines behind: a client that was not closed, or a crashed function that never returned", textfmt.Count(r.Leaked, "run"))
	}
	return b.String()
}

// outlasted is a stall or an outage that ended at its limit.
type outlasted struct {
	outage bool
	limit  time.Duration
}

// noteOutlasted records the faults through which the application kept waiting. A later run of the
// same schedule at full length replaces the entry. The caller holds mu.
func (s *search) noteOutlasted(schedule Schedule, res result) {
	delete(s.outlasted, hash(schedule))
	for _, f := range res.outlasted {
		if limit := res.limits.of(f.Kind); f.Kind.isOutage() || limit < s.StallLimit {
			s.outlasted[hash(schedule)] = outlasted{f.Kind.isOutage(), limit}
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

// inapplicableText has one line for all kinds that lack the same thing.
func inapplicableText(all []Kind) (text string) {
	var needs []string
	names := map[string][]string{}
	for _, k := range all {
		need := ""
		if spec := k.spec(); spec != nil && spec.replicated {
			need = " (it needs a topic with 2 replicas)"
		} else if spec != nil && spec.minBrokers > 0 {
			need = fmt.Sprintf(" (it needs %d brokers)", spec.minBrokers)
		}
		if names[need] = append(names[need], string(k)); len(names[need]) == 1 {
			needs = append(needs, need)
		}
	}
	for _, need := range needs {
		text += fmt.Sprintf("\nnot covered: %s applies to no step%s", names[need][0], need)
		if others := names[need][1:]; len(others) > 0 {
			text += "; likewise " + strings.Join(others, ", ")
		}
	}
	return text
}
