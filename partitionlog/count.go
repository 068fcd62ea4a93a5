package partitionlog

import (
	"sort"

	"github.com/fakekafka/fakekafka/internal/kafka/recordstream"
)

// RecordCount returns the number of records from the log start offset to the high watermark. It
// excludes transaction markers and includes the records of aborted and open transactions. It reads
// only the batches near those two offsets.
func (l *Log) RecordCount() int64 { return l.recordsIn(l.segments) }

func (l *Log) recordsIn(segments []*segment) (n int64) {
	for _, s := range segments {
		n += s.recordsBelow(l.HighWatermark()) - s.recordsBelow(l.logStart)
	}
	return n
}

// recordsBelow returns the value of s.records at an offset.
func (s *segment) recordsBelow(offset int64) int64 {
	if offset-s.base > s.lastOffsetRel {
		return s.records
	}
	c, n := s.start(), s.trimmedRecords
	if i := sort.Search(len(s.marks), func(i int) bool { return s.base+int64(s.marks[i].offset) > offset }) - 1; i >= 0 {
		c, n = s.cursorAt(int(s.marks[i].at)), s.marks[i].records
	}
	for b, ok := c.next(); ok && b.BaseOffset() < offset; b, ok = c.next() {
		n += b.recordsBelow(offset)
	}
	return n
}

// dataRecords returns the number of records, or 0 for a control batch.
func (b Batch) dataRecords() int64 {
	if b.Control() {
		return 0
	}
	return int64(b.RecordCount())
}

// recordsBelow counts the data records before an offset that is above the base offset. It decodes
// the batch only if it contains that offset and has gaps from compaction.
func (b Batch) recordsBelow(offset int64) (n int64) {
	all := b.dataRecords()
	if offset > b.LastOffset() || all == 0 {
		return all
	}
	if all == b.LastOffset()-b.BaseOffset()+1 {
		return offset - b.BaseOffset()
	}
	c := new(Codecs)
	recordstream.Set(c, &recordstream.Stream{From: offset, Yield: func(any) bool {
		n++
		return true
	}})
	_, _ = DecodeBatch(nil, b, c) // compaction has decoded it before
	return all - n
}
