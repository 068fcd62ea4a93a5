package verdict

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// This file has the user's matchers for dead letters, and the letters that nothing matches.

// expectLetter adds a matcher for the dead letter of an input.
func (c *Checker) expectLetter(in *input, pattern *match.Pattern) {
	first, err := c.letterCatalog.Add(c.contract.Matching, pattern)
	if err != nil {
		c.add(Finding{Kind: Misuse, Rule: InvalidLetterMatcher, Input: &in.Input, Err: err})
		return
	}
	if others := c.byLetter[first]; len(others) > 0 && !mayShareLetter(in, c.inputs[others[0]]) {
		c.add(Finding{Kind: Misuse, Rule: SameLetterMatchers, Input: &in.Input, Other: &c.inputs[others[0]].Input, Wanted: pattern})
		return
	}
	c.byLetter[first] = append(c.byLetter[first], int(in.index))
}

// mayShareLetter reports whether two inputs have the same value. The letters of any others must differ,
// because the repeated letter of one would hide the loss of the other.
func mayShareLetter(a, b *input) bool {
	return a == b || promise.ValueText(a.Record.Value) == promise.ValueText(b.Record.Value)
}

// describedBy returns the indexes of the equal inputs that have a matcher for a letter, as the only
// element of its result. It returns nil if there are none.
func (c *Checker) describedBy(r *match.Record) [][]int {
	var equal []int
	for _, pattern := range c.letterCatalog.Lookup(r) {
		more := c.byLetter[pattern]
		if len(equal) > 0 && !mayShareLetter(c.inputs[equal[0]], c.inputs[more[0]]) {
			c.add(Finding{Kind: Misuse, Rule: SameLetterMatchers, Input: &c.inputs[more[0]].Input, Other: &c.inputs[equal[0]].Input, Record: r})
			return nil
		}
		equal = append(equal, more...)
	}
	if len(equal) == 0 {
		return nil
	}
	slices.Sort(equal)
	return [][]int{equal}
}

// UnknownLetters describes the dead letters that match no input and no output.
type UnknownLetters struct {
	Count  int
	Latest *match.Record
}

// unknownSince returns the unknown letters if the latest of them may be the one that an input lacks.
func (c *Checker) unknownSince(in *input) UnknownLetters {
	mayBeParked := in.index < c.mayPark || c.mustPark(in)
	if mayBeParked && in.index < c.sentBeforeUnknown && c.missing(in) > 0 {
		return c.unknown
	}
	return UnknownLetters{}
}

// AllowUnknownLetters makes CheckLetters accept every run.
func (c *Checker) AllowUnknownLetters() { c.allowsUnknown = true }

// CheckLetters returns a finding if there are dead letters, and none has matched in this run or in the
// one that Contract.Invalid comes from. Call it only at the end of a run, because a service may write
// other records before the letter itself.
func (c *Checker) CheckLetters() (f Finding, ok bool) {
	hasMatched := c.unknown.Count < c.letters || len(c.contract.Invalid) > 0
	if c.letters == 0 || hasMatched || c.allowsUnknown {
		return f, false
	}
	f = Finding{Kind: Misuse, Rule: NoLetterMatches, Unfinished: Unfinished{UnknownLetters: c.unknown}}
	f.Wanted, f.Differences = c.letterCatalog.Closest(c.unknown.Latest)
	if f.Wanted != nil {
		f.Input = &c.inputs[c.byLetter[f.Wanted][0]].Input
	}
	return f, true
}
