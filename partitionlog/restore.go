package partitionlog

// StoredSegment is a segment that was read from a [Storage].
type StoredSegment struct {
	SegmentInfo
	// Data holds complete, intact batches in offset order.
	Data []byte
}

// Restore fills a new log from a checkpoint and at least one segment, and returns the highest
// leader epoch of its records. It replays the batches from c.End on to update the producer and
// transaction state. shiftAt must return the shift that [Storage] received with the data batch at
// an offset.
func (l *Log) Restore(now int64, c Checkpoint, segments []StoredSegment, shiftAt func(offset int64) int64) (leaderEpoch int32) {
	infos := make([]SegmentInfo, len(segments))
	for i, s := range segments {
		infos[i] = s.SegmentInfo
	}
	return l.RestoreFrom(now, c, infos, shiftAt, func(i int, add func(Batch, bool)) {
		for rest := Batch(segments[i].Data); len(rest) > 0; rest = rest[rest.size():] {
			add(rest[:rest.size()], true)
		}
	})
}

// RestoreFrom is Restore for segments that are read one batch at a time. It calls read with each
// segment's index, and read passes the segment's batches to add. The log copies those that it is
// told to keep. The others must precede them all, and are dropped as by [Log.DropOldest]: they
// count for the producer and transaction state, and the log starts after them.
func (l *Log) RestoreFrom(now int64, c Checkpoint, segments []SegmentInfo, shiftAt func(offset int64) int64,
	read func(segment int, add func(b Batch, keep bool))) (leaderEpoch int32) {
	l.restoreCheckpoint(c)
	l.segments = nil
	droppedTo := int64(-1)
	for i, info := range segments {
		s := newSegment(info.Base, info.Created, info.Jitter)
		s.modified = info.Modified
		read(i, func(b Batch, keep bool) {
			var shift int64
			if !b.Control() {
				shift = shiftAt(b.BaseOffset())
			}
			if keep {
				s.shifts.set(b.BaseOffset(), shift)
				s.append(&l.arena, b, false, s.modified, l.cfg.IndexIntervalBytes)
				l.size += int64(len(b))
			} else {
				l.segments, droppedTo = nil, b.LastOffset()+1
			}
			if b.BaseOffset() >= c.End {
				l.replay(b, shift)
				s.modified = now
			}
		})
		if emptied := s.empty() && droppedTo > s.base; !emptied {
			l.segments = append(l.segments, s)
		} else if i == len(segments)-1 {
			l.segments = append(l.segments, newSegment(l.end, now, info.Jitter))
		}
	}
	if droppedTo >= 0 {
		l.advanceLogStart(max(droppedTo, l.segments[0].base))
		l.pruneAborted(droppedTo, l.end)
	}
	if n := len(l.epochs); n > 0 {
		l.leaderEpoch, l.emptyEpochs = l.epochs[n-1].epoch, nil
	}
	return l.leaderEpoch
}

func (l *Log) restoreCheckpoint(c Checkpoint) {
	l.logStart, l.end, l.cleanedTo, l.heldWatermark = c.Start, c.End, c.CleanedTo, -1
	l.open, l.aborted = c.Open, c.Aborted
	for _, e := range c.Epochs {
		l.epochs = append(l.epochs, epochEntry{e.Epoch, e.Offset})
	}
	for _, saved := range c.Producers {
		p := l.producer(saved.ID)
		p.epoch, p.coordinatorEpoch = saved.Epoch, saved.CoordinatorEpoch
		p.lastTimestamp, p.shift = saved.Timestamp, saved.Shift
		for i, b := range saved.Batches[max(len(saved.Batches)-maxRecentBatches, 0):] {
			p.batches[i] = producerBatch{b.LastSequence, b.OffsetDelta, b.LastOffset, b.Timestamp}
			p.count = int8(i + 1)
		}
	}
	for _, t := range c.Open {
		l.producer(t.ProducerID).txnFirst = t.FirstOffset
	}
}

// replay applies a batch that was appended after the checkpoint.
func (l *Log) replay(b Batch, shift int64) {
	l.end = b.LastOffset() + 1
	l.assignEpoch(b.LeaderEpoch(), b.BaseOffset())
	switch {
	case !b.hasProducerID():
	case !b.Control():
		l.applyData(b, shift)
	default:
		if m, ok := markerOf(b); ok {
			l.completeTransaction(b, m)
		}
	}
}
