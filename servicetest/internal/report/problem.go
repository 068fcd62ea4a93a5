// Package report formats the failures of a service, and merges those of all subtests. It uses no
// testing.T, cluster or clock.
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
	NamesSkip    bool // its facts say which entry of Service.Skip accepts it
	Symptom      symptom.Symptom

	Headline string
	Cause    string   // may be empty
	Event    string   // the latest disturbance before it
	Earlier  []string // the rounds of Churn before that
	Input    string   // the name of the input that has failed; may be empty
	Instance string   // the one that it concerns; may be empty
	Message  []string // the further lines of a failure that the cluster or the user has reported
	Facts    []string
	State    []string // of the instances
	Timeline []string
	Log      []string
	Later    []string // see capture.Result
	Replay   []string // with their labels
	Whole    string   // the whole message and timeline

	isExtraEffect bool
	class         causeClass
	rule          verdict.Rule // that a loss breaks
	guilty        *commit      // the commit that has caused it; may be nil
	commitRow     string       // describes that commit
}

// A causeClass is the evidence for the cause of an unfinished input.
type causeClass int

const (
	unknownCause causeClass = iota

	// The causes of a loss.
	dropped
	skipped
	removed
	parked

	// The causes of a missing commit.
	blocked
	movedBack
	otherTopic
	noFetch
)

// setCause does nothing for an empty text.
func (p *Problem) setCause(class causeClass, text string) {
	if text != "" {
		p.class, p.Cause = class, text
	}
}

// repeats reports whether a problem probably has the cause of an earlier one. Two disturbances can
// reach different bugs, which leave the same evidence of a loss.
func (p *Problem) repeats(earlier *Problem) bool {
	switch {
	case p.Kind != earlier.Kind || p.Signature != earlier.Signature:
		return false
	case p.Kind == verdict.Lost:
		return p.class == earlier.class && p.rule == earlier.rule && p.Event == earlier.Event
	}
	return p.class == earlier.class || p.class == unknownCause
}

// SetSteps replaces the timeline with the steps of a search. They surround the fault, so it adds the
// guilty commit.
func (p *Problem) SetSteps(steps []string) {
	p.Timeline = slices.Clone(steps)
	if p.commitRow != "" {
		p.Timeline = append(p.Timeline, p.commitRow)
	}
}

// Error returns only the kind. A search groups failures by their text, and then tells their
// causes apart itself.
func (p *Problem) Error() string { return p.Kind.String() }

// SetMessage sets the headline and the message from a failure that the cluster or the user has
// reported.
func (p *Problem) SetMessage(text string) {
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
	p.Message, p.Whole = lines, text+"\n"+p.Whole
}

// ShortenMessage omits the middle of the message. If a line equals from, it also omits the lines up to
// that one.
func (p *Problem) ShortenMessage(from string) {
	const atStart, atEnd = 5, 4 // a stack has its cause at the start, and a child's output at the end
	p.Message = p.Message[slices.Index(p.Message, from)+1:]
	if omitted := len(p.Message) - atStart - atEnd; omitted > 1 {
		p.Message = slices.Replace(p.Message, atStart, len(p.Message)-atEnd, "… "+textfmt.Count(omitted, "line"))
	}
}

// LeadWithExit makes the exit of an instance the headline, because it has ended the wait.
func (p *Problem) LeadWithExit(instance string) {
	p.Facts = slices.Insert(p.Facts, 0, p.Headline)
	p.Kind, p.Cause, p.class, p.Instance = verdict.Exited, "", unknownCause, instance
	p.Headline = fmt.Sprintf("instance %q has finished by itself, without an error, so it is not restarted", instance)
}

// The lines of a problem.
const (
	maxFacts = 11
	// LogLines is the number of lines of Problem.Log that are shown.
	LogLines = 4
	// TimelineRows is the number of rows in Problem.Timeline.
	TimelineRows = 8
)

func (p *Problem) text(withTimeline bool) string {
	var timeline, whole []string
	if withTimeline && len(p.Timeline) > 0 {
		timeline, whole = section("timeline", p.Timeline), []string{"go test -artifacts saves the whole timeline"}
	}
	return heading(p.Headline, labeled("cause", p.Cause), labeled("event", p.Event), p.Message, first(p.Facts, maxFacts), p.State,
		section("earlier rounds", p.Earlier), timeline, section("log", first(p.Log, LogLines)), p.Replay, whole)
}

// briefText omits the state and the timeline.
func (p *Problem) briefText() string {
	return heading(p.Headline, labeled("cause", p.Cause), labeled("event", p.Event), first(p.Facts, maxFacts),
		section("log", first(p.Log, LogLines)), p.Replay)
}

// laterText does not shorten the lines, because they are the user's.
func (p *Problem) laterText() string {
	if len(p.Later) == 0 {
		return ""
	}
	return strings.TrimPrefix(textfmt.Lines(section("afterwards", p.Later)), "\n") + "\n"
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
