package partitionlog

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// CodeStorageError is KAFKA_STORAGE_ERROR. A log returns it when its [Storage] rejects a batch.
const CodeStorageError int16 = 56

// Storage keeps a persistent copy of a log. It receives each batch before the log appends it. It
// must detect all other changes by comparing [Log.Revision].
type Storage interface {
	// Append stores a batch at the end of the active segment, or rejects it with an error. shift is
	// the difference in milliseconds between the log's clock and the batch's (see [Clocks]).
	// Transaction markers have OriginClient, because their sender can retry. The log returns an
	// *AppendError as it is, and any other error as CodeStorageError.
	Append(b Batch, shift int64, origin Origin) error
}

// SetStorage attaches a storage to the log.
func (l *Log) SetStorage(s Storage) { l.storage = s }

// writeAhead passes the next batch to the storage.
func (l *Log) writeAhead(b Batch, shift int64, origin Origin) *AppendError {
	b.putInt64(posBaseOffset, l.end)
	b.putInt32(posLeaderEpoch, l.leaderEpoch)
	err := l.storage.Append(b, shift, origin)
	if rejected, ok := err.(*AppendError); ok {
		return rejected
	} else if err != nil {
		return reject(CodeStorageError, -1, "cannot store the batch: %v", err)
	}
	return nil
}

// Intact reports whether the batch has format 2 and a correct checksum.
func (b Batch) Intact() bool { return b[posMagic] == 2 && b.crcField() == b.crc() }

// Revision is a comparable value that changes with the log's records, segments or start offset.
type Revision struct {
	first, active    *segment
	start, end, size int64
}

// Revision returns the log's current revision in constant time.
func (l *Log) Revision() Revision {
	return Revision{l.segments[0], l.active(), l.logStart, l.end, l.size}
}

// After returns the revision that results from appending b to the active segment.
func (r Revision) After(b Batch) Revision {
	r.end, r.size = b.LastOffset()+1, r.size+int64(len(b))
	return r
}

// Segment is a comparable handle to a segment. Compaction replaces the segments that it cleans.
type Segment struct{ s *segment }

// SegmentInfo holds the properties of a segment that its batches do not contain.
type SegmentInfo struct {
	Base              int64 // no batch has a lower offset
	Created, Modified int64 // Unix milliseconds
	Jitter            int64 // milliseconds
}

// Segments returns the log's segments. The last is the active one.
func (l *Log) Segments() []Segment {
	all := make([]Segment, len(l.segments))
	for i, s := range l.segments {
		all[i] = Segment{s}
	}
	return all
}

// Info returns the segment's properties.
func (s Segment) Info() SegmentInfo {
	return SegmentInfo{s.s.base, s.s.created, s.s.modified, s.s.jitter}
}

// Extent returns the byte range [from, to) of the segment's batches. [Log.DropOldest] may raise
// from.
func (s Segment) Extent() (from, to int) { return s.s.trimmed, s.s.end }

// Bytes returns the batches from a position on, without copying. No batch spans two slices.
func (s Segment) Bytes(from int) [][]byte { return s.s.slices(nil, from, s.s.end) }

// Checkpoint is a log's state at one offset. After retention or compaction, the remaining batches
// are not enough to rebuild it.
type Checkpoint struct {
	Start, End int64
	CleanedTo  int64 // compaction has examined the offsets below it
	Epochs     []EpochStart
	Producers  []ProducerCheckpoint
	Open       []OpenTransaction
	Aborted    []AbortedTxn
}

// EpochStart is the first offset of a leader epoch.
type EpochStart struct {
	Epoch  int32
	Offset int64
}

// ProducerCheckpoint is the state of one producer ID.
type ProducerCheckpoint struct {
	ID               int64
	Epoch            int16
	CoordinatorEpoch int32
	Timestamp, Shift int64 // of its last batch or marker
	Batches          []RecentBatch
}

// RecentBatch is one of a producer's last five batches, for which the log detects duplicates.
type RecentBatch struct {
	LastSequence, OffsetDelta int32
	LastOffset, Timestamp     int64
}

// Checkpoint returns a copy of the log's state.
func (l *Log) Checkpoint() Checkpoint {
	c := Checkpoint{
		Start: l.logStart, End: l.end, CleanedTo: l.cleanedTo,
		Open: slices.Clone(l.open), Aborted: slices.Clone(l.aborted),
	}
	for _, e := range l.epochs {
		c.Epochs = append(c.Epochs, EpochStart{e.epoch, e.start})
	}
	for _, id := range sorted.Keys(l.producers) {
		p := l.producers[id]
		saved := ProducerCheckpoint{id, p.epoch, p.coordinatorEpoch, p.lastTimestamp, p.shift, nil}
		for _, b := range p.batches[:p.count] {
			saved.Batches = append(saved.Batches, RecentBatch{b.lastSequence, b.offsetDelta, b.lastOffset, b.timestamp})
		}
		c.Producers = append(c.Producers, saved)
	}
	return c
}
