package partitionlog

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Cleanable describes the work that a compaction would do.
type Cleanable struct {
	DirtyRatio float64 // dirty bytes divided by all cleanable bytes
	// Due reports whether DirtyRatio is above min.cleanable.dirty.ratio or max.compaction.lag.ms
	// has passed. Of the logs that are due, Kafka's cleaner picks the one with the highest ratio.
	Due bool
}

// dirtySegments returns the index range [from, to) of the segments that have not been compacted yet
// and may be compacted now. The range stops at the first segment that is active, holds the last
// stable offset, or has a record younger than min.compaction.lag.ms.
func (l *Log) dirtySegments(now int64) (from, to int) {
	from = l.segmentAt(max(l.cleanedTo, l.logStart))
	stable := l.segmentAt(l.LastStable())
	for to = from; to < min(stable, len(l.segments)-1); to++ {
		if l.cfg.MinCompactionLagMs > 0 && l.segments[to].largestLogTime() > now-l.cfg.MinCompactionLagMs {
			break
		}
	}
	return from, to
}

// Cleanable returns the log's compaction status. A log without the compact policy is never due.
func (l *Log) Cleanable(now int64) Cleanable {
	if !l.cfg.CleanupCompact || l.uncleanable {
		return Cleanable{}
	}
	from, to := l.dirtySegments(now)
	var clean, dirty int64
	overdue := false
	for i, s := range l.segments[:to] {
		if i < from {
			clean += int64(s.size())
			continue
		}
		dirty += int64(s.size())
		overdue = overdue || s.firstLogTime > 0 && now-s.firstLogTime > l.cfg.MaxCompactionLagMs
	}
	if dirty == 0 {
		return Cleanable{}
	}
	ratio := float64(dirty) / float64(clean+dirty)
	return Cleanable{DirtyRatio: ratio, Due: overdue || ratio > l.cfg.MinCleanableDirtyRatio}
}

// CompactResult describes one compaction pass.
type CompactResult struct {
	RecordsRemoved int
	BatchesRemoved int
	BytesBefore    int64 // total size of the cleaned segments
	BytesAfter     int64
}

// Compact runs the cleaner once, even if it is not due. It skips the active segment; call Roll
// first to include it. Offsets and the log start do not change. It fails without the compact
// policy. It also fails if records cannot be decoded or rewritten, and the log is then never due
// again.
func (l *Log) Compact(now int64, c *Codecs) (result CompactResult, err error) {
	return l.CompactWithin(now, c, math.MaxInt64)
}

var errNoMemory = errors.New("too little memory is free for a copy of the records that remain")

// keyOverhead is about what an entry of the map of keys takes beside the key's bytes.
const keyOverhead = 80

// CompactWithin is Compact with a limit on the memory that it takes while it still holds the old
// segments. If it needs more, it fails and changes nothing, and the log stays due.
func (l *Log) CompactWithin(now int64, c *Codecs, maxBytes int64) (result CompactResult, err error) {
	if !l.cfg.CleanupCompact {
		return CompactResult{}, errors.New("partitionlog: cleanup.policy does not contain compact")
	}
	defer func() { l.uncleanable = err != nil && err != errNoMemory }()
	if c == nil {
		c = new(Codecs)
	}
	from, to := l.dirtySegments(now)
	if to == 0 {
		return CompactResult{}, nil
	}
	p := &compaction{
		log: l, codecs: c, now: now, end: l.segments[to].base, room: maxBytes,
		txns: newCleanedTransactions(l.aborted, l.segments[0].base), lastData: l.lastRecords(),
	}
	if p.latest, err = p.latestOffsets(from, to); err != nil {
		return CompactResult{}, err
	}
	l.arena = arena{} // start a new chunk, sized for the surviving batches only
	var cleaned []*segment
	for i := 0; i < to; {
		n := l.mergeGroupEnd(i, to)
		s, err := p.cleanInto(l.segments[i:n])
		if err != nil {
			return CompactResult{}, err
		}
		cleaned = append(cleaned, s)
		i = n
	}
	for _, s := range l.segments[:to] {
		p.result.BytesBefore += int64(s.size())
	}
	for _, s := range cleaned {
		p.result.BytesAfter += int64(s.size())
	}
	l.segments = append(cleaned, l.segments[to:]...)
	l.size += p.result.BytesAfter - p.result.BytesBefore
	l.arena.shrink(l.size)
	l.cleanedTo = p.end
	for _, t := range l.aborted {
		if t.LastOffset >= p.end {
			p.keptAborted = append(p.keptAborted, t)
		}
	}
	l.aborted = p.keptAborted
	return p.result, nil
}

// mergeGroupEnd returns the largest n for which segments[from:n] can be merged into one segment.
// Their total size before compaction must not exceed segment.bytes.
func (l *Log) mergeGroupEnd(from, to int) int {
	size, n := l.segments[from].size(), from+1
	for n < to && size+l.segments[n].size() <= l.cfg.SegmentBytes && l.segments[n+1].base-1-l.segments[from].base <= maxSegmentSpan {
		size += l.segments[n].size()
		n++
	}
	return n
}

// latestOffsets maps each key in the dirty segments to the offset of its last record. It skips
// records of aborted transactions.
func (p *compaction) latestOffsets(from, to int) (map[string]int64, error) {
	l, c := p.log, p.codecs
	latest := map[string]int64{}
	start := max(l.cleanedTo, l.logStart)
	txns := newCleanedTransactions(l.aborted, l.segments[from].base)
	var rec rawRecord
	for _, s := range l.segments[from:to] {
		k := s.start()
		for b, ok := k.next(); ok; b, ok = k.next() {
			if b.Control() {
				txns.onMarker(b)
				continue
			}
			if txns.onBatch(b) {
				continue
			}
			r, err := b.records(c)
			for i := 0; i < b.RecordCount() && err == nil; i++ {
				if err = r.next(&rec); err != nil {
					break
				}
				if offset := b.BaseOffset() + int64(rec.offsetDelta); rec.key != nil && offset >= start {
					keys := len(latest)
					latest[string(rec.key)] = offset
					p.room -= int64((len(latest) - keys) * (len(rec.key) + keyOverhead))
				}
			}
			c.release()
			if err != nil {
				return nil, fmt.Errorf("partitionlog: compacting the batch at offset %d: %w", b.BaseOffset(), err)
			}
			if p.room < 0 {
				return nil, errNoMemory
			}
		}
	}
	return latest, nil
}

// lastRecord identifies the batch that compaction must keep for a known producer: the batch with
// its last sequence number or, if it has no data batch, the marker with its current epoch.
type lastRecord struct {
	offset int64 // -1 if the producer has no data batch
	epoch  int16
}

func (l *Log) lastRecords() map[int64]lastRecord {
	out := make(map[int64]lastRecord, len(l.producers))
	for id, p := range l.producers {
		last := lastRecord{offset: -1, epoch: p.epoch}
		if p.count > 0 {
			last.offset = p.batches[p.count-1].lastOffset
		}
		out[id] = last
	}
	return out
}

// compaction holds the state of one compaction pass.
type compaction struct {
	log         *Log
	codecs      *Codecs
	now         int64
	end         int64 // end offset of the cleaned range
	room        int64 // bytes that the pass may still allocate
	latest      map[string]int64
	txns        cleanedTransactions
	lastData    map[int64]lastRecord
	keptAborted []AbortedTxn
	result      CompactResult
}

// cleanInto compacts a group of segments into one new segment.
func (p *compaction) cleanInto(group []*segment) (*segment, error) {
	last := group[len(group)-1]
	out := newSegment(group[0].base, group[0].created, group[0].jitter)
	for _, s := range group {
		k := s.start()
		for b, ok := k.next(); ok; b, ok = k.next() {
			clean, err := p.clean(b)
			if err != nil {
				return nil, fmt.Errorf("partitionlog: compacting the batch at offset %d: %w", b.BaseOffset(), err)
			}
			if clean == nil {
				p.result.BatchesRemoved++
				continue
			}
			// An unchanged batch that has a chunk to itself is not copied. A batch that shares its
			// chunk is copied, so that the old chunk can be freed.
			alone := k.at-s.chunks[k.chunk].at == len(b) && len(s.chunks[k.chunk].data) == len(b)
			rewritten := &clean[0] != &b[0]
			retain := len(clean) > maxCopySize && (alone || rewritten)
			if rewritten || !retain {
				if p.room -= int64(len(clean)); p.room < 0 {
					return nil, errNoMemory
				}
			}
			out.shifts.set(b.BaseOffset(), s.shifts.at(b.BaseOffset()))
			out.append(&p.log.arena, clean, retain, last.modified, p.log.cfg.IndexIntervalBytes)
		}
	}
	out.modified = last.modified
	return out, nil
}

// clean compacts one batch. It returns b itself, a rewritten batch, an empty batch, or nil if the
// batch is removed.
func (p *compaction) clean(b Batch) (Batch, error) {
	var discardable bool // aborted data, or the marker of a transaction with no data left
	if b.Control() {
		var aborted *AbortedTxn
		if discardable, aborted = p.txns.onMarker(b); aborted != nil {
			p.keptAborted = append(p.keptAborted, *aborted)
		}
	} else {
		discardable = p.txns.onBatch(b)
	}
	discard := discardable
	if horizon, ok := b.deleteHorizon(); b.Control() {
		discard = discardable && ok && horizon <= p.now
	}
	keepEmpty := p.isLastOfProducer(b) || b.LastOffset()+1 == p.end
	if discard && !keepEmpty {
		p.result.RecordsRemoved += b.RecordCount()
		return nil, nil
	}
	return p.filter(b, discard, discardable && b.Control(), keepEmpty)
}

func (p *compaction) isLastOfProducer(b Batch) bool {
	if !b.hasProducerID() {
		return false
	}
	last, ok := p.lastData[b.ProducerID()]
	if !ok {
		return false
	}
	if last.offset >= 0 {
		return last.offset == b.LastOffset()
	}
	return b.Control() && last.epoch == b.ProducerEpoch()
}

// filter removes the obsolete records from a batch, or all records if discard is set. emptyTxn
// means that b is the marker of a transaction with no data left, which needs a delete horizon.
// keepEmpty keeps the header of a batch that loses all its records.
func (p *compaction) filter(b Batch, discard, emptyTxn, keepEmpty bool) (Batch, error) {
	horizon, hasHorizon := b.deleteHorizon()
	kept, tombstones := 0, false
	var rec rawRecord
	h := headerOf(b)
	h.maxTimestamp = noTimestamp
	// The records are walked twice: first to count the survivors, then to write them. That avoids
	// rewriting a batch that does not change.
	walk := func(each func(*rawRecord)) error {
		r, err := b.records(p.codecs)
		if err != nil {
			return err
		}
		defer p.codecs.release()
		for range b.RecordCount() {
			if err := r.next(&rec); err != nil {
				return err
			}
			if !discard && (b.Control() || p.retains(b, &rec)) {
				each(&rec)
			}
		}
		return nil
	}
	if err := walk(func(rec *rawRecord) {
		if kept == 0 {
			h.baseTimestamp = rec.timestamp(b)
		}
		kept++
		tombstones = tombstones || rec.value == nil
		h.maxTimestamp = max(h.maxTimestamp, rec.timestamp(b))
	}); err != nil {
		return nil, err
	}
	p.result.RecordsRemoved += b.RecordCount() - kept
	setHorizon := (tombstones || emptyTxn) && !hasHorizon
	switch {
	case kept == 0 && keepEmpty:
		return emptyBatch(b), nil
	case kept == 0:
		return nil, nil
	case kept == b.RecordCount() && !setHorizon:
		return b, nil
	}
	h.count = int32(kept)
	h.attributes &= attrCodecMask | attrLogAppendTime | attrTransactional | attrControl
	switch {
	case setHorizon:
		h.attributes |= attrDeleteHorizon
		h.baseTimestamp = p.now + p.log.cfg.DeleteRetentionMs
	case hasHorizon:
		h.attributes |= attrDeleteHorizon
		h.baseTimestamp = horizon
	}
	if b.TimestampType() == LogAppendTime {
		h.maxTimestamp = b.MaxTimestamp()
	}
	return p.rewrite(b, h, walk)
}

// rewrite builds a batch with header h from the records that walk yields. Like Kafka, it fails for
// some batches that Append accepted and stored unchanged.
func (p *compaction) rewrite(b Batch, h batchHeader, walk func(each func(*rawRecord)) error) (Batch, error) {
	problem := rewriteFailure(b)
	uncompressed := make([]byte, headerSize, len(b)+headerSize)
	written, last := 0, int32(0)
	if err := walk(func(rec *rawRecord) {
		switch {
		case written > 0 && rec.offsetDelta <= last:
			problem = fmt.Sprintf("has a record with offset delta %d after one with delta %d", rec.offsetDelta, last)
		case rec.timestamp(b) < noTimestamp:
			problem = fmt.Sprintf("has a record with timestamp %d", rec.timestamp(b))
		}
		written, last = written+1, rec.offsetDelta
		uncompressed = appendRaw(uncompressed, rec.offsetDelta, rec.timestamp(b)-h.baseTimestamp, rec)
	}); err != nil {
		return nil, err
	}
	if problem != "" {
		return nil, fmt.Errorf("%w: it %s", errRewrite, problem)
	}
	out := uncompressed
	if b.Codec() != CodecNone {
		var err error
		if out, err = p.codecs.compress(make([]byte, headerSize, len(b)), b.Codec(), 0, uncompressed[headerSize:]); err != nil {
			return nil, err
		}
	}
	h.put(out)
	if cap(out) > len(out)+len(out)/8 { // the log may keep the slice, and with it the whole buffer
		out = slices.Clone(out)
	}
	return slices.Clip(out), nil
}

var errRewrite = errors.New("cannot rewrite the batch")

// retains reports whether compaction keeps a record. The record must have a key, be the last one
// for that key, and not be a tombstone whose delete horizon has passed.
func (p *compaction) retains(b Batch, rec *rawRecord) bool {
	if rec.key == nil {
		return false
	}
	if latest, ok := p.latest[string(rec.key)]; ok && b.BaseOffset()+int64(rec.offsetDelta) < latest {
		return false
	}
	horizon, ok := b.deleteHorizon()
	return rec.value != nil || !ok || horizon > p.now
}

// emptyBatch returns the header of b as a batch without records. Compaction keeps such a batch to
// preserve a producer's last sequence number or the last offset of the cleaned range.
func emptyBatch(b Batch) Batch {
	h := headerOf(b)
	h.attributes &= attrLogAppendTime | attrTransactional | attrControl
	h.baseTimestamp = noTimestamp
	h.count = 0
	out := make(Batch, headerSize)
	h.put(out)
	return out
}

// cleanedTransactions tracks the state of transactions as a compaction pass visits each batch.
type cleanedTransactions struct {
	aborted   []AbortedTxn // not reached yet; sorted by first offset
	committed map[int64]bool
	aborting  map[int64]*abortingTxn
}

type abortingTxn struct {
	AbortedTxn
	seen bool // the pass has visited one of its data batches
}

// newCleanedTransactions returns a tracker for a pass that starts at the given offset. It ignores
// the transactions that ended before that offset.
func newCleanedTransactions(aborted []AbortedTxn, from int64) cleanedTransactions {
	var byStart []AbortedTxn
	for _, t := range aborted {
		if t.LastOffset >= from {
			byStart = append(byStart, t)
		}
	}
	sorted.Func(byStart, func(a, b AbortedTxn) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
	return cleanedTransactions{aborted: byStart, committed: map[int64]bool{}, aborting: map[int64]*abortingTxn{}}
}

func (t *cleanedTransactions) advanceTo(offset int64) {
	for len(t.aborted) > 0 && t.aborted[0].FirstOffset <= offset {
		next := t.aborted[0]
		t.aborted = t.aborted[1:]
		if t.aborting[next.ProducerID] == nil {
			delete(t.committed, next.ProducerID)
			t.aborting[next.ProducerID] = &abortingTxn{AbortedTxn: next}
		}
	}
}

// onBatch reports whether a data batch belongs to an aborted transaction.
func (t *cleanedTransactions) onBatch(b Batch) (aborted bool) {
	if !b.Transactional() {
		return false
	}
	t.advanceTo(b.BaseOffset())
	if a := t.aborting[b.ProducerID()]; a != nil {
		a.seen = true
		return true
	}
	t.committed[b.ProducerID()] = true
	return false
}

// onMarker reports whether the marker's transaction had no data left in this pass. For an aborted
// transaction that still had data, it also returns the index entry, which must be kept.
func (t *cleanedTransactions) onMarker(b Batch) (empty bool, kept *AbortedTxn) {
	t.advanceTo(b.LastOffset())
	m, ok := markerOf(b)
	if !ok {
		return true, nil // an earlier pass removed the marker's record
	}
	if m.Commit {
		empty = !t.committed[m.ProducerID]
		delete(t.committed, m.ProducerID)
		return empty, nil
	}
	a := t.aborting[m.ProducerID]
	delete(t.aborting, m.ProducerID)
	if a == nil || !a.seen {
		return true, nil
	}
	return false, &a.AbortedTxn
}
