package cause

import (
	"fmt"
	"slices"
)

// reordering explains a record that was written before an earlier one of its key.
func (x comparison) reordering(topic string) Cause {
	late, early, ok := x.swapped(topic)
	writes := x.run.firstWrites(topic)
	if !ok || !x.comparable(topic) || writes[late.id] == nil || writes[early.id] == nil || writes[late.id] == writes[early.id] {
		return Cause{}
	}
	overtaker := writes[early.id]
	wrote := fmt.Sprintf("%s wrote a later record of key %s to %s", x.who(overtaker.by), early.keyText, topic)

	// What had the same incarnation begun, and not finished?
	open := filter(x.run.effects, func(e *effect) bool {
		return e.by == overtaker.by && e.begin < overtaker.end && !e.doneBy(overtaker.end)
	})
	failed := func(e *effect) bool { return e.failed && e.end < overtaker.end }
	if i := slices.IndexFunc(open, func(e *effect) bool { return e.name == topic && e.holds(late.id) }); i >= 0 {
		if e := open[i]; failed(e) {
			return newCause(Reordering, RetryFirst, "%s after the Produce of an earlier one %s", wrote, e.failure())
		}
		return newCause(Reordering, OneAtATime, "%s while the Produce of an earlier one was in flight", wrote)
	}
	// The step of a fault is the only difference from the run without faults.
	for _, e := range x.run.effects {
		if !e.external || e.by != overtaker.by || e.begin > overtaker.end || !x.hasFaultAt(e.name) {
			continue
		}
		if failed(e) {
			return newCause(Reordering, RetryFirst, "%s before an earlier one, after %s had failed", wrote, stepName(e.name))
		} else if e.end > overtaker.end {
			return newCause(Reordering, OneAtATime, "%s before an earlier one, while %s was still in progress", wrote, stepName(e.name))
		}
	}
	return Cause{}
}

func (x comparison) hasFaultAt(step string) bool {
	for _, f := range x.faults {
		if f.Step.Resource == step {
			return true
		}
	}
	return false
}

// swapped returns two records of one key and partition: early first appears before late, although
// it follows late without faults.
func (x comparison) swapped(topic string) (late, early record, ok bool) {
	rank := map[digest]int{}
	for i, r := range x.clean.topics[topic].records {
		rank[r.id] = i + 1
	}
	latest, seen := map[digest]record{}, map[digest]bool{}
	for _, r := range x.run.topics[topic].records {
		if r.keyText == "" || rank[r.id] == 0 || seen[r.id] {
			continue
		}
		if before, ok := latest[r.key]; ok && before.partition == r.partition && rank[before.id] > rank[r.id] {
			return r, before, true
		}
		latest[r.key], seen[r.id] = r, true
	}
	return record{}, record{}, false
}
