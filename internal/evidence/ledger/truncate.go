package ledger

import (
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// Truncate records that the log lost its records from offset end on. Other records will reuse
// these offsets, so earlier deliveries and commits do not count for them.
func (p *Partition) Truncate(end int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.restoredEnd, p.unattributed.reach = min(p.restoredEnd, end), min(p.unattributed.reach, end)
	p.histories.truncate(Span{end, math.MaxInt64})
	for a := range p.accounts {
		a.truncate(end)
	}
	for _, h := range p.reportsByGroup {
		h.truncate(end)
	}
}

func (a *account) truncate(end int64) {
	lost := Span{end, max(a.furthest(), a.committed)}
	a.lost.add(lost)
	a.expectLateReports(lost)
	a.reset.due = a.reset.due || !lost.empty()
	if a.committed > end {
		a.staleCommit, a.staleEpoch = max(a.staleCommit, a.committed), -1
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
func (g *Group) isStale(a *account, e *model.Event, log Log) bool {
	advancesIntoLost := e.Offset > a.committed && a.lost.contains(e.Offset-1)
	return a.reachedOnlyInLost(e.Offset) || (advancesIntoLost && g.namesLostEpoch(a, e, log))
}

// reachedOnlyInLost reports whether the group had reached an offset before a truncation, and has not
// reached it again.
func (a *account) reachedOnlyInLost(offset int64) bool {
	return a.lost.contains(offset-1) && offset > a.furthest()
}

// namesLostEpoch reports whether the leader epoch of an applied commit ends before its offset. That shows
// a stale commit even if the client has already fetched the records that reuse the offsets.
func (g *Group) namesLostEpoch(a *account, e *model.Event, log Log) bool {
	traits := g.Traits(e.Member)
	if endsTransaction := e.Member == "" && e.Cause != ""; endsTransaction && a.last != nil {
		traits = a.last.origin.Traits
	}
	if e.Kind != model.EventCommitted || !traits.Has(clientprofile.CommitsRecordEpoch) {
		return false
	}
	epoch := g.l.env.CommittedEpoch(g.id, a.tp)
	// An application that builds its commits may leave the epoch at Go's zero value.
	if epoch == 0 && a.hasHandledNewRecords(e.Offset, log) {
		return false
	}
	end := log.EpochEnd(epoch)
	return 0 <= end && end < e.Offset
}
