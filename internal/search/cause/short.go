package cause

import (
	"fmt"
	"slices"
)

// This file recognizes an application that commits the offset of the record that it has handled, and
// not the next one. Each new owner of the partition handles that record again, even with a transaction.

// withShortCommits corrects the cause of a repeat if the commits are one short. fixes reports whether
// the right offsets would have prevented all of the repeat.
func (x comparison) withShortCommits(found Cause, w work, fixes bool) Cause {
	last, short := x.oneShort(w)
	if !short {
		return found
	}
	found.Text += fmt.Sprintf(", and its commits are one short: after it had handled all of %s, the committed offset was %d, not %d",
		last.partition, last.offset, last.offset+1)
	if fixes {
		found.Remedy = CommitNext
	} else if found.Remedy != IdempotentStep { // that one helps with any repeat
		found.Remedy = ""
	}
	return found
}

// oneShort reports whether the run without faults has left each committed partition at its last
// record, and returns one of those. A last commit may also just be missing, so the commits must have
// advanced after the last effect, and the effects must include those of the last records.
func (x comparison) oneShort(w work) (_ position, ok bool) {
	last, committed := map[partition]int64{}, map[partition]int64{}
	for _, r := range w.inputs {
		last[r.partition] = r.offset
	}
	effects := w.effects(x.clean)
	var advanced moment
	for _, c := range x.clean.allCommits {
		process := x.clean.incarnations[c.by].process
		own := slices.ContainsFunc(effects, func(e *effect) bool { return x.clean.incarnations[e.by].process == process })
		for _, o := range c.offsets {
			if before, known := committed[o.partition]; own && (!known || o.offset > before) {
				committed[o.partition], advanced = o.offset, c.begin
			}
		}
	}
	ends := filter(w.inputs, func(r record) bool {
		offset, known := committed[r.partition]
		return known && offset == r.offset && offset == last[r.partition]
	})
	if len(ends) == 0 || len(ends) < len(committed) || slices.ContainsFunc(effects, func(e *effect) bool { return e.end > advanced }) {
		return position{}, false
	}
	passesAnEnd := func(c *commit) bool {
		return slices.ContainsFunc(ends, func(r record) bool { return c.covers(r.position) })
	}
	// One record without an effect may be left uncommitted on purpose, but hardly one in each partition.
	handled := w.isUniform() || len(ends) > 1
	return ends[0].position, handled && !slices.ContainsFunc(w.commits(x.run), passesAnEnd)
}

// committedAtSource reports whether the writer of a record committed the offset of its source, before
// the record was written again.
func (x comparison) committedAtSource(source position, first, again *effect) bool {
	return slices.ContainsFunc(x.run.allCommits, func(c *commit) bool {
		return c.by == first.by && first.end < c.begin && c.begin < again.begin && slices.Contains(c.offsets, source)
	})
}
