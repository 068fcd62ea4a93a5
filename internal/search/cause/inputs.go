package cause

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// This file relates side effects to the input records that caused them.

func comparePositions(a, b position) int {
	return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Index, b.Index), cmp.Compare(a.offset, b.offset))
}

// inputTopics returns the topics that the processes with a matching effect commit without faults.
func (x comparison) inputTopics(match func(*effect) bool) (names []string) {
	processes := map[string]bool{}
	for _, e := range filter(x.clean.effects, match) {
		processes[x.clean.incarnations[e.by].process] = true
	}
	for _, c := range x.clean.commits {
		for _, o := range c.offsets {
			if processes[x.clean.incarnations[c.by].process] {
				names = append(names, o.Topic)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// inputs returns the records that lead to an external step, or else to an output topic.
func (x comparison) inputs(name string, external bool) (records []record) {
	for _, input := range x.inputTopics(func(e *effect) bool { return e.name == name && e.external == external }) {
		if external || input != name {
			records = append(records, x.run.topics[input].records...)
		}
	}
	return records
}

// groups returns, by topic, the group in which the processes with an effect commit that topic. The
// group is empty if they use several, because the commits of only one are about the effect.
func (x comparison) groups(name string, external bool) map[string]string {
	processes := map[string]bool{}
	for _, ev := range []*Evidence{x.clean, x.run} {
		for _, e := range filter(ev.effects, func(e *effect) bool { return e.name == name && e.external == external }) {
			processes[ev.incarnations[e.by].process] = true
		}
	}
	groups := map[string]string{}
	for _, c := range filter(x.run.commits, func(c *commit) bool { return processes[x.run.incarnations[c.by].process] }) {
		for _, o := range c.offsets {
			if group, known := groups[o.Topic]; !known {
				groups[o.Topic] = c.group
			} else if group != c.group {
				groups[o.Topic] = ""
			}
		}
	}
	return groups
}

// sources returns the input record of each output record, or nil if that of one is unknown. It relates
// records by their content, their value or a field that the application copies.
//
// Otherwise it relates the nth records of each key. That is not exact if a key has several records,
// because the application may finish them in another order.
func sources(inputs []record, output topic) (found map[digest]position, exact bool) {
	pairBy := func(label func(record) [2]digest) map[digest]position {
		return pair(groupBy(inputs, label), groupBy(output.records, label))
	}
	if found = pairBy(func(r record) [2]digest { return [2]digest{r.key, r.value} }); found != nil {
		return found, true
	}
	if found = pairBy(func(r record) [2]digest { return [2]digest{0, r.value} }); found != nil {
		return found, true
	}
	if indexes := promise.Sources(fullRecords(output.records), fullRecords(inputs), output.id); indexes != nil {
		found = map[digest]position{}
		for i, r := range output.records {
			found[r.id] = inputs[indexes[i]].position
		}
		return found, true
	}
	found = pairBy(byKey)
	return found, found != nil && len(groupBy(output.records, byKey)) == len(output.records)
}

func byKey(r record) [2]digest { return [2]digest{r.key, 0} }

func fullRecords(records []record) []fakekafka.Record {
	all := make([]fakekafka.Record, len(records))
	for i, r := range records {
		all[i] = *r.full
	}
	return all
}

func groupBy(records []record, label func(record) [2]digest) map[[2]digest][]record {
	groups := map[[2]digest][]record{}
	for _, r := range records {
		groups[label(r)] = append(groups[label(r)], r)
	}
	return groups
}

func pair(inputs, outputs map[[2]digest][]record) map[digest]position {
	ordered := func(group []record) bool { return group[0].partition == group[len(group)-1].partition }
	found := map[digest]position{}
	for label, group := range outputs {
		if len(inputs[label]) != len(group) || !ordered(group) || !ordered(inputs[label]) {
			return nil
		}
		for i, r := range group {
			found[r.id] = inputs[label][i].position
		}
	}
	return found
}

// work is one kind of side effect, counted against the input.
type work struct {
	inputs []record
	groups map[string]string // by input topic; see comparison.groups
	total  int               // how often it takes place without faults
	done   func(moment) int  // how often it had taken place before a moment
	// effects returns its Produce batches or calls in a run.
	effects func(*Evidence) []*effect
}

func (x comparison) stepWork(name string) work {
	return work{
		inputs:  x.inputs(name, true),
		groups:  x.groups(name, true),
		total:   x.clean.callsDone(name, never),
		done:    func(m moment) int { return x.run.callsDone(name, m) },
		effects: func(ev *Evidence) []*effect { return ev.calls(name) },
	}
}

func (x comparison) topicWork(topic string) work {
	want, got, writes := x.clean.topics[topic].records, x.run.topics[topic].ids(), x.run.firstWrites(topic)
	return work{
		inputs: x.inputs(topic, false),
		groups: x.groups(topic, false),
		total:  len(want),
		done: func(m moment) int {
			return len(filter(want, func(r record) bool { return got[r.id] > 0 && writes[r.id] != nil && writes[r.id].doneBy(m) }))
		},
		effects: func(ev *Evidence) []*effect { return ev.sends(topic) },
	}
}

// concerns reports whether a commit passes over any input of the work.
func (w work) concerns(c *commit) bool {
	return slices.ContainsFunc(w.inputs, func(r record) bool { return c.covers(r.position) && c.group == w.groups[r.Topic] })
}

// commits returns the commits that concern the work.
func (w work) commits(ev *Evidence) []*commit { return filter(ev.commits, w.concerns) }

// isUniform reports whether each input record may have the same number of effects.
func (w work) isUniform() bool { return len(w.inputs) > 0 && w.total%len(w.inputs) == 0 }

// due returns how often the effect must have taken place for the input that is committed after c.
// That is known if all input is committed, or if each record has the same number of effects.
func (x comparison) due(w work, c *commit) (n int, known bool) {
	committed := map[partition]int64{}
	for _, earlier := range x.run.commits[:slices.Index(x.run.commits, c)+1] {
		for _, o := range earlier.offsets {
			if earlier.group == w.groups[o.Topic] {
				committed[o.partition] = o.offset
			}
		}
	}
	covered := len(filter(w.inputs, func(r record) bool { return r.offset < committed[r.partition] }))
	switch {
	case !w.concerns(c):
		return 0, false // it is the commit of another stage
	case covered == len(w.inputs):
		return w.total, true
	}
	return covered * (w.total / len(w.inputs)), w.isUniform()
}

// behind returns how many of the effects that are due after c had not taken place before a moment.
// It returns 0 if that is unknown.
func (x comparison) behind(w work, c *commit, m moment) int {
	if n, known := x.due(w, c); known {
		return max(0, n-w.done(m))
	}
	return 0
}
