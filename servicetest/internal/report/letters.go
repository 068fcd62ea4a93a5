package report

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file describes the dead letters that the checker cannot link to an input.

func (e *Evidence) describeLetters(p *Problem, f verdict.Finding) {
	switch f.Rule {
	case verdict.NoLetterMatches:
		unknown := f.Unfinished.UnknownLetters
		p.Headline = fmt.Sprintf("no dead letter matches an input, although Service.DeadLetter (%s) has %s; describe them in Service.DeadLetterOf",
			strings.Join(e.Contract.DeadLetters, ", "), textfmt.Count(unknown.Count, "record"))
		p.Cause = "no dead letter contains its input or names its topic, partition and offset, so a parked input looks like a lost one"
		p.Facts = []string{"the latest is " + unknown.Latest.String()}
		if f.Wanted != nil {
			p.Cause = "no dead letter fits a matcher of Service.DeadLetterOf"
			p.Facts = append(p.Facts, fmt.Sprintf("the closest matcher is that of %s: %s", e.name(f.Input), f.Wanted))
			p.Facts = append(p.Facts, f.Differences...)
		}
		p.Facts = append(p.Facts, "if these records are not dead letters, omit their topic from Service.DeadLetter")
	case verdict.SameLetterMatchers:
		p.Headline = fmt.Sprintf("the dead letters of inputs %d and %d cannot be told apart; "+
			"make each matcher of Service.DeadLetterOf unique, for example with an ID from its input", f.Other.Number, f.Input.Number)
		if f.Record != nil {
			p.Facts = []string{"both match " + f.Record.String()}
		} else {
			p.Facts = []string{"both are " + f.Wanted.String()}
		}
		p.Facts = append(p.Facts, "if the dead letters have nothing of their inputs, give those inputs the same value")
	case verdict.InvalidLetterMatcher:
		p.Headline = fmt.Sprintf("Service.DeadLetterOf(%d) is invalid: %v", f.Input.Number, f.Err)
	}
}

// whyParked says why an input without a result needs a dead letter.
func (e *Evidence) whyParked(in *verdict.Input) string {
	if len(in.Letters) > 0 && !e.Contract.Invalid[in.Number] {
		return "Service.DeadLetterOf has a matcher for it; return none for an input that the service filters"
	}
	return "the service parks this input when nothing is disturbed"
}

// orUnknownLetter returns the end of the headline of an unfinished input, or "". An unknown letter may be
// the whole explanation, and a search replaces the cause.
func orUnknownLetter(u verdict.Unfinished) string {
	if u.UnknownLetters.Count == 0 {
		return ""
	}
	return "; it may have a dead letter that Service.DeadLetterOf must describe"
}

// possibleLetters lists the dead letters that may belong to an unfinished input.
func possibleLetters(u verdict.Unfinished) (lines []string) {
	if unknown := u.UnknownLetters; unknown.Count > 0 {
		lines = append(lines, fmt.Sprintf("%s could not be matched with an input; the latest is %s", textfmt.Count(unknown.Count, "dead letter"), unknown.Latest))
	}
	if u.SharesLetter {
		lines = append(lines, "a dead letter fits both it and another input without a result; Service.DeadLetterOf can tell them apart")
	}
	return lines
}
