package servicetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/text/logdigest"
	"github.com/fakekafka/fakekafka/internal/text/shell"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file runs a workload on a cluster, and turns what its testing.TB has recorded into problems.

func (s *suite) options(r rules, more ...fakekafka.Option) []fakekafka.Option {
	limit := s.timeouts.Long // of a stop
	if r.timesStop {
		limit = max(limit, s.stopLimit+defaultStopLimit)
	}
	harness := core.Set(func(o *core.Options) {
		o.Harness = &core.Harness{ChildPanicsFail: r.restarts == noRestart || r.childPanicsFail}
		o.Harness.AcceptsErrors.Store(r.restarts != noRestart)
	})
	return slices.Concat(s.service.Options, []fakekafka.Option{fakekafka.WaitLimit(limit), harness}, more)
}

// An outcome is the result of a subtest or of the probe.
type outcome struct {
	problems []*report.Problem
	risks    []report.Risk
	skipped  bool
	log      []string
	runs     tally
	early    []plan.Round // the rounds that have shown an early commit
}

func (o *outcome) has(kind verdict.Kind) bool {
	return slices.ContainsFunc(o.problems, func(p *report.Problem) bool { return p.Kind == kind })
}

// hasEnded reports whether a further run could show nothing new.
func (o *outcome) hasEnded() bool {
	return o.skipped || slices.ContainsFunc(o.problems, func(p *report.Problem) bool { return !p.Kind.AllowsMore() })
}

// add adds a later run.
func (o *outcome) add(next outcome) {
	o.problems = append(o.problems, next.problems...)
	o.risks = append(o.risks, next.risks...)
	o.skipped, o.log = next.skipped, next.log
	o.runs.add(next.runs)
	o.early = append(o.early, next.early...)
}

// onCluster plays a workload on a new cluster. It keeps all failures from t. With echo, t gets the
// log.
func (s *suite) onCluster(ctx context.Context, t *testing.T, sub subtest, echo bool) outcome {
	config := capture.Config{TB: t, Name: t.Name(), ProcessWide: s.allowProcessWide}
	if echo {
		config.Echo = t.Output()
	}
	b := s.newTestbed(ctx, sub.rules, s.known)
	res := capture.Run(config, func(t *capture.T) {
		k := fakekafka.Start(t, s.options(sub.rules, core.Option(func(o *core.Options) (err error) {
			o.Harness.WrapContext, o.Harness.BeforeStep = b.checks.wrap, b.calls.before
			o.Harness.AwaitRestart = b.backoff.await
			if sub.isChurn {
				o.Broker.Seed = s.seeds.cluster // the IDs of the members decide their partitions
			}
			if storage := &o.Broker.Storage; storage.Path != "" {
				storage.Path, err = inject.CopyDataDir(t.TempDir(), storage.Path)
			}
			return err
		}))...)
		defer func() {
			if t.Failed() || t.Skipped() { // a graceful stop could only delay the report
				core.Of(k).Abort()
			}
		}()
		b.run(t, k, sub.play)
	})
	o := outcome{problems: b.noted, risks: b.risks, skipped: res.Skipped, log: res.Log, runs: tally{done: 1}, early: b.early.sightings}
	failure := res.Failure
	switch {
	case b.wasSkipped && b.wasInterrupted: // the user's cleanups may expect a complete run
		failure, res.Later = nil, nil
	case b.wasSkipped && !res.FailedByUser: // the close of the cluster has caused it
		failure = nil
	}
	if failure != nil {
		p := problemOf(failure, nil)
		p.Whole += "\nthe end of the log:\n" + strings.Join(res.Log, "\n")
		if p.Log == nil {
			p.Log = logdigest.Select(res.Log, report.LogLines)
		}
		o.problems = append(o.problems, p)
	}
	if len(o.problems) > 0 {
		o.problems[len(o.problems)-1].Later = res.Later
	} else if echo && len(res.Later) > 0 {
		fmt.Fprintln(t.Output(), strings.Join(res.Later, "\n"))
	}
	if b.part != "" && failure != nil {
		adviseSkip(b.part, o.problems[len(o.problems)-1])
	}
	if o.has(verdict.OutOfTime) {
		o.runs = tally{left: 1}
	}
	return o
}

func replayLines(commands []shell.Line) (lines []string) {
	for _, line := range commands {
		lines = append(lines, line.Label("replay")+": "+line.Text)
	}
	return lines
}

// problemOf returns the problem that a testbed has attached to a failure. For a failure of the
// cluster or of the user's own code, it completes the circumstances, which may be nil.
func problemOf(m *capture.Message, circumstances *report.Problem) *report.Problem {
	if p, ok := m.Symptom.Detail.(*report.Problem); ok {
		return new(*p)
	}
	p := &report.Problem{Kind: verdict.Other}
	if circumstances != nil {
		p = circumstances
	}
	p.Signature = m.Signature()
	p.LacksResults = p.LacksResults && !m.Symptom.Opaque // the user's assertion may be about anything
	text := m.Text
	if m.Site != "" {
		text = m.Site + ": " + text
	}
	p.SetMessage(text)
	p.Symptom.Opaque = m.Symptom.Opaque
	if failure, ok := m.Symptom.Detail.(*core.ProcessFailure); ok {
		p.Headline = fmt.Sprintf("fakekafka: process %q: %s", failure.Name, failure.Summary)
		p.ShortenMessage(failure.Panic)
		if !strings.Contains(failure.Summary, failure.Panic) { // the summary has shortened it
			p.Message = slices.Insert(p.Message, 0, failure.Panic)
		}
		if failure.Panic != "" { // all panics of a child have the same exit status
			p.Signature = (&capture.Message{Text: failure.Panic}).Signature()
		}
	} else if !m.Symptom.Opaque { // the user's own message stays whole
		p.ShortenMessage("")
	}
	return p
}
