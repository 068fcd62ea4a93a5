package partitionlog

// Origin is the source of an append.
type Origin int8

const (
	// OriginClient is a Produce request. All checks apply.
	OriginClient Origin = iota
	// OriginCoordinator is a group or transaction coordinator that writes to its internal topic.
	// Sequence numbers are not checked. A transactional batch (offsets committed in a transaction)
	// needs no Verification, because the broker consults the transaction coordinator and appends in
	// one step.
	OriginCoordinator
)

// AppendOptions configures one append.
type AppendOptions struct {
	Origin Origin
	// Verification is the token from BeginVerification. Pass it once the transaction coordinator
	// has confirmed the transaction. It is ignored for batches that need no verification.
	Verification Verification
	// Codecs is scratch memory for decompression. If it is nil, Append allocates as needed.
	Codecs *Codecs
	// FrameSize is the capacity of the buffer (the request frame) that contains the batch, or 0 if
	// the batch has its own buffer. A batch that is small, or small relative to FrameSize, is
	// copied. Otherwise the log retains the slice, and the caller must not modify it.
	FrameSize int
	// Keep makes the log always retain the slice. See KeepFrame.
	Keep bool
	// Clocks relates the producer's clock to the log's, if they differ.
	Clocks Clocks
}

// KeepFrame reports whether all batches of a request frame should be retained instead of copied.
// Retaining one batch keeps the whole frame alive, so the batches must fill most of the frame and
// must not be too small. frame is the size of the frame, batches is the number of batches, and size
// is their total size.
func KeepFrame(frame, batches, size int) bool {
	return size > maxCopySize && size >= batches*minAvgRetainSize && frame-size <= size/16
}

// AppendResult describes a successful append.
type AppendResult struct {
	BaseOffset int64 // first offset assigned; for a duplicate, that of the original batch
	LastOffset int64
	// LogAppendTime is the append time on a LogAppendTime topic, and otherwise -1. For a duplicate
	// it is the max timestamp of the original batch.
	LogAppendTime int64
	LogStart      int64
	Duplicate     bool // a retry of one of the producer's last five batches; nothing was appended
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
	// Records lists the invalid records (Produce v8+).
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
	v, rejected := l.validate(l.validationTime(now, batch, o.Clocks), batch, o)
	if rejected != nil {
		return AppendResult{}, rejected
	}
	b := v.batch
	if len(b) > l.cfg.SegmentBytes {
		return AppendResult{}, reject(CodeRecordListTooLarge, -1, "the batch has %d bytes; segment.bytes is %d", len(b), l.cfg.SegmentBytes)
	}
	shift := l.shiftOf(v.maxTimestamp, now, o.Clocks)
	logNow := o.Clocks.logTime(now)
	// Kafka rolls before it checks the producer, so a batch that is rejected below may still have
	// started a segment.
	rolled := l.maybeRoll(logNow, len(b), v.maxTimestamp+shift, l.end+int64(b.lastOffsetDelta()))
	if b.hasProducerID() {
		dup, rejected := l.checkProducer(b, o)
		if rejected != nil {
			return AppendResult{}, rejected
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
	b = l.store(logNow, shift, b, v.rebuilt && len(b) > maxCopySize || !v.rebuilt && o.Keep || shouldRetain(b, o.FrameSize))
	if b.hasProducerID() {
		l.applyData(b, l.active().shifts.at(b.BaseOffset()))
	}
	return AppendResult{
		BaseOffset: b.BaseOffset(), LastOffset: b.LastOffset(), LogAppendTime: l.logAppendTime(now), LogStart: l.logStart,
		Rolled: rolled, Records: b.RecordCount(), Bytes: len(b),
	}, nil
}

// logAppendTime returns the LogAppendTime field of a Produce response.
func (l *Log) logAppendTime(now int64) int64 {
	if l.cfg.TimestampType == LogAppendTime {
		return now
	}
	return noTimestamp
}
