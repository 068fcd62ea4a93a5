package partitionlog

import (
	"math"
	"slices"
	"sort"
)

// chunk is a contiguous run of a segment's batches. A large batch has its own chunk, which points
// into the request frame. Small batches are copied to the arena and share a chunk. A chunk grows
// only at its end and its bytes never change, so readers can keep slices of it.
type chunk struct {
	at   int // position in the segment
	data []byte
}

const (
	// maxCopySize is the size up to which a batch is copied to the arena, unless AppendOptions.Keep
	// is set. One chunk per small batch would cost more than the copy, both in memory and in the
	// number of slices that a fetch must write.
	maxCopySize = 16 << 10
	// minAvgRetainSize is the smallest average batch size for which KeepFrame retains a frame.
	minAvgRetainSize = 4 << 10
	// A new arena buffer has 1/arenaShare of the size of the copied batches that are still in the
	// log, but at least arenaMin and at most arenaMax bytes. A log with one record is therefore
	// small, and no log reserves much unused memory.
	arenaMin   = 512
	arenaMax   = 1 << 20
	arenaShare = 16
	// maxArenaBatch is the largest batch for which the arena starts a new buffer. A larger batch
	// that does not fit gets its own allocation, to avoid leaving large gaps in the buffers.
	maxArenaBatch = 96 << 10
	// markStride is the distance in bytes after which the next batch of a segment gets a mark.
	markStride = 4 << 10
	// maxSegmentSpan is the largest offset in a segment, relative to its base offset.
	maxSegmentSpan = math.MaxInt32
)

// mark is an entry in a segment's sparse index, which serves lookups by offset and by timestamp.
type mark struct {
	at        int32 // position of a batch in the segment
	offset    int32 // the batch's base offset relative to the segment's
	maxBefore int64 // largest max timestamp of all earlier batches in the segment
	records   int64 // segment.records before the batch was appended
}

// indexEntry mirrors an entry of Kafka's offset index file. It is used only to end a fetch's list
// of aborted transactions where Kafka ends it (see abortedUpperBound).
type indexEntry struct {
	at         int32
	lastOffset int32 // relative to the segment's base offset
}

// segment is a sequence of consecutive batches.
type segment struct {
	base       int64
	trimmed    int // bytes dropped from the front; positions still count them
	end        int // position after the last batch
	chunks     []chunk
	marks      []mark
	index      []indexEntry
	shifts     shifts
	sinceIndex int // bytes since the last index entry

	created        int64 // Unix milliseconds
	modified       int64 // time of the last append
	jitter         int64 // subtracted from segment.ms for this segment
	firstLogTime   int64 // logTime of the first batch
	maxLogTime     int64 // largest logTime of all batches, or -1
	maxTimestamp   int64 // largest max timestamp of all batches, or -1
	records        int64 // without control records; it still counts the trimmed ones
	trimmedRecords int64
	lastOffsetRel  int64 // last offset relative to base; -1 when empty
}

func newSegment(base, now, jitter int64) *segment {
	return &segment{base: base, created: now, modified: now, jitter: jitter, firstLogTime: noTimestamp, maxLogTime: noTimestamp, maxTimestamp: noTimestamp, lastOffsetRel: -1}
}

func (s *segment) size() int   { return s.end - s.trimmed }
func (s *segment) empty() bool { return s.end == s.trimmed }

// largestTimestamp returns the largest record timestamp, or the time of the last append if no
// record has a timestamp.
func (s *segment) largestTimestamp() int64 {
	if s.maxTimestamp >= 0 {
		return s.maxTimestamp
	}
	return s.modified
}

// arena holds the copies of small batches. It belongs to the log, so that many small segments can
// share one buffer.
type arena struct {
	free   []byte // the unused rest of the current buffer; its length is 0
	copied int    // estimate of the copied bytes that are still in the log
}

// bufferSize returns the size of the next buffer.
func (a *arena) bufferSize() int { return min(max(a.copied/arenaShare, arenaMin), arenaMax) }

// shrink adapts the arena to the log's size after batches were removed.
func (a *arena) shrink(logSize int64) {
	a.copied = int(min(int64(a.copied), logSize))
	if cap(a.free) > a.bufferSize() {
		a.free = nil
	}
}

// copy returns a copy of b, in the arena if it is small enough.
func (a *arena) copy(b Batch) Batch {
	a.copied += len(b)
	if cap(a.free) < len(b) {
		size := a.bufferSize()
		if len(b) > size || len(b) > maxArenaBatch {
			return append(make(Batch, 0, len(b)), b...)
		}
		a.free = slices.Grow([]byte(nil), size)
	}
	out := append(a.free, b...)
	a.free = out[len(out):]
	return Batch(out)
}

// shouldRetain reports whether the log should keep a batch's slice instead of copying it. The batch
// must not be small, and the rest of its frame must be at most an eighth of its size.
func shouldRetain(b Batch, frameSize int) bool {
	return len(b) > maxCopySize && frameSize-len(b) <= len(b)/8
}

// append adds a batch whose header is final, and returns the stored batch. If retain is set, the
// segment keeps the slice. Otherwise it copies the batch to the arena.
func (s *segment) append(a *arena, b Batch, retain bool, now int64, indexInterval int) Batch {
	if !retain {
		b = a.copy(b)
	}
	if n := len(s.chunks); n > 0 && !retain && adjacent(s.chunks[n-1].data, b) {
		last := &s.chunks[n-1]
		last.data = last.data[:len(last.data)+len(b)]
	} else {
		s.chunks = append(s.chunks, chunk{at: s.end, data: b})
	}
	if s.sinceIndex > indexInterval {
		s.index = append(s.index, indexEntry{at: int32(s.end), lastOffset: int32(b.LastOffset() - s.base)})
		s.sinceIndex = 0
	}
	s.sinceIndex += len(b)
	s.updateMetadata(b, now)
	return b
}

// adjacent reports whether b directly follows chunk in the same backing array.
func adjacent(chunk, b []byte) bool {
	return cap(chunk) >= len(chunk)+len(b) && &chunk[:len(chunk)+1][len(chunk)] == &b[0]
}

// updateMetadata updates the marks, timestamps and counters for a newly appended batch.
func (s *segment) updateMetadata(b Batch, now int64) {
	offset, last := int32(b.BaseOffset()-s.base), b.LastOffset()-s.base
	if n := len(s.marks); n == 0 || s.end-int(s.marks[n-1].at) >= markStride {
		s.marks = append(s.marks, mark{at: int32(s.end), offset: offset, maxBefore: s.maxTimestamp, records: s.records})
	}
	if s.empty() {
		s.firstLogTime = s.logTime(b)
	}
	s.maxLogTime = max(s.maxLogTime, s.logTime(b))
	s.maxTimestamp = max(s.maxTimestamp, b.MaxTimestamp())
	s.end += len(b)
	s.records += b.dataRecords()
	s.lastOffsetRel = last
	s.modified = now
}

// cursor iterates over the batches of a segment.
type cursor struct {
	s     *segment
	chunk int
	at    int // position in the segment
}

func (s *segment) start() cursor { return cursor{s: s, at: s.trimmed} }

// cursorAt returns a cursor at a position, which must be the first byte of a batch.
func (s *segment) cursorAt(at int) cursor { return cursor{s: s, chunk: s.chunkAt(at), at: at} }

// chunkAt returns the index of the chunk that contains a position.
func (s *segment) chunkAt(at int) int {
	return sort.Search(len(s.chunks), func(i int) bool { return s.chunks[i].at > at }) - 1
}

// next returns the batch at the cursor and advances. ok is false at the end of the segment.
func (c *cursor) next() (b Batch, ok bool) {
	for c.chunk >= 0 && c.chunk < len(c.s.chunks) {
		k := &c.s.chunks[c.chunk]
		if rest := k.data[c.at-k.at:]; len(rest) > 0 {
			size := Batch(rest).size()
			c.at += size
			return rest[:size:size], true
		}
		c.chunk++
	}
	return nil, false
}

// find returns a cursor at the first batch whose last offset is at least offset, and that batch.
func (s *segment) find(offset int64) (c cursor, b Batch, ok bool) {
	if offset-s.base > s.lastOffsetRel {
		return cursor{}, nil, false
	}
	i := sort.Search(len(s.marks), func(i int) bool { return s.base+int64(s.marks[i].offset) > offset }) - 1
	if i < 0 {
		c = s.start()
	} else {
		c = s.cursorAt(int(s.marks[i].at))
	}
	for {
		before := c
		b, ok := c.next()
		if !ok {
			return cursor{}, nil, false
		}
		if b.LastOffset() >= offset {
			return before, b, true
		}
	}
}

// findTimestamp returns a cursor at the first batch whose max timestamp is at least ms.
func (s *segment) findTimestamp(ms int64) cursor {
	i := sort.Search(len(s.marks), func(i int) bool { return s.marks[i].maxBefore >= ms }) - 1
	c := s.start()
	if i >= 0 {
		c = s.cursorAt(int(s.marks[i].at))
	}
	for {
		before := c
		b, ok := c.next()
		if !ok || b.MaxTimestamp() >= ms {
			return before
		}
	}
}

// slices appends the segment's bytes [from, to) to out, with one slice per chunk.
func (s *segment) slices(out [][]byte, from, to int) [][]byte {
	for i := s.chunkAt(from); i >= 0 && i < len(s.chunks) && from < to; i++ {
		k := &s.chunks[i]
		end := min(to, k.at+len(k.data))
		out = append(out, k.data[from-k.at:end-k.at:end-k.at])
		from = end
	}
	return out
}

// trim drops batches from the front until it has freed at least n bytes, but always keeps the last
// batch. It returns the number of dropped batches. The positions of the others do not change.
func (s *segment) trim(n int) (batches int) {
	c := s.start()
	largest, latest := noTimestamp, noTimestamp
	for at := c.at; ; at = c.at {
		b, ok := c.next()
		if !ok || c.at == s.end || at-s.trimmed >= n {
			n = at
			break
		}
		batches++
		s.trimmedRecords += b.dataRecords()
		largest, latest = max(largest, b.MaxTimestamp()), max(latest, s.logTime(b))
	}
	if n == s.trimmed {
		return 0
	}
	i := s.chunkAt(n)
	clear(s.chunks[:i])
	s.chunks = s.chunks[i:]
	s.chunks[0].data = s.chunks[0].data[n-s.chunks[0].at:]
	s.chunks[0].at = n
	s.marks = s.marks[sort.Search(len(s.marks), func(i int) bool { return int(s.marks[i].at) >= n }):]
	s.index = s.index[sort.Search(len(s.index), func(i int) bool { return int(s.index[i].at) >= n }):]
	s.trimmed = n
	c = s.start()
	first, _ := c.next()
	s.shifts = s.shifts[max(s.shifts.index(first.BaseOffset()), 0):]
	s.firstLogTime = s.logTime(first)
	if largest == s.maxTimestamp || latest == s.maxLogTime {
		s.maxTimestamp, s.maxLogTime = first.MaxTimestamp(), s.firstLogTime
		for b, ok := c.next(); ok; b, ok = c.next() {
			s.maxTimestamp = max(s.maxTimestamp, b.MaxTimestamp())
			s.maxLogTime = max(s.maxLogTime, s.logTime(b))
		}
	}
	return batches
}
