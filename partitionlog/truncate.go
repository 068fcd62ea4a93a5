package partitionlog

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Truncate removes the batch that holds offset and all later batches, and rolls the producer,
// transaction and epoch state back with them. Call [Log.NewLeaderEpoch] next, so that clients can
// detect the loss (KIP-320). Slices from earlier reads stay valid.
//
// It returns the removed markers of the transactions that are now open again.
func (l *Log) Truncate(now, offset int64) (reopened []Marker) {
	end := max(offset, l.logStart)
	if end >= l.end {
		return nil
	}
	affected, markers := map[int64]bool{}, map[int64]Marker{}
	for b := range l.Batches(end) {
		end = min(end, b.BaseOffset())
		if !b.hasProducerID() {
			continue
		}
		affected[b.ProducerID()] = true
		if _, seen := markers[b.ProducerID()]; !seen && b.Control() {
			if m, ok := markerOf(b); ok {
				markers[b.ProducerID()] = m
			}
		}
	}
	l.truncateSegments(now, end)
	l.logStart, l.heldWatermark = min(l.logStart, end), min(l.heldWatermark, end)
	l.cleanedTo, l.leaderStart = min(l.cleanedTo, l.active().base), min(l.leaderStart, end)
	l.epochs = slices.DeleteFunc(l.epochs, func(e epochEntry) bool { return e.start >= end })
	l.emptyEpochs = nil
	l.pruneAborted(0, end)
	l.rebuildProducers(affected)
	for _, t := range l.open {
		if m, ok := markers[t.ProducerID]; ok {
			reopened = append(reopened, m)
		}
	}
	return reopened
}

// truncateSegments removes all batches from the given offset on. The offset must not be inside a
// batch.
func (l *Log) truncateSegments(now, end int64) {
	at := l.segmentAt(end)
	old := l.segments[at]
	s := newSegment(old.base, old.created, old.jitter)
	c := old.start()
	for b, ok := c.next(); ok && b.BaseOffset() < end; b, ok = c.next() {
		s.shifts.set(b.BaseOffset(), old.shifts.at(b.BaseOffset()))
		s.append(&l.arena, b, len(b) > maxCopySize, old.modified, l.cfg.IndexIntervalBytes)
	}
	for _, removed := range l.segments[at:] {
		l.size -= int64(removed.size())
	}
	l.segments = append(l.segments[:at:at], s)
	l.size, l.end = l.size+int64(s.size()), end
	l.arena.shrink(l.size)
	if s.base+s.lastOffsetRel+1 != end { // the active segment must not end in a gap from compaction
		l.roll(now)
	}
}

// rebuildProducers derives the state of these producers from the batches in the log.
func (l *Log) rebuildProducers(ids map[int64]bool) {
	if len(ids) == 0 {
		return
	}
	var replayed Log
	for _, s := range l.segments {
		c := s.start()
		for b, ok := c.next(); ok; b, ok = c.next() {
			if ids[b.ProducerID()] {
				replayed.replay(b, s.shifts.at(b.BaseOffset()))
			}
		}
	}
	for id := range ids {
		delete(l.producers, id)
		if p := replayed.producers[id]; p != nil {
			*l.producer(id) = *p
		}
	}
	l.open = slices.DeleteFunc(l.open, func(t OpenTransaction) bool { return ids[t.ProducerID] })
	l.open = append(l.open, replayed.open...)
	sorted.Func(l.open, func(a, b OpenTransaction) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
}

// AdvanceHighWatermark raises the high watermark to offset, but not past the log end offset, and
// holds it there. It never lowers the high watermark.
func (l *Log) AdvanceHighWatermark(offset int64) {
	l.heldWatermark = max(l.HighWatermark(), min(offset, l.end))
}
