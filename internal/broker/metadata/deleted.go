package metadata

import (
	"cmp"
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// This file finds the offsets whose records have been deleted without a copy (see removed.go). A log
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
		p.removed.noteAborted(t)
		for b := range p.log.Batches(t.FirstOffset) {
			if b.BaseOffset() >= t.LastOffset {
				break
			}
			if b.Transactional() && b.ProducerID() == t.ProducerID {
				p.undelivered = append(p.undelivered, undelivered{Span: ledger.Span{From: b.BaseOffset(), To: b.LastOffset() + 1}})
			}
		}
	}
	for _, marker := range p.markersIn(ledger.Span{From: from, To: p.log.End()}) {
		p.undelivered = append(p.undelivered, undelivered{marker, true})
	}
	p.undelivered = p.undelivered[max(0, len(p.undelivered)-maxUndelivered):]
}

// forgetUndelivered drops the offsets that a truncation has removed. The caller holds p.mu.
func (p *Partition) forgetUndelivered(end int64) {
	p.undelivered = slices.DeleteFunc(p.undelivered, func(u undelivered) bool { return u.To > end })
}

// markersIn returns the markers that the log has in a range. The caller holds p.mu.
func (p *Partition) markersIn(s ledger.Span) (markers []ledger.Span) {
	for b := range p.log.Batches(s.From) {
		if b.BaseOffset() >= s.To {
			break
		}
		if b.Control() {
			markers = append(markers, ledger.Span{From: b.BaseOffset(), To: b.LastOffset() + 1})
		}
	}
	return markers
}

// undeliveredIn returns the remembered markers that overlap a range, in no particular order. With
// readCommitted it also returns the aborted batches. The caller holds p.mu.
func (p *Partition) undeliveredIn(s ledger.Span, readCommitted bool) (all []ledger.Span) {
	for _, u := range p.undelivered {
		if (u.isMarker || readCommitted) && u.To > s.From && u.From < s.To {
			all = append(all, u.Span)
		}
	}
	return all
}

func sortSpans(all []ledger.Span) {
	sorted.Func(all, func(a, b ledger.Span) int { return cmp.Compare(a.From, b.From) })
}

// WithoutMarkers returns the parts of a range that hold records, or that did before a deletion or a
// compaction. With readCommitted it also omits the aborted batches that the partition remembers.
func (l Locked) WithoutMarkers(s ledger.Span, readCommitted bool) []ledger.Span {
	omitted := append(l.p.markersIn(s), l.p.undeliveredIn(s, readCommitted)...)
	sortSpans(omitted)
	return s.Without(slices.Compact(omitted))
}

// DeletedRecords returns, in order, the offsets of the records that have been deleted or compacted
// away, and of which the partition has no copy. It examines the log only from an offset on. It omits
// the records that the test itself has deleted, and with readCommitted the aborted ones.
func (p *Partition) DeletedRecords(from int64, readCommitted bool) []ledger.Span {
	p.mu.Lock()
	defer p.mu.Unlock()
	from = max(from, p.removed.from)
	undelivered := p.undeliveredIn(ledger.Span{From: from, To: p.log.End()}, readCommitted)
	return p.unknownOffsets(from, append(undelivered, p.removed.cleared...))
}

// heldOffsets returns, in no particular order, the parts of a range of the log that compaction has not
// removed. The caller holds p.mu.
func (p *Partition) heldOffsets(s ledger.Span) []ledger.Span {
	if !p.mayHaveGaps {
		return []ledger.Span{s}
	}
	return slices.AppendSeq(p.markersIn(s), ledger.RecordsIn(p.log, s, false))
}

// unknownOffsets returns, in order, the offsets from one on that are neither in the log, nor among the
// copies, nor in known. The caller holds p.mu.
func (p *Partition) unknownOffsets(from int64, known []ledger.Span) (unknown []ledger.Span) {
	start, end := max(from, p.log.LogStart()), p.log.End()
	switch {
	case p.mayHaveGaps && start < end:
		known = append(known, p.heldOffsets(ledger.Span{From: start, To: end})...)
	case start == from:
		return nil
	default:
		end = start
	}
	for _, r := range p.removed.since(from) {
		known = append(known, ledger.Span{From: r.Offset, To: r.Offset + 1})
	}
	known = append(known, ledger.Span{From: end, To: math.MaxInt64})
	sortSpans(known)
	next := from
	for _, s := range known {
		if s.From > next {
			unknown = append(unknown, ledger.Span{From: next, To: s.From})
		}
		next = max(next, s.To)
	}
	return unknown
}
