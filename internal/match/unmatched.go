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
	t.Tracker.mu.Lock()
	earlier := slices.Clone(state.standing)
	t.Tracker.mu.Unlock()
	// Every AtMostOnce is checked against the whole topic, whichever assertions accepted the copies.
	var broken []string
	var unchecked string
	var withheld *Record
	holding := earlier[:0]
	for _, e := range earlier {
		if e.Kind == AtMostOnce {
			again := e.topic.newSearch(e.Expectation)
			again.began = s.began
			if err := again.read(); err != nil {
				return err
			}
			if again.Final() && !again.CannotCheck() {
				broken = append(broken, t.Audience.Pick("    an earlier AtMostOnce no longer holds: ", "    an earlier at_most_once no longer holds: ")+
					strings.TrimSpace(again.eval.diff()))
				continue
			}
			if e.hasNewRecords(again.extent) { // otherwise it has seen the records that are deleted by now
				again.rulesOutCopies()
			}
			unchecked, withheld = cmp.Or(unchecked, again.eval.unchecked), cmp.Or(withheld, again.eval.withheld)
		}
		holding = append(holding, e)
	}
	s.parses = slices.ContainsFunc(holding, standing.comparesJSON)
	s.ignores, s.needs = acceptedBy(holding), s.unlessDuplicate(holding)
	if err := s.read(); err != nil {
		return err
	}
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

// acceptedBy returns a function that reports whether a record matches a pattern of these assertions.
func acceptedBy(earlier []standing) func(*Record) bool {
	indexes := make([]*index, len(earlier))
	return func(r *Record) bool {
		for i, e := range earlier {
			if indexes[i] == nil {
				indexes[i] = newIndex(e.Patterns)
			}
			seen := *r // as the handle of that assertion sees it
			if e.topic.present(&seen); e.topic.counts(r) && len(indexes[i].lookup(&seen)) > 0 {
				return true
			}
		}
		return false
	}
}

// unlessDuplicate returns a function that reports false for a record that an earlier AtLeastOnce will
// accept once it is committed. It ignores the patterns that need user code, which may rely on seeing
// only committed records.
func (s *Search) unlessDuplicate(earlier []standing) func(*Record) bool {
	var isDuplicate func(*Record) bool
	return func(r *Record) bool {
		if isDuplicate == nil {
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
			isDuplicate = acceptedBy([]standing{all})
		}
		return !isDuplicate(r)
	}
}
