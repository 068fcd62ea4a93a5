package report

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// Describe formats a finding. It sets neither the event nor the timeline.
func (e *Evidence) Describe(f verdict.Finding) *Problem {
	p := &Problem{Kind: f.Kind, LacksResults: f.Kind == verdict.Lost || f.Kind == verdict.Stuck}
	p.Instance = e.instanceOf(f)
	p.isExtraEffect = f.Rule == verdict.DuplicateEffect || f.Rule == verdict.UnwantedEffect || f.Rule == verdict.HandledAborted
	if f.Kind == verdict.Wrong || f.Kind == verdict.Misuse {
		p.Signature = strconv.Itoa(int(f.Rule))
	}
	in, out := e.Contract.In, e.Contract.Out
	say := func(format string, args ...any) { p.Headline = fmt.Sprintf(format, args...) }
	written := func(r *match.Record) string { return fmt.Sprintf("%s: %s", r, e.wrote(r.Partition, r.Offset)) }
	switch f.Rule {
	case verdict.NoOutput, verdict.NoEffect, verdict.NoLetter, verdict.NoCommit:
		e.describeUnfinished(p, f)
	case verdict.UnknownOutput:
		say("topic %s has a record that is the output of no input", out)
		p.Facts = []string{written(f.Record)}
		if f.Wanted != nil {
			p.Facts = append(p.Facts, fmt.Sprintf("the closest expected output is that of %s: %s", e.name(f.Input), f.Wanted))
			p.Facts = append(p.Facts, f.Differences...)
		}
	case verdict.UnwantedEffect:
		say("%s has an effect in %s, but should have none", e.name(f.Input), e.store())
		p.Facts = []string{"input: " + f.Input.Record.String()}
	case verdict.HandledAborted:
		say("%s was handled, although its transaction was aborted", e.name(f.Input))
		p.Cause = e.causeOfAborted()
	case verdict.DuplicateOutput:
		say("%s has a duplicate output, %s", e.name(f.Input), e.whyOnce())
		p.Facts = []string{written(f.Earlier), written(f.Record), e.deliveries(f.Input)}
		p.Symptom = symptom.Symptom{Topic: out, Repeated: true}
	case verdict.DuplicateEffect:
		say("%s has a duplicate effect, %s", e.name(f.Input), e.whyOnce())
		p.Facts = []string{fmt.Sprintf("Service.Stored got %d and wants %d", f.Effects, f.Input.Effects), e.deliveries(f.Input)}
		p.Symptom = symptom.Symptom{Repeated: true}
	case verdict.DuplicateLetter:
		say("%s was parked twice, or both parked and handled, %s", e.name(f.Input), e.whyOnce())
		p.Facts = []string{e.deliveries(f.Input)}
	case verdict.OutOfOrder, verdict.SplitKey:
		where := "after"
		if f.Rule == verdict.SplitKey {
			where = "in another partition than"
		}
		say("the outputs of key %.80q are out of order: that of %s is %s that of %s", f.Input.Record.Key, e.name(f.Input), where, e.name(f.Other))
		p.Facts = []string{written(f.Earlier), written(f.Record)}
		p.Symptom = symptom.Symptom{Topic: out, Reordered: true}
	case verdict.CommitBeyondEnd:
		p.guilty = e.commitPast(verdict.Place{Partition: f.Commit.Partition, Offset: f.Bound})
		say("%s committed offset %d of %s-%d, which ends at %d, so a restart would not continue at the next input",
			instance(p.guilty.instance()), f.Commit.Offset, in, f.Commit.Partition, f.Bound)
	case verdict.CommitMovedBack, verdict.UndoneCommit, verdict.StaleCommits:
		e.describeMovedBack(p, f)
	case verdict.LateCommit:
		p.guilty, p.Headline = e.undoing(f.Commit)
	case verdict.SameMatchers:
		say("the outputs of inputs %d and %d cannot be told apart; make each matcher of Service.Output unique, for example with an ID from its input",
			f.Other.Number, f.Input.Number)
		if f.Record != nil {
			p.Facts = []string{"both match " + f.Record.String()}
		} else {
			p.Facts = []string{"both are " + f.Wanted.String()}
		}
	case verdict.NoLetterMatches, verdict.SameLetterMatchers, verdict.InvalidLetterMatcher:
		e.describeLetters(p, f)
	case verdict.InvalidMatcher:
		say("Service.Output(%d) is invalid: %v", f.Input.Number, f.Err)
	}
	if f.Kind == verdict.Duplicate {
		p.guilty, p.Cause = e.undoing(f.Input.Place())
	}
	return p
}

// instanceOf returns the instance that a finding concerns, or "".
func (e *Evidence) instanceOf(f verdict.Finding) string {
	switch {
	case f.Record != nil:
		return e.writer(f.Record.Partition, f.Record.Offset)
	case f.Input == nil:
	case f.Kind == verdict.Lost:
		return e.Committer(f.Input)
	case f.Kind == verdict.Stuck || f.Kind == verdict.Uncommitted:
		return e.Owners[f.Input.Record.Partition]
	}
	return ""
}

func (e *Evidence) store() string {
	if e.IsDatabase {
		return "the database"
	}
	return "the store"
}

// SkipAbortedInput is the advice for a client that cannot pass that subtest.
const SkipAbortedInput = "if no producer of the input uses transactions, add AbortedInput to Service.Skip"

func (e *Evidence) causeOfAborted() string {
	const cause = "the consumer reads aborted records"
	switch {
	case e.AsksForCommitted:
		return cause + " although it asks for read_committed, so its client does not discard them; " + SkipAbortedInput
	case e.IsKafkaGo:
		return cause + ", and kafka-go cannot discard them; " + SkipAbortedInput
	}
	return cause + "; it needs the isolation level read_committed"
}

func (e *Evidence) whyOnce() string {
	if e.Contract.ExactlyOnce {
		return "although ExactlyOnce is set"
	}
	return cmp.Or(e.WhyOnce, "although nothing was disturbed")
}

// deliveries distinguishes a redelivery from an input that the service has received once and
// handled twice.
func (e *Evidence) deliveries(in *verdict.Input) string {
	var all []string
	for _, f := range e.Fetches {
		if f.has(in.Place()) {
			all = append(all, fmt.Sprintf("by %s at %s", instance(f.By), e.timeOf(f.At)))
		}
	}
	if len(all) == 0 {
		return "no instance has fetched the input"
	}
	return fmt.Sprintf("the input was fetched %s: %s", textfmt.Times(len(all)), textfmt.JoinFirst(all, 3))
}

func (e *Evidence) describeUnfinished(p *Problem, f verdict.Finding) {
	what, u := "is not committed", f.Unfinished
	p.Facts = []string{"input: " + f.Input.Record.String()}
	p.Symptom.Missing = f.Rule != verdict.NoCommit
	switch {
	case f.Rule == verdict.NoEffect:
		what = "has no effect in " + e.store()
		p.Facts = append(p.Facts, fmt.Sprintf("Service.Stored got %d and wants %d", f.Effects, f.Input.Effects))
	case f.Rule == verdict.NoOutput:
		what, p.Symptom.Topic = "has no output", e.Contract.Out
		p.Facts = append(p.Facts, fmt.Sprintf("wanted in %s: %s", e.Contract.Out, f.Wanted))
	case f.Rule == verdict.NoLetter:
		what, p.Symptom.Topic = "has no dead letter", e.Contract.DeadLetters[0]
		p.Facts = append(p.Facts, e.whyParked(f.Input))
	case !f.Input.HasResult():
		p.Facts = append(p.Facts, "it is filtered or invalid, so it needs only a commit")
	}
	if f.Other != nil && u.Blocker == nil {
		state := "is filtered or invalid"
		if f.Other.HasResult() {
			state = "already has its result"
		}
		p.Facts = append(p.Facts, fmt.Sprintf("the earlier %s is not committed either, and %s: %s", e.name(f.Other), state, f.Other.Record))
	}
	previous := e.InputAt(verdict.Place{Partition: f.Input.Record.Partition, Offset: f.Input.Record.Offset - 1})
	if u.IsCommitted && previous != nil && !previous.HasResult() {
		p.Facts = append(p.Facts, fmt.Sprintf("it directly follows input %d, which is filtered or invalid", previous.Number))
	}
	if p.Symptom.Missing {
		p.Facts = append(p.Facts, e.elsewhere(u)...)
	}
	if p.Symptom.Missing && u.IsCommitted {
		p.Facts = append(p.Facts, e.retries(f.Input)...)
	}
	p.Facts = append(p.Facts, listUnfinished(u))
	if u.IsCommitted {
		p.Headline = fmt.Sprintf("%s %s; %s committed past it", e.name(f.Input), what, instance(e.Committer(f.Input)))
		e.explainLoss(p, f)
	} else {
		p.Headline = fmt.Sprintf("%s %s; %s", e.name(f.Input), what, e.whereabouts(f.Input.Place()))
		e.explainUncommitted(p, f)
	}
	p.Headline += orUnknownLetter(u)
}

func listUnfinished(u verdict.Unfinished) string {
	const maxNumbers = 8
	text := fmt.Sprintf("unfinished inputs: %d of %d", len(u.WithoutResult)+len(u.WithoutCommit), u.Sent)
	add := func(label string, inputs []int) {
		var numbers []string
		for _, n := range inputs {
			numbers = append(numbers, strconv.Itoa(n))
		}
		if len(numbers) > 0 {
			text += fmt.Sprintf("; %d %s (%s)", len(numbers), label, textfmt.JoinFirst(numbers, maxNumbers))
		}
	}
	add("without a result", u.WithoutResult)
	add("with only the commit missing", u.WithoutCommit)
	return text
}

const parkedWithoutReason = "it was parked, although nothing disturbed its handling"

// elsewhere lists the places that may have a missing result.
func (e *Evidence) elsewhere(u verdict.Unfinished) (lines []string) {
	if u.IsParked && !u.IsCommitted { // otherwise it is the cause
		lines = append(lines, parkedWithoutReason)
	}
	lines = append(lines, possibleLetters(u)...)
	if len(e.OtherTopics) > 0 {
		lines = append(lines, "these topics have records, and are not in Service.Out or Service.DeadLetter: "+textfmt.JoinFirst(e.OtherTopics, textfmt.MaxItems))
	}
	return lines
}

// explainLoss says how the committer of a lost input had come past it.
func (e *Evidence) explainLoss(p *Problem, f verdict.Finding) {
	at := f.Input.Place()
	c := e.commitPast(at)
	p.guilty, p.rule = c, f.Rule
	switch {
	case f.Unfinished.WasRemoved:
		p.guilty = nil
		p.setCause(removed, "its effect was in "+e.store()+", and was later removed")
	case f.Unfinished.IsParked:
		p.setCause(parked, parkedWithoutReason)
	case c != nil:
		committed := fmt.Sprintf("committed offset %d at %s", c.Offset, e.timeOf(c.at))
		fetch := e.lastFetch(func(f Fetch) bool { return f.has(at) && f.By == c.by && !f.At.After(c.at) })
		if fetch == nil {
			p.setCause(skipped, fmt.Sprintf("%s %s, although it had never fetched the input", instance(c.by), committed))
			return
		}
		p.setCause(dropped, fmt.Sprintf("%s fetched offsets %d to %d at %s, and %s without the result of offset %d",
			instance(c.by), fetch.First, fetch.Last, e.timeOf(fetch.At), committed, at.Offset))
	}
}
