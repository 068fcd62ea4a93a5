// Package report formats the failures of a service, and merges those of all subtests. It has no test,
// cluster or clock.
package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A Problem is a failure of one subtest. Each text has one line, except Whole.
type Problem struct {
	Kind verdict.Kind
	// Signature distinguishes problems of one kind.
	Signature string
	// LacksResults means that the service has stopped working, with or without a commit.
	LacksResults bool
	Symptom      symptom.Symptom

	Headline string
	Cause    string // may be empty
	Event    string // the latest disturbance before it
	Input    string // the name of the input that has failed; may be empty
	Facts    []string
	Timeline []string
	Log      []string
	Replay   []string // with their labels
	Whole    string   // the whole message and timeline
}

// Error returns only the kind. A search groups failures by their text, and must group them as a
// Report does.
func (p *Problem) Error() string { return p.Kind.String() }

// SetMessage takes the headline and the first facts from a failure that the cluster or the user has
// reported.
func (p *Problem) SetMessage(text string) {
	const atStart, atEnd = 5, 4 // a stack has its cause at the start, and a child's output at the end
	lines := strings.Split(text, "\n")
	p.Headline, lines = lines[0], lines[1:]
	for i, line := range lines {
		lines[i] = strings.TrimSpace(line)
	}
	lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" })
	// The stack of a recovered panic begins with the code that has recovered it.
	if i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "panic(") }); i >= 0 {
		lines = lines[min(i+2, len(lines)):]
	}
	if omitted := len(lines) - atStart - atEnd; omitted > 1 {
		lines = slices.Replace(lines, atStart, len(lines)-atEnd, "… "+textfmt.Count(omitted, "line"))
	}
	p.Facts = append(lines, p.Facts...)
	p.Whole = text + "\n" + p.Whole
}

// LeadWithExit makes the exit of an instance the headline, because it has ended the wait.
func (p *Problem) LeadWithExit(instance string) {
	p.Facts = slices.Insert(p.Facts, 0, p.Headline)
	p.Kind, p.Cause = verdict.Exited, ""
	p.Headline = fmt.Sprintf("instance %q has finished by itself, without an error, so it is not restarted", instance)
}

// The lines of a problem.
const (
	maxFacts      = 11
	maxBriefFacts = 4
	// LogLines is the number of lines of Problem.Log that are shown.
	LogLines = 4
	// TimelineRows is the number of rows in Problem.Timeline.
	TimelineRows = 8
)

// text returns the problem with its most important facts. If isFull is set, it adds the other facts,
// the timeline and the log.
func (p *Problem) text(isFull bool) string {
	lines := slices.Concat(labeled("cause", p.Cause), labeled("event", p.Event))
	if !isFull {
		return heading(p.Headline, lines, first(p.Facts, maxBriefFacts), p.Replay)
	}
	var whole []string
	if len(p.Timeline) > 0 {
		whole = []string{"go test -artifacts saves the whole timeline"}
	}
	return heading(p.Headline, lines, first(p.Facts, maxFacts), section("timeline", p.Timeline), section("log", first(p.Log, LogLines)), p.Replay, whole)
}

func heading(headline string, parts ...[]string) string {
	const maxLine = 600 // bytes
	lines := slices.Concat(parts...)
	for i, line := range lines {
		lines[i] = textfmt.Truncate(line, maxLine)
	}
	return textfmt.Truncate(headline, maxLine) + textfmt.Lines(lines) + "\n"
}

func labeled(label, text string) []string {
	if text == "" {
		return nil
	}
	return []string{label + ": " + text}
}

func section(label string, lines []string) (section []string) {
	if len(lines) > 0 {
		section = []string{label + ":"}
	}
	for _, line := range lines {
		section = append(section, "  "+line)
	}
	return section
}

// first returns up to n lines. It leaves no heading without its lines.
func first(lines []string, n int) []string {
	if len(lines) > n && strings.HasSuffix(lines[n-1], ":") {
		n--
	}
	return lines[:min(len(lines), n)]
}
