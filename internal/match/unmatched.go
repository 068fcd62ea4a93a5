package match

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Unmatched describes the records that no assertion has accepted, and the duplicates that an
// earlier AtMostOnce forbids. If there are none, text is "", and unchecked is the "cannot check" line
// or "".
func (t Topic) Unmatched() (text, unchecked string, _ error) {
	extent, err := t.Source.Extent(t.Name)
	if err != nil {
		return "", "", err
	}
	state, _ := t.Tracker.state(t.Name, extent)
	t.Tracker.mu.Lock()
	earlier := slices.Clone(state.standing)
	t.Tracker.mu.Unlock()
	// Every AtMostOnce is checked against the whole topic, whichever assertions accepted the copies.
	var broken []string
	holding := earlier[:0]
	for _, e := range earlier {
		if e.Kind == AtMostOnce {
			again := e.topic.newSearch(e.Expectation)
			if err := again.read(); err != nil {
				return "", "", err
			}
			if again.Final() {
				broken = append(broken, t.Audience.Pick("an earlier AtMostOnce no longer holds: ", "an earlier at_most_once no longer holds: ")+
					strings.TrimSpace(again.eval.diff()))
				continue
			}
			if unchecked == "" && len(e.Patterns) > 0 && e.hasNewRecords(extent) { // otherwise that assertion has said it
				unchecked = again.Unchecked()
			}
		}
		holding = append(holding, e)
	}
	s := t.newSearch(Expectation{Kind: Count})
	s.provesAbsence = true
	s.parses = slices.ContainsFunc(holding, standing.comparesJSON)
	s.ignores = acceptedBy(holding)
	if err := s.read(); err != nil {
		return "", "", err
	}
	s.eval.trim()
	left, omitted := s.eval.records, s.eval.omitted
	switch {
	case len(left) == 0 && len(broken) == 0:
		return "", cmp.Or(s.uncheckedRest(), unchecked), nil
	case len(left) == 0:
		return "a duplicate:" + textfmt.Lines(append(broken, t.Uncommitted()...)), "", nil
	}
	return textfmt.Count(len(left)+omitted, "record") + ":" + textfmt.Lines(slices.Concat(list(left, omitted, "", s.eval.actual), broken, t.Uncommitted())), "", nil
}

// acceptedBy returns a function that reports whether a record matches a pattern of these assertions.
func acceptedBy(earlier []standing) func(*Record) bool {
	indexes := make([]*index, len(earlier))
	return func(r *Record) bool {
		for i, e := range earlier {
			if indexes[i] == nil {
				indexes[i] = newIndex(e.Patterns)
			}
			seen := *r // as the handle of that assertion sees it
			if e.topic.present(&seen); e.topic.visible(r) && len(indexes[i].lookup(&seen)) > 0 {
				return true
			}
		}
		return false
	}
}

// isAllowedDuplicate reports whether an earlier AtLeastOnce accepts a record, or will once it is
// committed. It ignores the patterns that need user code, which may rely on seeing only committed
// records.
func (s *Search) isAllowedDuplicate(r *Record) bool {
	if s.eval.allowsDuplicate == nil {
		all := standing{topic: s.topic} // as one assertion, so that a record costs one lookup
		all.topic.ReadCommitted, all.topic.Decode = false, nil
		s.topic.Tracker.mu.Lock()
		for _, e := range s.state.standing {
			for _, p := range e.Patterns {
				needsUserCode := len(p.Predicates) > 0 || (p.isJSON() && e.topic.Decode != nil)
				if e.Kind == AtLeastOnce && !needsUserCode {
					all.Patterns = append(all.Patterns, p)
				}
			}
		}
		s.topic.Tracker.mu.Unlock()
		s.eval.allowsDuplicate = acceptedBy([]standing{all})
	}
	return s.eval.allowsDuplicate(r)
}
