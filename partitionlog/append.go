package partitionlog

// Origin is the source of an append.
type Origin int8

const (
	// OriginClient is a Produce request: everything is checked.
	OriginClient Origin = iota
	// OriginCoordinator is a group or transaction coordinator writing its own topic: sequences are not checked. A transactional
	// batch (offsets committed in a transaction) needs no token: the broker asks the transaction coordinator and writes in one
	// step.
	OriginCoordinator
)

// AppendOptions configures one append.
type AppendOptions struct {
	Origin Origin
	// Verification is what BeginVerification returned, once the transaction coordinator has agreed. Ignored for batches that
	// need none.
	Verification Verification
	// Codecs is scratch memory for decompression. If it is nil, Append allocates as needed.
	Codecs *Codecs
	// FrameSize is the capacity of the buffer that contains the batch, or 0 if the batch has its own.
	// A batch that is small, or small relative to FrameSize, is copied. Otherwise the log retains the
	// slice, and the caller must not modify it.
	FrameSize int
	// Keep makes the log always retain the slice. See KeepFrame.
	Keep bool
	// Clocks relates the producer's clock to the log's, if they differ.
	Clocks Clocks
}

// KeepFrame reports whether all batches of a frame should be retained instead of copied.
// Retaining one keeps the whole frame alive, so they must fill most of it and not be too small.
// size is their total size.
func KeepFrame(frame, batches, size int) bool {
	return size > copyBelow && size >= batches*keepFrom && frame-size <= size/16
}

// AppendResult describes a successful append.
type AppendResult struct {
	BaseOffset    int64 // first offset assigned; for a duplicate that of the first copy
	LastOffset    int64
	LogAppendTime int64 // now on LogAppendTime topics, the original's max timestamp for a duplicate, otherwise -1
	LogStart      int64
	Duplicate     bool // nothing was appended: one of the producer's last five batches was sent again
	Rolled        bool // a new segment was started
	Records       int  // records appended; 0 for a duplicate
	Bytes         int  // bytes appended; 0 for a duplicate
}

// AppendError describes a rejected batch. Nothing was appended, but a segment may have been
// rolled.
type AppendError struct {
	Code int16
	// Message is the response's error_message; "" means null.
	Message string
	// Reason is a one-line explanation for logs. It is always set.
	Reason string
	// Records lists the bad records (Produce v8+).
	Records []RecordError
	// LogStart is the log start offset for the response. For some errors Kafka sends -1.
	LogStart int64
}

// RecordError describes an invalid record in a rejected batch.
type RecordError struct {
	Index   int32
	Message string
}

func (e *AppendError) Error() string { return e.Reason }

// Append validates and appends a batch from SplitProduce. It checks in Kafka's order: size and
// checksum, header, records, segment.bytes, then producer epoch and sequence. It modifies the
// header in place, even if it rejects the batch.
func (l *Log) Append(now int64, batch []byte, o AppendOptions) (AppendResult, *AppendError) {
	v, refused := l.validate(l.validationTime(now, batch, o.Clocks), batch, o)
	if refused != nil {
		return AppendResult{}, refused
	}
	b := v.batch
	if len(b) > l.cfg.SegmentBytes {
		return AppendResult{}, refuse(CodeRecordListTooLarge, -1, "the batch has %d bytes; segment.bytes is %d", len(b), l.cfg.SegmentBytes)
	}
	shift := l.shiftOf(v.maxTimestamp, now, o.Clocks)
	logNow := o.Clocks.logTime(now)
	// The roll comes before the producer is looked at, so even a batch that is refused now may have started a segment.
	rolled := l.maybeRoll(logNow, len(b), v.maxTimestamp+shift, l.end+int64(b.lastOffsetDelta()))
	if b.hasProducerID() {
		dup, refused := l.checkProducer(b, o)
		if refused != nil {
			return AppendResult{}, refused
		}
		if dup != nil {
			return AppendResult{
				BaseOffset: dup.lastOffset - int64(dup.offsetDelta), LastOffset: dup.lastOffset, LogAppendTime: dup.timestamp,
				LogStart: l.logStart, Duplicate: true, Rolled: rolled,
			}, nil
		}
	}
	if l.storage != nil {
		if err := l.writeAhead(b, shift, o.Origin); err != nil {
			return AppendResult{}, err
		}
	}
	b = l.store(logNow, shift, b, v.own && len(b) > copyBelow || !v.own && o.Keep || keeps(b, o.FrameSize))
	if b.hasProducerID() {
		l.applyData(b)
	}
	return AppendResult{
		BaseOffset: b.BaseOffset(), LastOffset: b.LastOffset(), LogAppendTime: l.logAppendTime(now), LogStart: l.logStart,
		Rolled: rolled, Records: b.RecordCount(), Bytes: len(b),
	}, nil
}

// logAppendTime is what a Produce answer says of it.
func (l *Log) logAppendTime(now int64) int64 {
	if l.cfg.TimestampType == LogAppendTime {
		return now
	}
	return noTimestamp
}
