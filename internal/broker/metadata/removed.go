package metadata

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"iter"
	"slices"
	"sort"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/recordstream"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// This file keeps copies of the records that retention, compaction and instances remove. Only
// the assertions that prove the absence of a record read them.

// The copies of a cluster take at most maxRemovedBytes, and at most 1/removedShare of a memory limit.
const (
	maxRemovedBytes = 8 << 20
	removedShare    = 64
)

var errNoRoomForCopy = errors.New("no room for a copy")

// removedLog is what a partition knows about its removed records. It is guarded by Partition.mu.
type removedLog struct {
	records []removedRecord // by offset
	// from is the first offset whose deletion concerns assertions. The earlier ones precede the
	// cluster's start or an EmptyTopic.
	from int64
	// cleared has, in order, the later offsets that the test itself has deleted; see cleared.go.
	cleared []ledger.Span
}

// removedRecord is the copy of a record or of a transaction marker.
type removedRecord struct {
	partitionlog.Record
	isAborted bool
}

// since returns the copies from an offset on.
func (l *removedLog) since(offset int64) []removedRecord {
	return l.records[sort.Search(len(l.records), func(i int) bool { return l.records[i].Offset >= offset }):]
}

// noteAborted marks the copies that belong to an aborted transaction.
func (l *removedLog) noteAborted(t partitionlog.AbortedTxn) {
	records := l.since(t.FirstOffset)
	for i := 0; i < len(records) && records[i].Offset < t.LastOffset; i++ {
		r := &records[i]
		r.isAborted = r.isAborted || r.Transactional && r.ProducerID == t.ProducerID
	}
}

// roomForRemoved returns how many more bytes the cluster's copies may take.
func (st *Store) roomForRemoved() int64 {
	bound := int64(maxRemovedBytes)
	for _, limit := range []int64{st.memory.limit, st.Guard.Capacity()} {
		if limit > 0 {
			bound = min(bound, limit/removedShare)
		}
	}
	return bound - st.memory.removedBytes.Load()
}

// beginRemoval returns a function that copies the records that the log has lost since this call. The
// caller holds p.mu during both.
func (p *Partition) beginRemoval() (keepCopies func()) {
	if protocol.IsInternal(p.Topic) || p.store.roomForRemoved() < recordMemory {
		return func() {}
	}
	start := p.log.LogStart()
	batches := p.batchesFrom(start)
	aborted := p.log.AbortedTransactions(start, p.log.End()) // the log forgets them with their records
	return func() {
		p.copyRemoved(batches, p.unknownOffsets(start, nil))
		for _, t := range aborted {
			p.removed.noteAborted(t)
		}
	}
}

// copyRemoved copies the records of the batches that have one of the lost offsets, until the cluster
// has no more room. The caller holds p.mu.
func (p *Partition) copyRemoved(batches iter.Seq[partitionlog.Batch], lost []ledger.Span) {
	st := p.store
	codecs := st.Codecs.Get().(*partitionlog.Codecs)
	defer st.Codecs.Put(codecs)
	defer recordstream.Set(codecs, nil)
	skipTo := func(offset int64) bool {
		for len(lost) > 0 && lost[0].To <= offset {
			lost = lost[1:]
		}
		return len(lost) > 0
	}
	hold := func(bytes int) error { // the memory guard would need p.mu to make room
		if int64(bytes) > st.roomForRemoved() {
			return errNoRoomForCopy
		}
		return nil
	}
	recordstream.Set(codecs, &recordstream.Stream{Hold: hold, Yield: func(record any) bool {
		r := record.(*partitionlog.Record)
		if !skipTo(r.Offset) || r.Offset < lost[0].From {
			return len(lost) > 0
		}
		size := int64(decodedSize(r))
		if size > st.roomForRemoved() {
			lost = nil
			return false
		}
		st.memory.removedBytes.Add(size)
		p.removed.records = append(p.removed.records, removedRecord{Record: cloneRecord(*r)})
		return true
	}})
	earlier := len(p.removed.records)
	for b := range batches {
		if !skipTo(b.BaseOffset()) {
			break
		}
		if b.LastOffset() >= lost[0].From {
			_, _ = partitionlog.DecodeBatch(nil, b, codecs) // an offset without a copy is reported as deleted
		}
	}
	all := p.removed.records
	if overlaps := 0 < earlier && earlier < len(all) && all[earlier].Offset < all[earlier-1].Offset; overlaps { // after compaction
		sorted.Func(all, func(a, b removedRecord) int { return cmp.Compare(a.Offset, b.Offset) })
	}
}

// batchesFrom yields the log's present batches from an offset on, even after the log has removed them.
// The caller holds p.mu.
func (p *Partition) batchesFrom(offset int64) iter.Seq[partitionlog.Batch] {
	const lengthAt, lengthEnd = 8, 12 // a batch begins with its base offset and the length of its rest
	segments := p.log.Segments()
	first := p.log.Read(partitionlog.ReadOptions{Offset: offset, Follower: true, CurrentLeaderEpoch: -1, LastFetchedEpoch: -1}).Start
	return func(yield func(partitionlog.Batch) bool) {
		for _, s := range segments {
			from, _ := s.Extent()
			if base := s.Info().Base; base < first.Segment {
				continue
			} else if base == first.Segment {
				from = first.At
			}
			for _, data := range s.Bytes(from) {
				for len(data) > 0 {
					n := lengthEnd + int(binary.BigEndian.Uint32(data[lengthAt:]))
					if !yield(data[:n]) {
						return
					}
					data = data[n:]
				}
			}
		}
	}
}

// cloneRecord returns a record that does not keep its segment in memory.
func cloneRecord(r partitionlog.Record) partitionlog.Record {
	r.Key, r.Value, r.Headers = bytes.Clone(r.Key), bytes.Clone(r.Value), slices.Clone(r.Headers)
	for i, h := range r.Headers {
		r.Headers[i] = partitionlog.Header{Key: strings.Clone(h.Key), Value: bytes.Clone(h.Value)}
	}
	return r
}

// forgetRemoved frees the copies from an offset on. The caller holds p.mu.
func (p *Partition) forgetRemoved(from int64) {
	dropped := p.removed.since(from)
	for i := range dropped {
		p.store.memory.removedBytes.Add(-int64(decodedSize(&dropped[i].Record)))
	}
	// The copy releases the array.
	p.removed.records = append([]removedRecord(nil), p.removed.records[:len(p.removed.records)-len(dropped)]...)
}

// ScanHistory is ScanLog with ToLogEnd that also yields the copies of removed records, in the order
// of the offsets.
func (st *Store) ScanHistory(name string, index int32, from int64, yield func(r *partitionlog.Record, hidden string, isRemoved bool) bool) error {
	p, err := st.findPartition(name, index)
	if err != nil {
		return err
	}
	p.mu.Lock()
	end := p.log.End()
	p.mu.Unlock()
	// A gap is looked up only after the scan has passed it, so a concurrent removal hides no record.
	next, more := from, true
	yieldGap := func(to int64) bool {
		if next < to {
			records, open := p.removedIn(ledger.Span{From: next, To: to})
			for i := 0; i < len(records) && more; i++ {
				r := &records[i]
				more = r.Control || yield(&r.Record, r.hidden(open), true)
			}
		}
		return more
	}
	err = st.ScanLog(name, index, from, ToLogEnd, func(r *partitionlog.Record, hidden string) bool {
		more = yieldGap(r.Offset) && yield(r, hidden, false)
		next = r.Offset + 1
		return more
	})
	if err == nil && more {
		yieldGap(end)
	}
	return err
}

// removedIn returns the copies in a range, and the transactions that are open at the same moment.
func (p *Partition) removedIn(s ledger.Span) ([]removedRecord, []partitionlog.OpenTransaction) {
	p.mu.Lock()
	defer p.mu.Unlock()
	records := p.removed.since(s.From)
	return slices.Clone(records[:len(records)-len(p.removed.since(s.To))]), p.log.OpenTransactions()
}

func (r *removedRecord) hidden(open []partitionlog.OpenTransaction) string {
	switch {
	case r.isAborted:
		return Aborted
	case isInOpen(r.Record, open):
		return InOpenTransaction
	}
	return ""
}
