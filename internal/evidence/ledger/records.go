package ledger

import (
	"encoding/binary"
	"iter"
	"sort"

	"github.com/fakekafka/fakekafka/internal/kafka/recordstream"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// NextOffset returns the offset after the last complete batch of a read that started at offset.
// Each chunk starts with a batch, and only the last batch may be partial. If the client reads partial
// batches, the whole records of that one count too.
func NextOffset(chunks [][]byte, offset int64, readsPartial bool) int64 {
	const lengthAt, prefix = 8, 12 // a batch starts with its base offset and its length
	for i := len(chunks) - 1; i >= 0; i-- {
		var last partitionlog.Batch
		for rest := chunks[i]; len(rest) >= prefix; {
			size := prefix + int(binary.BigEndian.Uint32(rest[lengthAt:]))
			if size > len(rest) {
				if readsPartial {
					offset = max(offset, afterWholeRecords(rest))
				}
				break
			}
			last, rest = rest[:size], rest[size:]
		}
		if last != nil {
			return max(offset, last.LastOffset()+1)
		}
	}
	return offset
}

// afterWholeRecords returns the offset after the last whole record of a partial batch, or 0 if it has
// none. No client can decode a part of a compressed batch.
func afterWholeRecords(b partitionlog.Batch) int64 {
	const headerSize, attributesSize = 61, 1
	if len(b) <= headerSize || b.Codec() != 0 {
		return 0
	}
	var last []byte
	for rest := b[headerSize:]; ; {
		size, n := binary.Varint(rest)
		if n <= 0 || size <= attributesSize || size > int64(len(rest)-n) {
			break
		}
		last, rest = rest[n:n+int(size)], rest[n+int(size):]
	}
	if last == nil {
		return 0
	}
	// Corrupt can have changed any byte, so the result is limited to the batch.
	_, timestampSize := binary.Varint(last[attributesSize:])
	delta, _ := binary.Varint(last[attributesSize+max(timestampSize, 0):])
	return min(b.BaseOffset()+delta, b.LastOffset()) + 1
}

// RecordsIn yields, in order, the offsets in s that hold records. It omits transaction markers and
// offsets that compaction removed. With readCommitted it also omits aborted records.
func RecordsIn(log *partitionlog.Log, s Span, readCommitted bool) iter.Seq[Span] {
	return func(yield func(Span) bool) {
		from := max(s.From, log.LogStart())
		aborted := map[int64][]partitionlog.AbortedTxn{} // by producer, in offset order
		if readCommitted {
			for _, t := range log.AbortedTransactions(from, s.To) {
				aborted[t.ProducerID] = append(aborted[t.ProducerID], t)
			}
		}
		for b := range log.Batches(from) {
			if b.BaseOffset() >= s.To {
				return
			}
			if b.Control() || b.Transactional() && contains(aborted[b.ProducerID()], b.BaseOffset()) {
				continue
			}
			for _, r := range batchOffsets(b) {
				if r = (Span{max(r.From, from), min(r.To, s.To)}); !r.empty() && !yield(r) {
					return
				}
			}
		}
	}
}

func contains(txns []partitionlog.AbortedTxn, offset int64) bool {
	i := sort.Search(len(txns), func(i int) bool { return txns[i].LastOffset >= offset })
	return i < len(txns) && txns[i].FirstOffset <= offset
}

// batchOffsets returns the offsets of a batch's records. It decodes only compacted batches.
func batchOffsets(b partitionlog.Batch) spans {
	whole := spans{{b.BaseOffset(), b.LastOffset() + 1}}
	if int64(b.RecordCount()) == whole.size() {
		return whole
	}
	var set spans
	c := new(partitionlog.Codecs)
	recordstream.Set(c, &recordstream.Stream{Yield: func(record any) bool {
		offset := record.(*partitionlog.Record).Offset
		set.add(Span{offset, offset + 1})
		return true
	}})
	if _, err := partitionlog.DecodeBatch(nil, b, c); err != nil {
		return whole
	}
	return set
}
