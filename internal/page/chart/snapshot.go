package chart

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// snapshot returns a chart that shares no memory with the history. Its slices are not nil.
func (h *history) snapshot(now time.Time) Chart {
	partitions := slices.SortedFunc(maps.Keys(h.lanes), func(a, b partition) int {
		return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.index, b.index))
	})
	c := Chart{
		Group: h.group, Now: h.millis(now), Truncated: h.truncated, OmittedLanes: max(0, len(partitions)-maxLanes),
		Steps: append([]Step{}, h.steps...), Members: h.memberNames(), Lanes: []Lane{},
		Rebalances: append([]Rebalance{}, h.rebalances...), Marks: append([]Mark{}, h.marks...),
	}
	index := map[string]int{}
	for i, name := range c.Members {
		index[name] = i
	}
	periods := func(list []*period) []Period {
		out := make([]Period, len(list))
		for i, p := range list {
			out[i] = Period{h.relative(p.Span), index[p.member]}
		}
		return out
	}
	c.Pauses, c.Unread = periods(h.pauses), periods(h.unread)
	for i, r := range c.Rebalances {
		c.Rebalances[i].Span = h.relative(r.Span)
	}
	for i := range c.Marks {
		c.Marks[i].Step -= h.base
	}
	for _, p := range partitions[:len(partitions)-c.OmittedLanes] {
		l := Lane{Topic: p.topic, Partition: p.index, Periods: periods(h.lanes[p].periods)}
		l.Gaps = gaps(l.Periods)
		l.Commits = thin(append([]Commit{}, h.lanes[p].commits...), h.commitsPerLane())
		for i := range l.Commits {
			l.Commits[i].Step -= h.base
		}
		c.Lanes = append(c.Lanes, l)
	}
	return c
}

// relative returns the span as indexes of the steps that are left.
func (h *history) relative(s Span) Span {
	return Span{max(0, s.From-h.base), max(Open, s.To-h.base)}
}

// memberNames returns the names in order of appearance, so that members keep their colours.
func (h *history) memberNames() []string {
	first, names := map[string]int{}, []string{}
	note := func(periods []*period) {
		for _, p := range periods {
			from, known := first[p.member]
			if !known {
				names = append(names, p.member)
			}
			if !known || p.From < from {
				first[p.member] = p.From
			}
		}
	}
	note(h.pauses)
	note(h.unread)
	for _, l := range h.lanes {
		note(l.periods)
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(first[a], first[b]), cmp.Compare(a, b)) })
	return names
}

// gaps returns the spans after the first period that no period covers.
func gaps(periods []Period) []Span {
	out := []Span{}
	if len(periods) == 0 {
		return out
	}
	covered := periods[0].From
	for _, p := range periods {
		if p.From > covered {
			out = append(out, Span{covered, p.From})
		}
		if p.To == Open {
			return out
		}
		covered = max(covered, p.To)
	}
	return append(out, Span{covered, Open})
}
