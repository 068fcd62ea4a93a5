package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// String returns the verdict, each failure, and what was not covered.
func (r *Report) String() string {
	var b strings.Builder
	b.WriteString(r.verdict())
	findings, limits := slices.Concat(r.Failures, r.Flaky), r.limits()
	for _, f := range findings {
		b.WriteString("\n\n" + f.String())
	}
	if len(findings) > 0 && limits != "" {
		b.WriteString("\n")
	}
	return b.String() + limits
}

// groupTimeline matches the end of a failed group assertion. A report has its own timeline.
var groupTimeline = regexp.MustCompile(`\ngroup .* · (?s:.*)`)

// String returns the faults in a sentence, the cause, the failed assertion, the timeline, the log and
// how to replay it.
func (f Finding) String() string {
	const messageLines = 20
	var b strings.Builder
	message := firstLines(Located(f.Site, groupTimeline.ReplaceAllString(f.Message, "")), messageLines)
	fmt.Fprintf(&b, "%s: %s\n", f.label(), f.sentence())
	if diagnosis := f.Diagnosis(); diagnosis != "" {
		fmt.Fprintf(&b, "  cause: %s\n", diagnosis)
	}
	b.WriteString(textfmt.Indent(message))
	if f.Timeline != "" {
		fmt.Fprintf(&b, "\n  timeline:\n%s", textfmt.Indent(f.Timeline))
	}
	if len(f.Log) > 0 {
		fmt.Fprintf(&b, "\n  log:\n%s", textfmt.Indent(strings.Join(f.Log, "\n")))
	}
	for _, n := range f.notes() {
		fmt.Fprintf(&b, "\n  %-7s %s", n.Label+":", n.Text)
	}
	return b.String()
}

// Located puts the file and line, if they are known, before a message.
func Located(site, text string) string {
	if site == "" {
		return text
	}
	return site + ": " + text
}

func firstLines(text string, n int) string {
	lines := strings.Split(text, "\n")
	if len(lines) <= n {
		return text
	}
	return strings.Join(lines[:n], "\n") + "\n… " + textfmt.Count(len(lines)-n, "more line")
}
