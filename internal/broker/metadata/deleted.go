package metadata

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// This file finds the offsets whose records have been deleted, for the assertions on records. A log
// does not know what a deleted offset held, so the partition remembers those that held nothing for a
// consumer.

// maxUndelivered limits that memory. A forgotten offset counts as a record once it is deleted.
const maxUndelivered = 4096

// undelivered is a transaction marker, or a batch of an aborted transaction.
type undelivered struct {
	ledger.Span
	isMarker bool
}

// noteMarkers remembers the markers from an offset on, and the batches that they abort. The caller
// holds p.mu.
func (p *Partition) noteMarkers(from int64) {
	if from >= p.log.End() {
		return
	}
	for _, t := range p.log.AbortedTransactions(from, p.log.End()) {
		for b := range p.log.Batches(t.FirstOffset) {
			if b.BaseOffset() >= t.LastOffset {
				break
			}
			if b.Transactional() && b.ProducerID() == t.ProducerID {
				p.undelivered = append(p.undelivered, undelivered{Span: ledger.Span{From: b.BaseOffset(), To: b.LastOffset() + 1}})
			}
		}
	}
	for b := range p.log.Batches(from) {
		if b.Control() {
			p.undelivered = append(p.undelivered, undelivered{ledger.Span{From: b.BaseOffset(), To: b.LastOffset() + 1}, true})
		}
	}
	p.undelivered = p.undelivered[max(0, len(p.undelivered)-maxUndelivered):]
}

// forgetUndelivered drops the offsets that a truncation has removed. The caller holds p.mu.
func (p *Partition) forgetUndelivered(end int64) {
	p.undelivered = slices.DeleteFunc(p.undelivered, func(u undelivered) bool { return u.To > end })
}

// DeletedRecords returns, in order, the offsets of the records that have been deleted or compacted
// away. It examines the log only from an offset on. With readCommitted it omits aborted records.
func (p *Partition) DeletedRecords(from int64, readCommitted bool) (deleted []ledger.Span) {
	p.mu.Lock()
	defer p.mu.Unlock()
	start, end := max(from, p.log.LogStart()), p.log.End()
	var known []ledger.Span // the offsets that are not in the result
	switch {
	case p.mayHaveGaps && start < end:
		known = slices.Collect(ledger.RecordsIn(p.log, ledger.Span{From: start, To: end}, false))
		for b := range p.log.Batches(start) {
			if b.Control() {
				known = append(known, ledger.Span{From: b.BaseOffset(), To: b.LastOffset() + 1})
			}
		}
	case start == from:
		return nil
	default:
		end = start
	}
	for _, u := range p.undelivered {
		if (u.isMarker || readCommitted) && u.To > from && u.From < end {
			known = append(known, u.Span)
		}
	}
	sorted.Func(known, func(a, b ledger.Span) int { return cmp.Compare(a.From, b.From) })
	next := from
	for _, s := range append(known, ledger.Span{From: end, To: end}) {
		if s.From > next {
			deleted = append(deleted, ledger.Span{From: next, To: s.From})
		}
		next = max(next, s.To)
	}
	return deleted
}
