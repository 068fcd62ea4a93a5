package match

import (
	"cmp"
	"fmt"
)

// This file has the rule for all assertions on records. An assertion fails if the records prove a
// violation. If it passes although records were hidden from it, it returns one "cannot check" line
// with the cause and the remedy. It does not fail then, because a correct test can look the same.

// Span is the range of offsets from From up to, but not including, To.
type Span struct{ From, To int64 }

// Unchecked returns the "cannot check" line of a search whose last Step has passed, or "".
func (s *Search) Unchecked() string {
	t, e := s.topic, s.expectation
	switch {
	case s.eval.firstUnmatched != "":
		// Only Go can ask this; the HTTP API rejects an empty expectation.
		return t.cannotCheck("with an empty expectation",
			"it passes although the record at "+s.eval.firstUnmatched+" is unmatched; to expect no records, use RequireNoMore")
	case e.Kind == AtMostOnce && len(e.Patterns) > 0:
		return t.cannotCheck("for duplicates", cmp.Or(s.whyWithheld(), s.whyDeletedCopy(), s.eval.misses.why(s.eval.pairing)))
	case s.eval.spread != "":
		return t.cannotCheck("for the order of each key", s.eval.spread+", and partitions may have been added in between; "+
			t.Audience.Pick("give the expected records their partitions with On, or use AnyOrder", "give the expected records their partitions, or use any_order"))
	}
	return ""
}

// uncheckedRest is Unchecked for the search of [Topic.Unmatched].
func (s *Search) uncheckedRest() string {
	return s.topic.cannotCheck("for more records", cmp.Or(s.whyWithheld(), s.whyDeletedUnmatched()))
}

// cannotCheck formats the line. It returns "" if there is no cause.
func (t Topic) cannotCheck(what, cause string) string {
	if cause == "" {
		return ""
	}
	return fmt.Sprintf("cannot check topic %s %s: %s", t.Name, what, cause)
}

// needs reports whether a record that the handle cannot see yet could make the search fail. It runs
// no user code, which may rely on seeing only committed records.
func (s *Search) needs(r *Record, isMatched bool) bool {
	if s.expectation.Kind != AtMostOnce {
		return !isMatched && !s.isAllowedDuplicate(r)
	}
	if s.outlines == nil {
		s.outlines = newIndex(nil)
		for _, p := range s.expectation.Patterns {
			p.Predicates = nil
			if p.isJSON() && s.topic.Decode != nil {
				p.Mode = AnyValue
			}
			s.outlines.add(&p)
		}
	}
	return len(s.outlines.lookup(r)) > 0
}

func (s *Search) whyWithheld() string {
	r := s.eval.withheld
	if r == nil {
		return ""
	}
	return fmt.Sprintf("a read_committed consumer does not receive the record at partition %d offset %d yet (%s); check after the transaction has ended",
		r.Partition, r.Offset, r.Hidden)
}
