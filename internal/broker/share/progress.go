package share

import (
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// This file reports the work that a group has in progress. Its functions run on the loop.

// Fetching reports whether a member's share session reads a partition and is still in use. It needs
// no ledger.Instant, because a session adds a partition only after a turn of the loop. doubtful lists
// the members that read the partition in a session that their clients may have abandoned. The
// partition need not be assigned to them any more.
func (m *Manager) Fetching(group, member, topic string, index int32, since ledger.Stamp) (ok bool, doubtful []string) {
	past := m.ownershipOf(group)
	m.inspect(group, topic, index, func(p *partition, _ metadata.Locked) {
		for t := range p.readers {
			isOwn, isDoubtful := t.s.member == member, t.s.mayBeAbandoned(past.ShareJoinedAt(t.s.member))
			if (isOwn || isDoubtful) && t.s.activity.Since(since) && !isGone(t.s.conn) {
				ok = ok || isOwn
				if isDoubtful {
					doubtful = append(doubtful, t.s.member)
				}
			}
		}
	})
	return ok, doubtful
}

// ReadsCommitted reports whether a group's share.isolation.level is read_committed.
func (m *Manager) ReadsCommitted(group string) bool {
	level, _ := m.Meta.Configs.GroupSetting(group, "share.isolation.level")
	return level == "read_committed"
}

// Progress returns the start offset, the number of unfinished records in the window, and the end of
// the window. It stops counting once the number exceeds limit. ok is false if the group has not
// started, or has done nothing but skip records.
func (m *Manager) Progress(group, topic string, index int32, limit int64) (start, unfinished, end int64, ok bool) {
	m.inspect(group, topic, index, func(p *partition, l metadata.Locked) {
		start, end = p.state.Window()
		unfinished, ok = p.unfinishedRecords(l, limit), p.stored.exists || p.skipped == ledger.Span{}
	})
	return start, unfinished, end, ok
}

// unfinishedRecords counts the unfinished records in the window, until the number exceeds limit. The
// window also has transaction markers, and librdkafka never acknowledges one that arrives alone.
func (p *partition) unfinishedRecords(l metadata.Locked, limit int64) (n int64) {
	start, end := p.state.Window()
	if logStart := l.Log().LogStart(); start < logStart { // a deleted record keeps its lock
		for _, s := range l.WithoutMarkers(ledger.Span{From: start, To: logStart}, p.readsCommitted()) {
			n += p.state.Unfinished(s.To) - p.state.Unfinished(s.From)
		}
	}
	for s := range ledger.RecordsIn(l.Log(), ledger.Span{From: start, To: end}, p.readsCommitted()) {
		for offset := s.From; offset < s.To; offset++ {
			if !p.state.At(offset).State.Finished() {
				n++
			}
			if n > limit {
				return n
			}
		}
	}
	return n
}

// Undecided returns the partitions in which a member was sent a record that the group has neither
// accepted nor given up on.
func (m *Manager) Undecided(group string) (all []ledger.Sent) {
	for _, p := range m.groups[group].sorted() {
		p.locked(func(l metadata.Locked) {
			if p.state != nil && p.hasUndecidedRecord(l) {
				all = append(all, p.lastSent)
			}
		})
	}
	return all
}

func (p *partition) hasUndecidedRecord(l metadata.Locked) bool {
	for r := range p.state.Ranges() {
		isUndecided := r.State == sharepartition.Acquired || r.State == sharepartition.Available
		sent := ledger.Span{From: r.First, To: min(r.Last+1, p.sentTo)}
		if isUndecided && len(l.WithoutMarkers(sent, p.readsCommitted())) > 0 {
			return true
		}
	}
	return false
}
