package servicetest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file turns what a testbed finds into problems.

// findings are what a run has shown so far.
type findings struct {
	noted          []*report.Problem // those after which the run has gone on
	risks          []report.Risk
	ignored        *report.Problem // the first unknown output since the event, if the rules allow it
	hasFailed      bool            // with a problem of its own
	wasSkipped     bool
	wasInterrupted bool // the suite has skipped it, and not the user
}

// event says what the workload is about to do. A problem names the latest event before it.
func (b *testbed) event(format string, args ...any) {
	if fmt.Sprintf(format, args...) != b.observer.LatestNote() {
		b.endEvent()
	}
	b.beginEvent(format, args...)
}

// beginEvent is like event, but does not read the store. The work in progress could end meanwhile.
func (b *testbed) beginEvent(format string, args ...any) {
	b.note(report.Note{Text: fmt.Sprintf(format, args...)})
}

func (b *testbed) note(n report.Note) {
	b.ignored, n.At = nil, b.k.Now()
	b.observer.Note(n)
}

// endEvent looks for the extra effects of the current event. In a search, the event is the fault.
func (b *testbed) endEvent() {
	if len(b.faults) == 0 && b.rules.duplicates != ignored {
		b.observer.EndEvent(b.checker.Limited())
	}
}

func (b *testbed) evidence() *report.Evidence {
	e := b.observer.Evidence()
	e.InputAt, e.Owners, e.WhyOnce = b.checker.InputAt, b.checker.Owners(), b.rules.whyOnce
	e.IsDatabase = (b.profile.calls | b.calls.seen()) == otherCalls
	if len(b.faults) > 0 { // the search names the event
		e.Extras = nil
	}
	return &e
}

// check reports the findings of the checker.
func (b *testbed) check(findings []verdict.Finding) {
	for _, f := range findings {
		switch severity := b.severityOf(f); {
		case f.Rule == verdict.LateCommit:
			if !b.hasRisk(lateCommitRisk) {
				b.logRisk(lateCommitRisk, b.evidence().Describe(f).Headline)
			}
		case f.Rule.MovesOffsetBack():
			b.checkMovedBack(f)
		case severity == failing && !b.hasNoted(f.Kind):
			b.report(b.evidence().Describe(f), f.Input)
		case f.Rule == verdict.UnknownOutput && b.ignored == nil:
			b.ignored = b.evidence().Describe(f)
		}
	}
}

// severityOf also applies the rules under which the input was sent, because a finding can come late.
func (b *testbed) severityOf(f verdict.Finding) severity {
	s := b.rules.severityOf(f.Kind, &b.service)
	if i := slices.IndexFunc(b.past, func(p pastRules) bool { return f.Input != nil && f.Input.Number < p.end }); i >= 0 {
		return min(s, b.past[i].severityOf(f.Kind, &b.service))
	}
	return s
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

// explain adds the event, the timeline, and the state and the log of the instance to a problem.
func (b *testbed) explain(p *report.Problem, about *verdict.Input) {
	b.evidence().Explain(p, about)
	p.Whole, p.Log = b.evidence().Rounds()+b.k.Timeline(), b.t.Digest(p.Instance, report.LogLines)
	if p.State == nil {
		w := diagnose.Wait{For: diagnose.ProcessesOnly, Group: b.service.Group, Process: p.Instance, Unfinished: true}
		cluster := b.diagnose(w)
		_, _, state := cluster.Explain(w)
		p.State = state.Lines()
		if len(p.Message) == 0 { // the message of an assertion already has its causes
			p.Facts = append(cluster.FatalStops(""), p.Facts...)
		}
	}
}

func (b *testbed) diagnose(w diagnose.Wait) diagnose.Cluster {
	return core.Of(b.k).Diagnose(w, b.service.In)
}

// fail stops the run. The problem travels with the failure, also through a search.
func (b *testbed) fail(p *report.Problem) {
	b.hasFailed = !b.t.Failed()
	s := p.Symptom
	s.Detail = p
	b.t.Fatal(symptom.Attach(p, s))
}

// interrupt ends a run that has no verdict.
func (b *testbed) interrupt(why any) {
	b.wasInterrupted = true
	b.t.Skip(why)
}

func (b *testbed) misuse(format string, args ...any) {
	b.fail(&report.Problem{Kind: verdict.Misuse, Signature: format, Headline: fmt.Sprintf(format, args...)})
}

// reportWait reports the problem of a wait that has given up, with what the broker knows about it.
func (b *testbed) reportWait(p *report.Problem, about *verdict.Input, w diagnose.Wait, why *giveUp) {
	w.Group = b.service.Group
	if why != nil && why.exited == "" {
		w.RealTimers = b.began.RealTimers()
	}
	cluster := b.diagnose(w)
	ends, causes, state := cluster.Explain(w)
	p.State = state.Lines()
	switch loop := failureLoop(cluster.Processes, p.Instance, why); {
	case why != nil && why.exited != "":
		p.LeadWithExit(why.exited)
		ends = nil
	case loop != "" && (p.Cause == "" || p.Kind == verdict.Stuck): // the error also explains a missing fetch
		if p.Cause != "" {
			p.Facts = slices.Insert(p.Facts, 0, p.Cause)
		}
		p.Cause = loop
		ends = slices.DeleteFunc(slices.Clone(ends), func(line string) bool { return line == loop })
	}
	if b.ignored != nil { // it may be a wrong version of the missing one
		p.Facts = append(p.Facts, b.ignored.Headline+": "+b.ignored.Facts[0])
	}
	if why != nil && why.exited == "" {
		p.Facts = append(p.Facts, fmt.Sprintf("the test waited %s for it; WaitLimit in Service.Options extends that time", why.waited))
	}
	if why != nil && why.isCut {
		p.Facts = append(p.Facts, "the deadline of go test ended that wait early; if the result can come later, raise -timeout")
	}
	b.explain(p, about)
	p.Facts = slices.Concat(p.Facts, ends, causes)
	b.conclude(p)
}

// failureLoop describes an instance that still keeps failing, or returns "". It considers only the
// instance with a name, unless that is empty. why may be nil.
func failureLoop(all []diagnose.Process, name string, why *giveUp) string {
	const loop = 3 // failures
	recently := 5 * time.Second
	if why != nil {
		recently = why.waited / 2
	}
	for _, p := range all {
		isLooping := p.Failures >= loop && time.Since(p.LastFailureAt) <= recently
		if isLooping && (name == "" || name == p.Name) {
			return p.DescribeFailures()
		}
	}
	return ""
}

// noteEnd adds the circumstances to a failure that the testbed has not reported itself, before the
// cleanups change them.
func (b *testbed) noteEnd() {
	if len(b.noted) > 0 {
		b.t.Cleanup(b.t.MarkFailed) // the user's cleanups follow
	}
	b.wasSkipped = b.t.Skipped() && !b.t.Failed()
	first := b.t.Result().Failure
	if first == nil || b.hasFailed || b.input == nil {
		return
	}
	p := &report.Problem{Kind: verdict.Other}
	if failure, ok := first.Symptom.Detail.(*core.ProcessFailure); ok {
		p.Instance = failure.Name
	}
	if results, _ := b.checker.Left(b.checker.Mark()); results > 0 {
		oldest := b.checker.Unfinished(b.checker.Mark())
		p.LacksResults = true
		p.Facts = []string{"at that time, " + b.evidence().Describe(oldest).Headline, "input: " + cmp.Or(oldest.Unfinished.Blocker, oldest.Input).Record.String()}
	}
	b.explain(p, nil)
	if blocker := blockerOf(b.g.State()); blocker != "" && b.isSettling {
		w := diagnose.Wait{For: diagnose.Members, Group: b.service.Group}
		_, causes, state := b.diagnose(w).Explain(w)
		p.Facts, p.State = slices.Concat([]string{blocker}, p.Facts, causes), state.Lines()
	}
	b.t.Annotate(problemOf(first, p))
}
