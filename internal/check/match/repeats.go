package match

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
)

// findsUnexpectedRepeat reports whether an AtMostOnce that has found no duplicate fails nevertheless.
// If none of its patterns matches, two equal records may be the duplicate that a wrong pattern was meant
// for. The records that NoMore would accept are known to be others.
//
// NoMore does not repeat this check for an earlier AtMostOnce, because it reports those records itself.
func (s *Search) findsUnexpectedRepeat() bool {
	v, tracker := s.eval, s.topic.Tracker
	if len(v.pairing.candidates) > 0 || v.misses.count < 2 {
		return false
	}
	w := tracker.takeWatch(s.state)
	defer tracker.keepWatch(s.state, w)
	seen := repeats{comparesHeaders: slices.ContainsFunc(v.Patterns, mayCompareHeaders), first: map[uint64]position{}}
	rest := s.topic.newSearch(Expectation{Kind: NoMore})
	rest.parses = s.parses || w.accepting.comparesJSON
	rest.ignores = func(r *Record) bool {
		// A record that has arrived since the search's own read may match a pattern.
		if v.unchecked == "" && !w.accepting.accepts(r) && len(v.pairing.index.lookup(r)) == 0 {
			if first, isRepeat := seen.add(r); isRepeat {
				v.unchecked = v.repeatText(r, first)
			}
		}
		return true
	}
	s.err = rest.read()
	s.invalid = rest.invalid
	v.final = v.unchecked != ""
	return v.final || cmp.Or(s.err, s.invalid) != nil
}

func (v *evaluation) repeatText(r *Record, first position) string {
	closest, differences := (&Catalog{v.pairing.index}).Closest(r)
	text := fmt.Sprintf("the expected %s matches nothing, and the record at %s repeats the one at partition %d offset %d; "+
		"correct the expected record, or, if this is another one, accept it first with %s\n  + %s",
		closest, r.location(), first.partition, first.offset, r.audience.Pick("AtLeastOnce", "at_least_once"), v.actual(r))
	return strings.Join(append([]string{text}, differences...), "\n"+noteIndent)
}

func mayCompareHeaders(p Pattern) bool {
	return p.Headers != nil || len(p.HasHeaders)+len(p.Predicates) > 0
}

// repeats finds the records that have the key and the value of an earlier one. A tombstone is never
// a repeat, because it has only a key.
type repeats struct {
	comparesHeaders bool
	first           map[uint64]position // by a hash of the compared fields
	fields          []byte              // scratch
}

// add returns the position of an earlier record that is equal to r.
func (s *repeats) add(r *Record) (first position, isRepeat bool) {
	if r.Value == nil {
		return position{}, false
	}
	s.fields = appendBytes(appendBytes(s.fields[:0], r.Key), r.Value)
	if s.comparesHeaders {
		for _, h := range r.Headers {
			s.fields = appendHeader(s.fields, h)
		}
	}
	hash := maphash.Bytes(repeatSeed, s.fields)
	if first, isRepeat = s.first[hash]; !isRepeat && len(s.first) < maxRemembered {
		s.first[hash] = r.position()
	}
	return first, isRepeat
}
