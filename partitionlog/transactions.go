package partitionlog

import (
	"math"
	"sort"
)

// Verification is a token for a pending check with the transaction coordinator. The zero value
// means none.
type Verification uint64

// verification is a pending check with the transaction coordinator, started by the first batch of a
// producer's transaction.
type verification struct {
	token          Verification
	epoch          int16
	lowestSequence int32
	epochBump      bool // started by Produce v12+, in which each transaction has a new epoch
	startedAt      int64
}

// BeginVerification must precede the append of each transactional batch (KIP-890). needed is false
// if the transaction is already open in this log at the batch's epoch. Otherwise the caller asks
// the coordinator to verify (up to Produce v11) or add (from v12) the partition, and then appends
// with the token.
//
// A marker invalidates the token, so that a late batch cannot reopen a transaction. From v12, a token
// for the marker's own epoch stays valid. Append requires no token if
// transaction.partition.verification.enable is false.
func (l *Log) BeginVerification(now int64, batch []byte, version int16) (v Verification, needed bool) {
	if !OfTransaction(batch) {
		return 0, false
	}
	b := Batch(batch)
	if l.producers[b.ProducerID()].transactionOpen(b.ProducerEpoch()) {
		return 0, false
	}
	k := l.verifications[b.ProducerID()]
	if k == nil {
		l.lastToken++
		k = &verification{token: l.lastToken, epoch: b.ProducerEpoch(), lowestSequence: b.BaseSequence(), epochBump: version >= 12, startedAt: now}
		if l.verifications == nil {
			l.verifications = map[int64]*verification{}
		}
		l.verifications[b.ProducerID()] = k
	}
	if b.ProducerEpoch() > k.epoch {
		k.epoch, k.lowestSequence = b.ProducerEpoch(), b.BaseSequence()
	}
	if b.ProducerEpoch() == k.epoch {
		k.lowestSequence = min(k.lowestSequence, b.BaseSequence())
	}
	return k.token, true
}

// StaleEpoch reports whether the log knows a newer epoch of the batch's producer. Such a
// transactional batch gets INVALID_PRODUCER_EPOCH before verification.
func (l *Log) StaleEpoch(batch []byte) bool {
	if len(batch) < posRecordCount {
		return false // Append rejects it
	}
	stale, _ := l.ProducerState(Batch(batch).ProducerID(), Batch(batch).ProducerEpoch())
	return stale
}

// ProducerState reports whether the log knows a newer epoch of a producer, and whether its
// transaction is open at this epoch.
func (l *Log) ProducerState(id int64, epoch int16) (stale, open bool) {
	p := l.producers[id]
	return p != nil && p.epoch > epoch, p.transactionOpen(epoch)
}

// transactionOpen reports whether the producer has an open transaction at this epoch. p may be nil.
func (p *producer) transactionOpen(epoch int16) bool {
	return p != nil && p.txnFirst >= 0 && p.epoch == epoch
}

// checkTransaction rejects a transactional batch unless its transaction is open in this log or the
// coordinator has verified it.
func (l *Log) checkTransaction(p *producer, b Batch, o AppendOptions) *AppendError {
	if !b.Transactional() || p.transactionOpen(b.ProducerEpoch()) {
		return nil
	}
	if p != nil && p.epoch > b.ProducerEpoch() {
		return reject(CodeInvalidProducerEpoch, l.logStart, "producer %d sent epoch %d; its current epoch is %d", b.ProducerID(), b.ProducerEpoch(), p.epoch)
	}
	if v := l.verifications[b.ProducerID()]; l.cfg.TransactionVerification && o.Origin == OriginClient && (v == nil || v.token != o.Verification) {
		return reject(CodeInvalidTxnState, l.logStart, "producer %d sent a transactional batch; it has no open transaction in this partition, and the coordinator did not verify one", b.ProducerID())
	}
	return nil
}

// Marker describes the end of a transaction.
type Marker struct {
	ProducerID       int64
	ProducerEpoch    int16
	Commit           bool
	CoordinatorEpoch int32
	// TransactionVersion is 2 if every transaction increments the epoch. An unchanged epoch is then
	// rejected, unless no transaction is open or the epoch is the maximum. The value -1 is reserved
	// for replication.
	TransactionVersion int16
}

const unknownTransactionVersion = -1

// AppendMarker appends the control batch that ends a transaction (WriteTxnMarkers), even if no
// transaction is open. It fails with UNKNOWN_SERVER_ERROR for transaction version -1,
// INVALID_PRODUCER_EPOCH for a stale producer epoch, and TRANSACTION_COORDINATOR_FENCED for a stale
// coordinator epoch.
func (l *Log) AppendMarker(now int64, m Marker) (AppendResult, *AppendError) {
	b := buildMarker(now, m)
	b.setMaxTimestamp(l.cfg.TimestampType, now)
	rolled := l.maybeRoll(now, len(b), now, l.end)
	if b.hasProducerID() { // a negative ID has no producer state to check against
		if err := l.checkMarker(m); err != nil {
			return AppendResult{}, err
		}
	}
	if l.storage != nil {
		if err := l.writeAhead(b, 0, OriginClient); err != nil {
			return AppendResult{}, err
		}
	}
	b = l.store(now, 0, b, false)
	if b.hasProducerID() {
		l.completeTransaction(b, m)
	}
	return AppendResult{
		BaseOffset: b.BaseOffset(), LastOffset: b.BaseOffset(), LogAppendTime: l.logAppendTime(now), LogStart: l.logStart,
		Rolled: rolled, Records: 1, Bytes: len(b),
	}, nil
}

func (l *Log) checkMarker(m Marker) *AppendError {
	p, known := l.producers[m.ProducerID]
	if !known {
		p = &producer{epoch: noProducerEpoch, coordinatorEpoch: -1, txnFirst: -1}
	}
	old := m.ProducerEpoch < p.epoch
	switch {
	case m.TransactionVersion == unknownTransactionVersion && !(known && old):
		return reject(CodeUnknownServerError, l.logStart, "a marker for producer %d has transaction version %d", m.ProducerID, m.TransactionVersion)
	case old, m.TransactionVersion >= 2 && m.ProducerEpoch == p.epoch && p.txnFirst >= 0 && m.ProducerEpoch != math.MaxInt16:
		return reject(CodeInvalidProducerEpoch, l.logStart, "a marker for producer %d has epoch %d; the producer's current epoch is %d", m.ProducerID, m.ProducerEpoch, p.epoch)
	case m.CoordinatorEpoch < p.coordinatorEpoch:
		return reject(CodeTxnCoordinatorFenced, l.logStart, "a marker for producer %d has coordinator epoch %d; the current one is %d", m.ProducerID, m.CoordinatorEpoch, p.coordinatorEpoch)
	}
	return nil
}

// completeTransaction updates the producer state and the lists of open and aborted transactions
// after a marker was appended.
func (l *Log) completeTransaction(b Batch, m Marker) {
	first, open := l.applyMarker(b, m)
	if open && !m.Commit {
		stable := b.BaseOffset() + 1
		if len(l.open) > 0 {
			stable = l.open[0].FirstOffset
		}
		l.aborted = append(l.aborted, AbortedTxn{ProducerID: m.ProducerID, FirstOffset: first, LastOffset: b.BaseOffset(), LastStable: stable})
	}
}

// applyMarker updates the producer state for a marker. If the marker ends an open transaction, it
// returns the transaction's first offset.
func (l *Log) applyMarker(b Batch, m Marker) (first int64, open bool) {
	p := l.producer(m.ProducerID)
	first = p.txnFirst
	if first >= 0 {
		i := sort.Search(len(l.open), func(i int) bool { return l.open[i].FirstOffset >= first })
		l.open = append(l.open[:i], l.open[i+1:]...)
	}
	p.setEpoch(m.ProducerEpoch)
	p.txnFirst = -1
	p.coordinatorEpoch = m.CoordinatorEpoch
	p.lastTimestamp, p.shift = b.MaxTimestamp(), 0
	// With Produce v12+, the marker has the epoch of the next transaction. A verification at that
	// epoch belongs to the next transaction, so it survives.
	if v := l.verifications[m.ProducerID]; v != nil && (!v.epochBump || v.epoch != m.ProducerEpoch) {
		delete(l.verifications, m.ProducerID)
	}
	return first, first >= 0
}

// markerOf decodes the marker in a stored control batch. ok is false if compaction has removed the
// batch's record.
func markerOf(b Batch) (m Marker, ok bool) {
	if b.RecordCount() == 0 {
		return Marker{}, false
	}
	r := recordReader{buf: b[headerSize:]}
	var rec rawRecord
	if r.next(&rec) != nil {
		return Marker{}, false
	}
	return ParseMarker(rec.record(b))
}

// LastStable returns the last stable offset, at which a read_committed consumer stops. It is the
// first offset of the oldest open transaction or, if the log start offset has passed that, the base
// offset of the batch that contains the log start offset. It never exceeds the high watermark, and
// equals it if no transaction is open.
func (l *Log) LastStable() int64 {
	if len(l.open) == 0 {
		return l.HighWatermark()
	}
	first := l.open[0].FirstOffset
	if first < l.logStart {
		_, _, b, ok := l.findBatch(l.logStart)
		if !ok {
			return l.HighWatermark()
		}
		first = b.BaseOffset()
	}
	return min(first, l.HighWatermark())
}

// AbortedTxn is an entry of the index of aborted transactions.
type AbortedTxn struct {
	ProducerID  int64
	FirstOffset int64
	LastOffset  int64 // offset of the abort marker
	LastStable  int64 // last stable offset after the abort
}

// OpenTransaction is a transaction that has no marker yet.
type OpenTransaction struct {
	ProducerID    int64
	ProducerEpoch int16 // of its first batch
	FirstOffset   int64
	Started       int64 // max timestamp of its first batch, in ms
}

// OpenTransactions returns the open transactions, sorted by first offset.
func (l *Log) OpenTransactions() []OpenTransaction { return append([]OpenTransaction(nil), l.open...) }

// AbortedTransactions returns the aborted transactions that overlap the offsets [from, to), in the
// order of their markers.
func (l *Log) AbortedTransactions(from, to int64) []AbortedTxn {
	out := []AbortedTxn{}
	i := sort.Search(len(l.aborted), func(i int) bool { return l.aborted[i].LastOffset >= from })
	for _, t := range l.aborted[i:] {
		if t.FirstOffset < to {
			out = append(out, t)
		}
		if t.LastStable >= to {
			break // all later entries start after the range
		}
	}
	return out
}

// pruneAborted drops the aborted transactions whose marker is outside the offsets [from, to).
func (l *Log) pruneAborted(from, to int64) {
	i := sort.Search(len(l.aborted), func(i int) bool { return l.aborted[i].LastOffset >= from })
	j := sort.Search(len(l.aborted), func(i int) bool { return l.aborted[i].LastOffset >= to })
	if i == j {
		l.aborted = nil
		return
	}
	l.aborted = l.aborted[i:j]
}
