package cause

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file explains effects that never took place although their input was committed.

// loss explains the missing records of a topic. Without a topic, it considers all effects.
func (x comparison) loss(topic string) Cause {
	if x.parked() {
		return Cause{}
	}
	if topic != "" {
		return x.lostRecords(topic)
	}
	steps := x.lostSteps()
	if len(steps) == 0 {
		for _, topic := range x.clean.names(false) {
			if found := x.lostRecords(topic); found.Kind != Unknown {
				return found
			}
		}
	}
	if found := x.ignoredStep(); found.Kind != Unknown {
		return found
	}
	for _, name := range steps {
		w := x.stepWork(name)
		if c := x.lastBeforeInterruption(w); c != nil && !x.mayHaveStored(c) {
			return x.earlyForStep(name, w, c)
		}
	}
	return Cause{}
}

// parked reports whether the run added records to a topic that gets only a part of the input, or
// none, without faults. A record in a dead-letter topic is missing from the output on purpose.
func (x comparison) parked() bool {
	return slices.ContainsFunc(x.run.names(false), func(name string) bool {
		usual := len(x.clean.topics[name].ids())
		return len(x.run.topics[name].ids()) > usual && (usual == 0 || usual < len(x.inputs(name, false)))
	})
}

// lostSteps returns the external steps that took place less often than without faults.
func (x comparison) lostSteps() []string {
	return filter(x.clean.names(true), func(name string) bool { return x.run.callsDone(name, never) < x.clean.callsDone(name, never) })
}

// repeatedSteps returns those that took place more often.
func (x comparison) repeatedSteps() []string {
	return filter(x.clean.names(true), func(name string) bool { return x.run.callsDone(name, never) > x.clean.callsDone(name, never) })
}

// ignoredStep finds a commit that followed a failed step which was never made up for.
func (x comparison) ignoredStep() Cause {
	if len(x.repeatedSteps()) > 0 { // it began the record again, and then skipped a part
		return Cause{}
	}
	for _, name := range x.lostSteps() {
		failures := filter(x.run.calls(name), func(e *effect) bool { return e.failed && !e.applied && !x.run.incarnations[e.by].crashed })
		w := x.stepWork(name)
		if c := x.firstAfterFailure(w, failures); c != nil {
			c, offsets := x.blame(w, c, func(c *commit) bool { return slices.ContainsFunc(failures, c.follows) })
			return newCause(IgnoredError, HandleFailedStep,
				"%s committed %s although %s had failed, so it succeeded %s instead of %d%s", x.who(c.by), offsets, stepName(name),
				times(x.run.callsDone(name, never)), x.clean.callsDone(name, never), x.otherFailedWrites(c, ""))
		}
	}
	return Cause{}
}

// otherFailedWrites returns a remark for each other topic to which the committer had failed to write
// before c, for example when it tried to park a record. It omits a write whose retry had succeeded.
func (x comparison) otherFailedWrites(c *commit, except string) (text string) {
	for _, topic := range x.run.names(false) {
		writes := x.run.firstWrites(topic)
		unwritten := func(r record) bool { return writes[r.id] == nil || !writes[r.id].doneBy(c.begin) }
		failed := filter(x.run.sends(topic), func(e *effect) bool { return c.follows(e) && slices.ContainsFunc(e.records, unwritten) })
		if len(failed) > 0 && topic != except {
			text += fmt.Sprintf(" (its Produce to %s %s too)", topic, failed[len(failed)-1].failure())
		}
	}
	return text
}

// firstAfterFailure returns the first commit that is ahead of the work after one of the failures.
func (x comparison) firstAfterFailure(w work, failures []*effect) *commit {
	for _, c := range x.run.commits {
		if slices.ContainsFunc(failures, c.follows) && x.behind(w, c, c.begin) > 0 {
			return c
		}
	}
	return nil
}

// follows reports whether the committer had seen an effect fail.
func (c *commit) follows(e *effect) bool { return e.by == c.by && e.failed && e.end < c.begin }

// firstInterrupted returns the first incarnation that did some work before a crash or restart, or
// -1. A later one may skip records because of the state that this one has left.
func (x comparison) firstInterrupted() int {
	for i, in := range x.run.incarnations {
		if in.interrupted() && (slices.ContainsFunc(x.run.commits, func(c *commit) bool { return c.by == i }) ||
			slices.ContainsFunc(x.run.effects, func(e *effect) bool { return e.by == i })) {
			return i
		}
	}
	return -1
}

// lastBeforeInterruption returns the last commit of that incarnation, if it was still ahead of the
// work when the incarnation ended.
func (x comparison) lastBeforeInterruption(w work) *commit {
	by := x.firstInterrupted()
	commits := filter(w.commits(x.run), func(c *commit) bool { return c.by == by && !c.transactional })
	if n := len(commits); n > 0 && x.behind(w, commits[n-1], x.run.incarnations[by].replaced) > 0 {
		return commits[n-1]
	}
	return nil
}

// overtaken returns the effects that the committer was waiting for.
func (x comparison) overtaken(c *commit) []*effect {
	return filter(x.run.effects, func(e *effect) bool { return e.by == c.by && e.begin < c.begin && e.end > c.begin })
}

// mayHaveStored reports whether the application may have put its work into an outbox before c. Its
// commit is then not early. An outbox needs several kinds of step.
func (x comparison) mayHaveStored(c *commit) bool {
	names := x.clean.names(true)
	if len(names) < 2 || slices.ContainsFunc(x.overtaken(c), func(e *effect) bool { return e.external && !e.applied }) {
		return false
	}
	return slices.ContainsFunc(names, func(name string) bool {
		w := x.stepWork(name)
		return w.done(c.begin) > 0 && x.behind(w, c, c.begin) == 0
	})
}

// lostOutput is a topic that lacks records.
type lostOutput struct {
	comparison
	work
	topic    string
	lost     map[digest]bool
	attempts []*effect           // the batches with a lost record
	writes   map[digest]*effect  // see Evidence.firstWrites
	sources  map[digest]position // nil if they are unknown
	exact    bool                // see sources

	firstLost map[partition]int64 // the lowest source of a lost record
}

func (x comparison) lostRecords(topic string) Cause {
	want, got := x.clean.topics[topic].records, x.run.topics[topic].ids()
	l := lostOutput{comparison: x, work: x.topicWork(topic), topic: topic, lost: map[digest]bool{}, writes: x.run.firstWrites(topic)}
	for _, r := range want {
		if got[r.id] == 0 {
			l.lost[r.id] = true
		}
	}
	if len(l.lost) == 0 || !x.comparable(topic) {
		return Cause{}
	}
	l.attempts = filter(x.run.sends(topic), func(e *effect) bool {
		return slices.ContainsFunc(e.records, func(r record) bool { return l.lost[r.id] })
	})
	l.sources, l.exact = sources(l.work.inputs, x.clean.topics[topic])
	if l.sources != nil && !l.exact && l.guessDecides() {
		l.sources = nil
	}
	l.firstLost = map[partition]int64{}
	for id, source := range l.sources {
		if first, ok := l.firstLost[source.partition]; l.lost[id] && (!ok || source.offset < first) {
			l.firstLost[source.partition] = source.offset
		}
	}

	return l.withAcks(l.explain())
}

func (l lostOutput) explain() Cause {
	x, topic, c := l.comparison, l.topic, l.culprit()
	switch {
	case c == nil:
		return l.withoutCommits()
	case slices.ContainsFunc(l.attempts, func(e *effect) bool { return e.applied && !e.transactional }):
		return Cause{} // the cluster has lost the record
	case slices.ContainsFunc(l.attempts, func(e *effect) bool { return e.by < c.by }):
		return Cause{} // the record was delivered again, and skipped
	}
	if failure := l.givenUp(c); failure != nil {
		remedy := HandleFailedSend
		if x.abortedBetween(failure, c) {
			remedy = Rewind
		}
		offsets := ""
		if l.sources == nil {
			_, offsets = x.blame(l.work, c, func(c *commit) bool { return c.follows(failure) })
		} else {
			offsets = l.harmfulOffsets(c)
		}
		return newCause(IgnoredError, remedy, "%s committed %s although its Produce to %s %s, so %s never written%s",
			x.who(c.by), offsets, topic, failure.failure(), were(len(l.lost)), x.otherFailedWrites(c, topic))
	}
	if found := x.ignoredStep(); found.Kind != Unknown && len(l.attempts) == 0 {
		return found
	}
	tried := slices.ContainsFunc(l.attempts, func(e *effect) bool { return e.by == c.by })
	if c.transactional || !tried && c.by != x.firstInterrupted() || x.mayHaveStored(c) {
		return Cause{}
	}
	return l.early(c)
}

func (l lostOutput) writtenBy(id digest, m moment) bool {
	return !l.lost[id] && l.writes[id] != nil && l.writes[id].doneBy(m)
}

// culprit returns the commit that passed over a lost record, or nil. Without sources, that may have
// been an earlier commit; see blame.
func (l lostOutput) culprit() *commit {
	if l.sources == nil {
		if c := l.firstAfterFailure(l.work, l.attempts); c != nil {
			return c
		}
		return l.lastBeforeInterruption(l.work)
	}
	for _, c := range l.commits(l.run) {
		if len(l.harmful(c)) > 0 {
			return c
		}
	}
	return nil
}

// harmful returns the offsets of a commit that pass over the source of a lost record.
func (l lostOutput) harmful(c *commit) []position {
	return filter(c.offsets, func(o position) bool {
		first, ok := l.firstLost[o.partition]
		return ok && first < o.offset
	})
}

// outputsBelow returns the output records whose sources an offset passes over, in their order.
func (l lostOutput) outputsBelow(o position) (ids []digest) {
	for id, source := range l.sources {
		if source.partition == o.partition && source.offset < o.offset {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b digest) int { return comparePositions(l.sources[a], l.sources[b]) })
	return ids
}

func (l lostOutput) harmfulOffsets(c *commit) string {
	return offsetsOf(&commit{offsets: l.harmful(c)})
}

// givenUp returns a failed Produce of a lost record that the client had given up before c, or nil.
// A client that crashed after a retriable error may only have been waiting for its retry.
func (l lostOutput) givenUp(c *commit) *effect {
	last := map[digest]*effect{}
	for _, e := range l.attempts {
		for _, r := range e.records {
			last[r.id] = e
		}
	}
	for _, e := range l.attempts {
		permanent := e.code != 0 && !e.code.Retriable()
		final := slices.ContainsFunc(e.records, func(r record) bool { return l.lost[r.id] && last[r.id] == e })
		if final && c.follows(e) && (permanent || !l.run.incarnations[c.by].crashed) {
			return e
		}
	}
	return nil
}

// abortedBetween reports whether the committer aborted the transaction of a failed Produce, and went on
// with another one.
func (x comparison) abortedBetween(failure *effect, c *commit) bool {
	return failure.transactional && c.transactional && slices.ContainsFunc(x.run.aborts, func(a abort) bool {
		return a.by == c.by && failure.end < a.at && a.at < c.begin
	})
}

// unwritten returns the output records that offsets of c pass over and that were not written then.
func (l lostOutput) unwritten(c *commit, offsets ...position) (ids []digest) {
	for _, o := range offsets {
		ids = append(ids, filter(l.outputsBelow(o), func(id digest) bool { return !l.writtenBy(id, c.begin) })...)
	}
	return ids
}

// offsetsOf returns "offset 6 of in-0 and offset 2 of in-1".
func offsetsOf(c *commit) string {
	text := fmt.Sprintf("offset %d of %s", c.offsets[0].offset, c.offsets[0].partition)
	switch n := len(c.offsets); n {
	case 1:
		return text
	case 2:
		return fmt.Sprintf("%s and offset %d of %s", text, c.offsets[1].offset, c.offsets[1].partition)
	default:
		return fmt.Sprintf("%s and those of %d more partitions", text, n-1)
	}
}

func were(records int) string {
	if records == 1 {
		return "1 record was"
	}
	return fmt.Sprintf("%d records were", records)
}

func times(n int) string { return textfmt.Count(n, "time") }
