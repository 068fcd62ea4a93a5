package ledger

import (
	"fmt"
	"slices"
	"sort"
	"strings"
)

// Span is the range of offsets from From up to, but not including, To.
type Span struct{ From, To int64 }

func (s Span) empty() bool { return s.From >= s.To }

// Without returns the parts of s that are outside the other ranges, which are sorted and do not overlap.
func (s Span) Without(others []Span) []Span { return spans{s}.minus(others) }

// spans is a set of offsets: sorted ranges that neither overlap nor touch.
type spans []Span

func (set *spans) add(s Span) {
	if s.empty() {
		return
	}
	all := *set
	i := sort.Search(len(all), func(i int) bool { return all[i].To >= s.From })
	j := i
	for ; j < len(all) && all[j].From <= s.To; j++ {
		s = Span{min(s.From, all[j].From), max(s.To, all[j].To)}
	}
	*set = slices.Replace(all, i, j, s)
}

// addCoarsely is add for a set of at most maxSpans ranges. Beyond that it joins the two lowest, and
// reports that it did.
func (set *spans) addCoarsely(all ...Span) (joined bool) {
	for _, s := range all {
		if set.add(s); len(*set) > maxSpans {
			set.add(Span{(*set)[0].From, (*set)[1].To})
			joined = true
		}
	}
	return joined
}

// minus returns a new set with the offsets that are not in other.
func (set spans) minus(other spans) spans {
	var rest spans
	for _, s := range set {
		i := sort.Search(len(other), func(i int) bool { return other[i].To > s.From })
		for ; i < len(other) && other[i].From < s.To; i++ {
			if other[i].From > s.From {
				rest = append(rest, Span{s.From, other[i].From})
			}
			s.From = other[i].To
		}
		if !s.empty() {
			rest = append(rest, s)
		}
	}
	return rest
}

func (set spans) contains(offset int64) bool {
	i := sort.Search(len(set), func(i int) bool { return set[i].To > offset })
	return i < len(set) && set[i].From <= offset
}

// end returns the offset after the last one in the set, or 0 if it is empty.
func (set spans) end() int64 {
	if len(set) == 0 {
		return 0
	}
	return set[len(set)-1].To
}

func (set spans) size() (n int64) {
	for _, s := range set {
		n += s.To - s.From
	}
	return n
}

// String lists the first ranges with inclusive ends, as in "offsets 0-4, 7".
func (set spans) String() string {
	const shown = 8
	var parts []string
	for _, s := range set[:min(len(set), shown)] {
		if s.To-s.From == 1 {
			parts = append(parts, fmt.Sprint(s.From))
		} else {
			parts = append(parts, fmt.Sprintf("%d-%d", s.From, s.To-1))
		}
	}
	if len(set) > shown {
		parts = append(parts, "…")
	}
	if set.size() == 1 {
		return "offset " + parts[0]
	}
	return "offsets " + strings.Join(parts, ", ")
}
