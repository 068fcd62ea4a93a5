package match

import (
	"cmp"
	"slices"
	"strings"
)

// readRest is the read of NoMore. It finds the records that no assertion has accepted, and the
// duplicates that an earlier AtMostOnce forbids.
func (s *Search) readRest() error {
	t := s.topic
	extent, err := t.Source.Extent(t.Name)
	if err != nil {
		return err
	}
	if s.began == nil {
		s.began = extent.Partitions
	}
	state, _ := t.Tracker.state(t.Name, extent)
	w := t.Tracker.takeWatch(state)
	w.readNew(extent)
	// Every AtMostOnce is checked against the whole topic, whichever assertions accepted the copies.
	var broken []string
	var unchecked string
	var withheld *Record
	isBroken := map[*watched]bool{}
	for _, e := range w.suspects() {
		again := e.topic.newSearch(e.Expectation)
		again.began = s.began
		if err := again.read(); err != nil {
			return err
		}
		if isBroken[e] = again.Final() && !again.CannotCheck(); isBroken[e] {
			broken = append(broken, t.Audience.Pick("    an earlier AtMostOnce no longer holds: ", "    an earlier at_most_once no longer holds: ")+
				strings.TrimSpace(again.eval.diff()))
			continue
		}
		if e.hasNewRecords(again.extent) { // otherwise it has seen the records that are deleted by now
			again.rulesOutCopies()
		}
		unchecked, withheld = cmp.Or(unchecked, again.eval.unchecked), cmp.Or(withheld, again.eval.withheld)
		w.noteCheck(e, again)
	}
	accepting := w.accepting
	if len(broken) > 0 {
		accepting = acceptors{}
		for _, e := range w.all {
			if !isBroken[e] {
				accepting.add(e.standing)
			}
		}
	}
	s.parses, s.ignores, s.needs = accepting.comparesJSON, accepting.accepts, s.unlessDuplicate(w.all)
	if err := s.read(); err != nil {
		return err
	}
	t.Tracker.keepWatch(state, w)
	v := s.eval
	v.trim()
	v.broken, v.withheld = broken, cmp.Or(v.withheld, withheld)
	if v.final = len(v.records)+len(broken) > 0; !v.final {
		v.unchecked = cmp.Or(s.whyDeletedUnmatched(), unchecked)
		v.final = v.unchecked != ""
	}
	if !v.final && v.withheld == nil {
		s.noteChecked()
	}
	return nil
}

// noteChecked lets the next NoMore skip the offsets below which all records of the log were matched.
func (s *Search) noteChecked() {
	s.topic.Tracker.mu.Lock()
	defer s.topic.Tracker.mu.Unlock()
	for p, next := range s.next {
		matched := s.state.matched(p)
		matched.checked[s.topic.ReadCommitted] = min(next, matched.from) // a truncation may have lowered it
	}
}

// Unmatched returns the number of records that have made NoMore fail.
func (s *Search) Unmatched() int { return len(s.eval.records) + s.eval.omitted }

// acceptors has the patterns of earlier assertions, in one index for each way of reading the topic.
type acceptors struct {
	views        []Topic
	indexes      []*index
	comparesJSON bool
}

// add adds an assertion, and returns the position of its view.
func (a *acceptors) add(e standing) (view int) {
	if view = slices.IndexFunc(a.views, e.topic.readsLike); view < 0 {
		view, a.views, a.indexes = len(a.views), append(a.views, e.topic), append(a.indexes, newIndex(nil))
	}
	for i := range e.Patterns {
		a.indexes[view].add(&e.Patterns[i])
	}
	a.comparesJSON = a.comparesJSON || e.comparesJSON()
	return view
}

// accepts reports whether a record matches one of the patterns.
func (a *acceptors) accepts(r *Record) bool {
	for i, view := range a.views {
		seen := *r // as the handle of that assertion sees it
		if view.present(&seen); view.counts(r) && len(a.indexes[i].lookup(&seen)) > 0 {
			return true
		}
	}
	return false
}

func (t Topic) readsLike(other Topic) bool {
	return t.ReadCommitted == other.ReadCommitted && t.Decode == other.Decode && t.Schemas == other.Schemas
}

// unlessDuplicate returns a function that reports false for a record that an earlier AtLeastOnce will
// accept once it is committed. It ignores the patterns that need user code, which may rely on seeing
// only committed records.
func (s *Search) unlessDuplicate(earlier []*watched) func(*Record) bool {
	var duplicates *acceptors
	return func(r *Record) bool {
		if duplicates == nil {
			all := standing{topic: s.topic} // as one assertion, so that a record costs one lookup
			all.topic.ReadCommitted, all.topic.Decode = false, nil
			for _, e := range earlier {
				for _, p := range e.Patterns {
					needsUserCode := len(p.Predicates) > 0 || (p.isJSON() && e.topic.Decode != nil)
					if e.Kind == AtLeastOnce && !needsUserCode {
						all.Patterns = append(all.Patterns, p)
					}
				}
			}
			duplicates = &acceptors{}
			duplicates.add(all)
		}
		return !duplicates.accepts(r)
	}
}
