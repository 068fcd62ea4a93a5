package servicetest

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file turns what a testbed finds into problems.

// findings are what a run has shown so far.
type findings struct {
	notes         []report.Note
	noted         []*report.Problem // those after which the run has gone on
	risk          *report.Problem   // the first finding that only Strict would fail
	ignored       *report.Problem   // the first unknown output since the event, if the rules allow it
	circumstances *report.Problem   // of a failure that the cluster or the user has reported
	hasFailed     bool              // with a problem of its own
	wasSkipped    bool
}

// event says what the workload is about to do. A problem names the latest event before it.
func (b *testbed) event(format string, args ...any) {
	b.ignored = nil
	b.notes = append(b.notes, report.Note{At: b.k.Now(), Text: fmt.Sprintf(format, args...)})
}

func (b *testbed) evidence() *report.Evidence {
	e := b.observer.Evidence()
	e.InputAt, e.Owners, e.Notes = b.checker.InputAt, b.checker.Owners(), b.notes
	e.WhyOnce = b.rules.whyOnce
	return &e
}

// check reports the findings of the checker.
func (b *testbed) check(findings []verdict.Finding) {
	for _, f := range findings {
		switch severity := b.rules.severityOf(f.Kind, &b.service); {
		case severity == failing && !b.hasNoted(f.Kind):
			b.report(b.evidence().Describe(f), f.Input)
		case severity == risky && b.risk == nil:
			b.risk = b.evidence().Describe(f)
			b.evidence().Explain(b.risk, f.Input)
			b.t.Logf("servicetest: risk: %s, after this event: %s; that fails with Strict", b.risk.Headline, b.risk.Event)
		case f.Rule == verdict.UnknownOutput && b.ignored == nil:
			b.ignored = b.evidence().Describe(f)
		}
	}
}

func (b *testbed) hasNoted(kind verdict.Kind) bool {
	return slices.ContainsFunc(b.noted, func(p *report.Problem) bool { return p.Kind == kind })
}

// report adds the event and the timeline to a problem, and concludes it. about is the input that has
// failed, and may be nil.
func (b *testbed) report(p *report.Problem, about *verdict.Input) {
	if p.Kind != verdict.Misuse {
		b.explain(p, about)
	}
	b.conclude(p)
}

// conclude stops the run at a problem, unless that could hide a loss.
func (b *testbed) conclude(p *report.Problem) {
	if !p.Kind.AllowsMore() {
		b.fail(p)
	}
	b.noted = append(b.noted, p)
}

func (b *testbed) explain(p *report.Problem, about *verdict.Input) {
	b.evidence().Explain(p, about)
	p.Whole = b.k.Timeline()
}

// fail stops the run. The problem travels with the failure, also through a search.
func (b *testbed) fail(p *report.Problem) {
	b.hasFailed = !b.t.Failed()
	s := p.Symptom
	s.Detail = p
	b.t.Fatal(symptom.Attach(p, s))
}

func (b *testbed) misuse(format string, args ...any) {
	b.fail(&report.Problem{Kind: verdict.Misuse, Signature: format, Headline: fmt.Sprintf(format, args...)})
}

// reportWait reports the problem of a wait that has given up, with what the broker knows about it.
func (b *testbed) reportWait(p *report.Problem, about *verdict.Input, w diagnose.Wait, why *giveUp) {
	const loop = 3 // failures of an instance
	w.Group = b.service.Group
	ends, state := core.Of(b.k).Explain(w, b.service.In)
	isLooping := b.summary().restarts >= loop && len(ends) > 0
	switch {
	case why != nil && why.exited != "":
		p.LeadWithExit(why.exited)
		ends = nil
	case isLooping && p.Cause == "":
		p.Cause, ends = ends[0], ends[1:]
	}
	if b.ignored != nil { // it may be a wrong version of the missing one
		p.Facts = append(p.Facts, b.ignored.Headline+": "+b.ignored.Facts[0])
	}
	if why != nil && why.exited == "" {
		p.Facts = append(p.Facts, fmt.Sprintf("the test waited %s for it; WaitLimit in Service.Options extends that time", why.waited))
	}
	b.explain(p, about)
	p.Facts = slices.Concat(p.Facts, ends, state)
	b.conclude(p)
}

// noteEnd keeps the circumstances of a failure that the testbed has not reported itself, before the
// cleanups change them.
func (b *testbed) noteEnd() {
	b.wasSkipped = b.t.Skipped() && !b.t.Failed()
	if !b.t.Failed() || b.hasFailed || b.input == nil {
		return
	}
	p := &report.Problem{Kind: verdict.Other}
	if results, _ := b.checker.Left(b.checker.Mark()); results > 0 {
		oldest := b.checker.Unfinished(b.checker.Mark())
		p.LacksResults = true
		p.Facts = []string{"at that time, " + b.evidence().Describe(oldest).Headline, "input: " + oldest.Input.Record.String()}
	}
	b.explain(p, nil)
	if blocker := blockerOf(b.g.State()); blocker != "" && b.isSettling {
		_, state := core.Of(b.k).Explain(diagnose.Wait{For: diagnose.Members, Group: b.service.Group}, b.service.In)
		p.Facts = slices.Concat([]string{blocker}, p.Facts, state)
	}
	b.circumstances = p
}
