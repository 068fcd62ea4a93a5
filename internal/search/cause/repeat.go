package cause

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file explains effects that took place too often.

// repeatedRecords explains the duplicates in a topic.
func (x comparison) repeatedRecords(topic string) Cause {
	// Only the right offsets can help an application that already commits in its transactions.
	w := x.topicWork(topic)
	_, short := x.oneShort(w)
	transactional := slices.ContainsFunc(x.run.commits, func(c *commit) bool { return c.transactional })
	if !x.comparable(topic) || (transactional && !short) {
		return Cause{}
	}
	got, writes := x.run.topics[topic].ids(), x.run.firstWrites(topic)
	if len(got) < len(x.clean.topics[topic].records) { // a record may have taken the place of another
		return Cause{}
	}
	sourceOf, _ := sources(w.inputs, x.clean.topics[topic])
	var first, again *effect
	repeated, allAtCommits := map[digest]bool{}, true
	for _, e := range x.run.sends(topic) {
		for _, r := range e.records {
			if got[r.id] < 2 || !e.applied || e == writes[r.id] {
				continue
			}
			source, known := sourceOf[r.id]
			if known && e.by != writes[r.id].by && slices.ContainsFunc(x.run.commits, func(c *commit) bool {
				return c.by == writes[r.id].by && c.begin < e.begin && c.covers(source)
			}) {
				return Cause{} // its input was not delivered again, so it comes from somewhere else
			}
			// The broker drops the retry of an idempotent producer, so a later write is the better witness.
			if again == nil || (again.idempotent && again.by == first.by) {
				first, again = writes[r.id], e
			}
			repeated[r.id] = true
			allAtCommits = allAtCommits && known && x.committedAtSource(source, writes[r.id], e)
		}
	}
	transaction := UseTransaction
	if len(w.inputs) == 0 { // it commits no offsets that a transaction could hold
		transaction = ""
	}
	redelivered := func(format string, args ...any) Cause {
		return x.withShortCommits(newCause(Repeat, transaction, format, args...), w, allAtCommits)
	}
	records := textfmt.Count(len(repeated), "record")
	switch {
	case again == nil:
		return Cause{}
	case x.who(again.by) != x.who(first.by):
		return redelivered("%s and %s both wrote the same %s to %s", x.who(first.by), x.who(again.by), records, topic)
	case again.by != first.by:
		return redelivered("%s wrote %s to %s again after its restart", x.who(again.by), records, topic)
	case !again.idempotent && x.lostProduceResponse():
		remedy := UseIdempotence
		if x.faults.HasKind(schedule.OutageAfter) { // an idempotent producer may give up in it too
			remedy = ""
		}
		return newCause(Repeat, remedy, "%s wrote %s to %s again when it retried a Produce whose response was lost",
			x.who(again.by), records, topic)
	case !x.onlyRedelivers(): // the application's own retry would also repeat a record within a transaction
		transaction = ""
	}
	return redelivered("%s wrote %s to %s again", x.who(again.by), records, topic)
}

// onlyRedelivers reports whether each fault makes the group deliver its input again, and fails no effect.
func (x comparison) onlyRedelivers() bool {
	return x.onlyFaults(schedule.Evict, schedule.Zombie, schedule.Rebalance, schedule.TakePartitions)
}

func (x comparison) onlyFaults(kinds ...schedule.Kind) bool {
	return !slices.ContainsFunc(x.faults, func(f schedule.Fault) bool { return !slices.Contains(kinds, f.Kind) })
}

// repeatedUpdate explains the wrong values of an application that keeps its state in a topic. An
// incarnation stored state for input that it did not commit, and the next one restored that state.
func (x comparison) repeatedUpdate(topic string) Cause {
	want := x.clean.topics[topic].ids()
	if !slices.ContainsFunc(x.run.topics[topic].records, func(r record) bool { return want[r.id] == 0 }) {
		return Cause{}
	}
	by, inputs := x.firstInterrupted(), x.inputTopics(func(*effect) bool { return true })
	for _, name := range x.run.names(false) {
		w := x.topicWork(name)
		commits, committed := w.commits(x.run), moment(0)
		for _, c := range commits {
			if c.by == by {
				committed = c.begin
			}
		}
		// An application that commits first has committed the input of the state that follows.
		inputLeft := slices.ContainsFunc(commits, func(c *commit) bool { return c.by > by })
		if !inputLeft || w.commitBeforeAnyEffect(x.clean) != nil {
			continue
		}
		restored := slices.ContainsFunc(x.visits, func(v schedule.Visit) bool {
			return v.API == fakekafka.Fetch && v.Resource == name && v.Recovering
		})
		n := 0
		for _, e := range x.run.sends(name) {
			if e.by == by && e.applied && !e.transactional && e.begin > committed {
				n += len(e.records)
			}
		}
		if restored && n > 0 && !slices.Contains(inputs, name) {
			found := newCause(Repeat, StateInside,
				"%s wrote %s of state to %s but did not commit its input, so the input was applied again to the restored state",
				x.who(by), textfmt.Count(n, "record"), name)
			return x.withShortCommits(found, w, false)
		}
	}
	return Cause{}
}

func (x comparison) lostProduceResponse() bool {
	return slices.ContainsFunc(x.faults, func(f schedule.Fault) bool {
		return f.Step.API == fakekafka.Produce && f.Kind.LosesResponse()
	})
}

// mayHaveSplit reports whether the additional calls of a step may be smaller batches, such as the
// flush of a process that is told to stop. Otherwise a repeat makes a round longer.
func (x comparison) mayHaveSplit(w work) bool {
	batched := w.total < len(w.inputs)
	if x.onlyFaults(schedule.Restart, schedule.RestartBefore) {
		return batched || len(w.inputs) == 0
	}
	longestRound := func(ev *Evidence) (calls int) {
		for _, round := range w.rounds(ev) {
			calls = max(calls, len(filter(round, func(e *effect) bool { return e.applied })))
		}
		return calls
	}
	return batched && longestRound(x.run) <= longestRound(x.clean)
}

// repeatedStep finds an external step that took place more often than without faults. If there are
// several, it must be the step of a fault.
func (x comparison) repeatedStep() Cause {
	names := x.repeatedSteps()
	if len(names) > 1 {
		names = filter(names, func(name string) bool {
			return slices.ContainsFunc(x.faults, func(f schedule.Fault) bool { return f.Step.API == fakekafka.External && f.Step.Resource == name })
		})
	}
	if len(names) != 1 || len(x.lostSteps()) > 0 || x.mayHaveSplit(x.stepWork(names[0])) {
		return Cause{}
	}
	name, why := names[0], ""
	calls := filter(x.run.calls(name), func(e *effect) bool { return e.applied })
	if slices.ContainsFunc(calls, func(e *effect) bool { return x.run.incarnations[e.by].interrupted() }) {
		why = ", because it was repeated after a restart"
	} else if slices.ContainsFunc(calls, func(e *effect) bool { return e.failed }) {
		why = ", because it was retried after its response was lost"
	}
	// The assertion may be about the duplicates in a topic instead.
	for _, topic := range x.clean.names(false) {
		if found := x.repeatedRecords(topic); found.Kind != Unknown {
			return newCause(Repeat, "", "%s succeeded %s instead of %d, and %s",
				stepName(name), times(len(calls)), x.clean.callsDone(name, never), found.Text)
		}
	}
	found := newCause(Repeat, IdempotentStep,
		"%s took effect %s instead of %d%s", stepName(name), times(len(calls)), x.clean.callsDone(name, never), why)
	return x.withShortCommits(found, x.stepWork(name), false)
}
