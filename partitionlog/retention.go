package partitionlog

// DeleteRecords advances the log start offset to offset, or to the high watermark if offset is -1,
// and returns the low watermark. An offset below the log start offset changes nothing.
//
// It fails with POLICY_VIOLATION if cleanup.policy is only compact, and with OFFSET_OUT_OF_RANGE
// for an offset below -1 or above the high watermark. The low watermark is then -1.
func (l *Log) DeleteRecords(offset int64) (low int64, code int16) {
	if l.cfg.CleanupCompact && !l.cfg.CleanupDelete {
		return -1, CodePolicyViolation
	}
	if offset == -1 {
		offset = l.HighWatermark()
	}
	if offset < 0 || offset > l.HighWatermark() {
		return -1, CodeOffsetOutOfRange
	}
	l.advanceLogStart(offset)
	return l.logStart, CodeNone
}

// advanceLogStart raises the log start offset, and never lowers it. The batches below it stay in
// memory until retention removes their segment.
func (l *Log) advanceLogStart(offset int64) {
	if offset <= l.logStart {
		return
	}
	l.logStart = offset
	if l.heldWatermark >= 0 {
		l.heldWatermark = max(l.heldWatermark, offset)
	}
	l.truncateEpochsFromStart(offset)
}

// Removed counts deleted data.
type Removed struct {
	Segments int
	Batches  int // only those deleted from a segment that remains
	Bytes    int64
}

// ApplyRetention removes the segments below the log start offset. If cleanup.policy contains
// delete, it also removes those that exceed retention.bytes or retention.ms.
func (l *Log) ApplyRetention(now int64) Removed {
	total := l.removeWhile(now, l.belowLogStart)
	if l.cfg.CleanupDelete {
		total.add(l.removeWhile(now, l.exceedsRetentionBytes()))
		total.add(l.removeWhile(now, l.exceedsRetentionMs(now)))
	}
	return total
}

// RetentionIsDue reports whether ApplyRetention would remove a segment.
func (l *Log) RetentionIsDue(now int64) bool {
	return l.countWhile(l.belowLogStart) > 0 ||
		(l.cfg.CleanupDelete && l.countWhile(l.exceedsRetentionBytes())+l.countWhile(l.exceedsRetentionMs(now)) > 0)
}

// ExpiredRecords returns how many of the records of [Log.RecordCount] ApplyRetention would delete.
func (l *Log) ExpiredRecords(now int64) int64 {
	if !l.cfg.CleanupDelete {
		return 0
	}
	return l.recordsIn(l.segments[:max(l.countWhile(l.exceedsRetentionBytes()), l.countWhile(l.exceedsRetentionMs(now)))])
}

func (r *Removed) add(more Removed) {
	r.Segments += more.Segments
	r.Batches += more.Batches
	r.Bytes += more.Bytes
}

func (l *Log) belowLogStart(at int) bool {
	return at+1 < len(l.segments) && l.segments[at+1].base <= l.logStart
}

// exceedsRetentionBytes returns a predicate for removeWhile. It selects segments as long as the
// rest of the log is at least retention.bytes in size.
func (l *Log) exceedsRetentionBytes() func(at int) bool {
	excess := l.size - l.cfg.RetentionBytes
	return func(at int) bool {
		if l.cfg.RetentionBytes < 0 || excess < int64(l.segments[at].size()) {
			return false
		}
		excess -= int64(l.segments[at].size())
		return true
	}
}

// exceedsRetentionMs returns a predicate for removeWhile. It selects segments whose newest record
// is older than retention.ms.
func (l *Log) exceedsRetentionMs(now int64) func(at int) bool {
	return func(at int) bool {
		return l.cfg.RetentionMs >= 0 && now-l.segments[at].largestLogTime() > l.cfg.RetentionMs
	}
}

// removeWhile removes segments, oldest first, while due returns true for their index. It never
// removes an empty active segment, or a segment that extends past the high watermark. If it removes
// the active segment, it starts a new one.
func (l *Log) removeWhile(now int64, due func(at int) bool) Removed {
	return l.removeSegments(now, l.countWhile(due))
}

// countWhile returns the number of segments that removeWhile removes.
func (l *Log) countWhile(due func(at int) bool) (n int) {
	for n < len(l.segments) && l.segmentEnd(n) <= l.HighWatermark() && due(n) && !(n == len(l.segments)-1 && l.segments[n].empty()) {
		n++
	}
	return n
}

// segmentEnd returns the first offset after the segment with the given index.
func (l *Log) segmentEnd(at int) int64 {
	if at+1 < len(l.segments) {
		return l.segments[at+1].base
	}
	return l.end
}

func (l *Log) removeSegments(now int64, n int) Removed {
	if n == 0 {
		return Removed{}
	}
	if n == len(l.segments) {
		l.roll(now)
	}
	removed := Removed{Segments: n}
	for _, s := range l.segments[:n] {
		removed.Bytes += int64(s.size())
	}
	clear(l.segments[:n])
	l.segments = l.segments[n:]
	l.size -= removed.Bytes
	l.arena.shrink(l.size)
	l.advanceLogStart(l.segments[0].base)
	l.pruneAborted(l.segments[0].base, l.end)
	return removed
}

// DropOldest frees at least n bytes if possible, and advances the log start. It removes the
// oldest segments, then batches of the active segment except the last. It implements a memory
// limit, which Kafka does not have. Choose n large enough that calls are rare.
func (l *Log) DropOldest(now int64, n int64) Removed {
	segments := 0
	for freed := int64(0); segments < len(l.segments)-1 && freed < n; segments++ {
		freed += int64(l.segments[segments].size())
	}
	removed := l.removeSegments(now, segments)
	if removed.Bytes < n && len(l.segments) == 1 {
		removed.add(l.trimOldest(int(min(n-removed.Bytes, l.size))))
	}
	return removed
}

// DropExpired is ApplyRetention for a broker that is short of memory. It removes single batches,
// as if each were a segment, except for the last batch of a segment that remains. It also rolls
// a compacted log whose active segment is too old or too large, which otherwise takes a write.
func (l *Log) DropExpired(now int64) Removed {
	if l.cfg.CleanupCompact && l.activeIsOverdue(now) {
		l.Roll(now)
	}
	removed := l.ApplyRetention(now)
	s := l.segments[0]
	c, n := s.start(), 0
	for b, ok := c.next(); ok && b.LastOffset() < l.HighWatermark(); b, ok = c.next() {
		tooLarge := l.cfg.RetentionBytes >= 0 && l.size-int64(n+len(b)) >= l.cfg.RetentionBytes
		tooOld := l.cfg.RetentionMs >= 0 && s.logTime(b) >= 0 && now-s.logTime(b) > l.cfg.RetentionMs
		if expired := l.cfg.CleanupDelete && (tooLarge || tooOld); !expired && b.LastOffset() >= l.logStart {
			break
		}
		n += len(b)
	}
	removed.add(l.trimOldest(n))
	return removed
}

// activeIsOverdue reports whether the next write would roll the log. A segment that is old only by
// its timestamps is not, because the next record may be as old.
func (l *Log) activeIsOverdue(now int64) bool {
	s := l.active()
	return s.end >= l.cfg.SegmentBytes || min(s.age(now, now), now-s.created) > l.cfg.segmentMs()-s.jitter
}

// trimOldest frees at least n bytes of the first segment, but keeps its last batch.
func (l *Log) trimOldest(n int) Removed {
	s := l.segments[0]
	before, batches := s.size(), s.trim(n)
	if batches == 0 {
		return Removed{}
	}
	freed := int64(before - s.size())
	l.size -= freed
	l.arena.shrink(l.size)
	c := s.start()
	first, _ := c.next()
	l.advanceLogStart(first.BaseOffset())
	l.pruneAborted(first.BaseOffset(), l.end)
	return Removed{Batches: batches, Bytes: freed}
}
