package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A Report has the distinct problems and risks of one call of Run. Its zero value is empty.
type Report struct {
	entries []*entry
	risks   []*riskEntry
}

type entry struct {
	*Problem          // as it was first met
	subtests []string // that have met it
}

// Add adds a problem that a subtest has met, and returns the text to print for it. Only the first
// problem and those with a guilty commit get a timeline. A known problem gets one line, any error that
// differs, and what only a search can add.
func (r *Report) Add(subtest string, p *Problem) string { return r.add(subtest, p) + p.laterText() }

func (r *Report) add(subtest string, p *Problem) string {
	i := slices.IndexFunc(r.entries, func(e *entry) bool { return p.repeats(e.Problem) })
	if i < 0 {
		text := r.textOfNew(p)
		r.entries = append(r.entries, &entry{p, []string{subtest}})
		return text
	}
	known := r.entries[i]
	if !slices.Contains(known.subtests, subtest) {
		known.subtests = append(known.subtests, subtest)
	}
	headline := "probably the same problem as in " + known.subtests[0]
	if p.Input != "" {
		headline += ", with " + p.Input
	}
	if p.Event != "" {
		headline += ", after this event: " + p.Event
	}
	var message []string
	if p.Symptom.Opaque && !slices.Equal(p.Message, known.Message) {
		message = p.Message
	}
	hasNewText := p.Kind == verdict.Other && (p.Headline != known.Headline || message != nil)
	if len(p.Replay) == 0 && !hasNewText {
		return heading(headline)
	}
	return heading(headline, []string{p.Headline}, message, labeled("cause", p.Cause), p.Replay)
}

func (r *Report) textOfNew(p *Problem) string {
	const maxFullLosses = 2 // one bug can lose input in every subtest
	losses, hasTimeline := 0, false
	for _, e := range r.entries {
		hasTimeline = hasTimeline || len(e.Timeline) > 0
		if e.Kind == verdict.Lost {
			losses++
		}
	}
	if p.Kind == verdict.Lost && losses >= maxFullLosses {
		return p.briefText()
	}
	return p.text(!hasTimeline || p.Kind == verdict.Lost || p.guilty != nil)
}

// Summary returns a line for each problem, the worst first. It returns "" if there is nothing to
// sum up.
func (r *Report) Summary() string {
	if len(r.entries) == 0 || (len(r.entries) == 1 && len(r.entries[0].subtests) == 1) {
		return ""
	}
	if len(r.entries) == 1 {
		return "1 problem, in " + strings.Join(r.entries[0].subtests, ", ") + "\n"
	}
	entries := slices.Clone(r.entries)
	slices.SortStableFunc(entries, func(a, b *entry) int { return cmp.Compare(a.Kind, b.Kind) })
	var lines []string
	for _, e := range entries {
		lines = append(lines, strings.Join(e.subtests, ", ")+": "+e.Headline)
	}
	return heading(textfmt.Count(len(entries), "problem")+":", lines)
}
