package servicetest

import "github.com/fakekafka/fakekafka/internal/text/textfmt"

// This file reports the dead letters that a run cannot check.

// requireKnownLetters ends a run in which no dead letter has matched. That comes before a missing result,
// which may only be parked in an unknown form.
func (b *testbed) requireKnownLetters() {
	f, ok := b.checker.CheckLetters()
	if !ok {
		return
	}
	e := b.evidence()
	p := e.Describe(f)
	if b.unhandled() > 0 {
		p.Facts = append(p.Facts, "at that time, "+e.Describe(b.checker.Unfinished(b.checker.Mark())).Headline)
	}
	b.report(p, nil)
}

// logUncheckedLetters logs a risk if an undisturbed run has parked no input. It is no failure, because a
// correct service may filter the inputs without a result, and park only those whose handling fails.
func (b *testbed) logUncheckedLetters() {
	b.requireKnownLetters()
	if len(b.contract.DeadLetters) == 0 || len(b.checker.Invalid()) > 0 {
		return
	}
	why := "none belongs to an invalid input; add such an input to Service.Input, and its matcher to Service.DeadLetterOf"
	if others := b.observer.OtherTopics(); len(others) > 0 {
		why += "; these other topics have records: " + textfmt.JoinFirst(others, textfmt.MaxItems)
	}
	b.logRisk("cannot check the dead letters, because %s", why)
}
