package ledger

import (
	"math"
	"slices"
)

// Truncate records that the log lost its records from offset end on. Other records will reuse
// these offsets, so earlier deliveries and commits do not count for them.
func (p *Partition) Truncate(end int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.restoredEnd, p.stray.reach = min(p.restoredEnd, end), min(p.stray.reach, end)
	p.trails.truncate(Span{end, math.MaxInt64})
	for a := range p.accounts {
		a.truncate(end)
	}
	for _, h := range p.handlings {
		h.truncate(end)
	}
}

func (a *account) truncate(end int64) {
	lost := Span{end, max(a.furthest(), a.committed)}
	a.lost.add(lost)
	a.reset.due = a.reset.due || !lost.empty()
	if a.committed > end {
		a.staleCommit = max(a.staleCommit, a.committed)
	}
	for _, offset := range []*int64{&a.reach, &a.maybeReach, &a.committed, &a.withinLog, &a.floor, &a.restoredEnd, &a.passed, &a.reset.to} {
		*offset = min(*offset, end)
	}
	// A skip that a lost delivery had made up for must not become a finding again.
	gone := spans{{end, math.MaxInt64}}
	a.skips = slices.DeleteFunc(a.skips, func(s *skip) bool {
		s.records = s.records.minus(gone)
		return len(s.records) == 0
	})
	for _, s := range a.standalone {
		s.records = s.records.minus(gone)
	}
	a.deliveries.truncate(gone[0])
	a.maybe = a.maybe.minus(gone)
	for _, r := range a.readers {
		r.truncate(gone[0])
		r.next, r.reach, r.late.To = min(r.next, end), min(r.reach, end), min(r.late.To, end)
	}
}

// furthest returns the highest offset that the group may have reached in the current log.
func (a *account) furthest() int64 {
	reach := max(a.reach, a.maybeReach, a.floor)
	for _, r := range a.readers {
		if r.attribution() != foreign {
			reach = max(reach, r.reach)
		}
	}
	return reach
}

// isStale reports whether a commit refers to records that the group was sent and the log then
// lost. The consumer cannot know that yet, so the commit is not its mistake.
func (a *account) isStale(offset int64) bool {
	return slices.ContainsFunc(a.lost, func(s Span) bool { return s.From < offset && offset <= s.To }) && offset > a.furthest()
}
