package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

func (t Tier) line(all []Killed) string {
	killed := 0
	for _, k := range all {
		if k.Tier == t.Name {
			killed++
		}
	}
	text := fmt.Sprintf("%-15s %d of %d tried", t.Name+":", t.Tried, t.Planned)
	if t.Planned > t.Cut {
		text += " in " + t.Elapsed.Round(time.Millisecond).String()
	}
	if killed > 0 {
		text += fmt.Sprintf(", %d not covered on Windows", killed)
	}
	if n := t.Planned - t.Tried - t.Cut - killed; n > 0 {
		text += fmt.Sprintf(", %d never fired", n)
	}
	if t.Unplanned > 0 && t.Name == TierNames[Combinations] {
		text += fmt.Sprintf("; %d were never planned", t.Unplanned)
	} else if t.Unplanned > 0 {
		text += fmt.Sprintf("; those of %s were never planned", textfmt.Count(t.Unplanned, "single fault"))
	}
	return text
}

// verdict returns the totals, and why they are inconclusive or flaky.
func (r *Report) verdict() string {
	var b strings.Builder
	fmt.Fprintf(&b, "explore: %s in %s over %s (%s): %s passed, %d failed", textfmt.Count(len(r.Failures), "failure"),
		textfmt.Count(r.Runs, "run"), textfmt.Count(len(r.Steps), "step"), r.Elapsed.Round(time.Millisecond), textfmt.Count(r.Passed, "schedule"), r.Failed)
	if r.Inconclusive {
		fmt.Fprintf(&b, "\ninconclusive: %s ended the search before its core was complete", r.Stopped)
		if r.Advice != "" {
			b.WriteString("; to complete it:" + r.Advice)
		}
	}
	if len(r.Flaky) > 0 {
		fmt.Fprintf(&b, "\nflaky: the application stalled in %s, and in no replay", textfmt.Count(len(r.Flaky), "run"))
	}
	return b.String()
}

// limits returns the limits that cut something short, the coverage of each tier, what else was not
// covered, and the notes. A line break precedes each line.
func (r *Report) limits() string {
	var b strings.Builder
	if r.Serial != "" {
		b.WriteString("\nwarning: the search executed one run at a time, because " + r.Serial +
			"; if the workers share a file or a port, give each run its own with {dir} or {run}")
	}
	b.WriteString(r.ShortFaults)
	if r.Cut > 0 {
		fmt.Fprintf(&b, "\nnot covered: %s cut by %s", textfmt.Count(r.Cut, "schedule"), r.Stopped)
	}
	b.WriteString(r.coverage())
	if len(r.NotFired) > 0 {
		fmt.Fprintf(&b, "\nnot covered: %s with a fault that never fired, such as %s", textfmt.Count(len(r.NotFired), "schedule"), r.NotFired[0])
	}
	if len(r.Killed) > 0 {
		fmt.Fprintf(&b, "\nnot covered on Windows: %s with a graceful stop, such as %s; the child must share this process's console, "+
			"handle CTRL_BREAK_EVENT and exit promptly", textfmt.Count(len(r.Killed), "schedule"), r.Killed[0].Schedule)
	}
	b.WriteString(inapplicableText(r.Inapplicable))
	for _, obstacle := range textfmt.Few(r.Obstacles, "reasons") {
		fmt.Fprintf(&b, "\nnot covered: %s %s", schedule.TakePartitions, obstacle)
	}
	if r.PollFailed && !r.PollCovered {
		b.WriteString("\nnot covered: a commit past a discarded poll; that needs two partitions on one broker, each with more input after the first fetch")
	}
	for _, text := range r.Uncovered {
		b.WriteString("\nnot covered: " + text)
	}
	if r.Truncated {
		fmt.Fprintf(&b, "\nnot covered: the steps after the first %d", schedule.MaxSteps)
	}
	for _, note := range r.Notes {
		b.WriteString("\nnote: " + note)
	}
	if r.RealTime > 0 {
		fmt.Fprintf(&b, "\nnote: %s used real time, because a wait for a mutex froze a bubble", textfmt.Count(r.RealTime, "run"))
	}
	if r.Leaked > 0 {
		fmt.Fprintf(&b, "\nwarning: %s left goroutines behind: a client that was not closed, or a crashed function that never returned", textfmt.Count(r.Leaked, "run"))
	}
	return b.String()
}

// coverage returns a line for each tier.
func (r *Report) coverage() (text string) {
	for _, t := range r.Tiers {
		if t.Planned > 0 || t.Unplanned > 0 {
			text += "\n  " + t.line(r.Killed)
		}
	}
	if r.Equivalent > 0 {
		text += fmt.Sprintf("\n  %-15s %s skipped", "equivalent:", textfmt.Count(r.Equivalent, "schedule"))
	}
	if text == "" {
		return ""
	}
	return "\ncoverage:" + text
}

// inapplicableText has one line for all kinds that lack the same thing.
func inapplicableText(all []schedule.Kind) (text string) {
	var needs []string
	names := map[string][]string{}
	for _, k := range all {
		need := ""
		if spec := k.Spec(); spec != nil && spec.Replicated {
			need = " (it needs a topic with 2 replicas)"
		} else if spec != nil && spec.MinBrokers > 0 {
			need = fmt.Sprintf(" (it needs %d brokers)", spec.MinBrokers)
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
