package partitionlog

import (
	"cmp"
	"math"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// maxRecentBatches is the number of batches per producer for which the log detects duplicates.
const maxRecentBatches = 5

// producer is the log's state for one producer ID.
type producer struct {
	epoch            int16
	count            int8 // number of entries in use in batches
	batches          [maxRecentBatches]producerBatch
	lastTimestamp    int64 // max timestamp of the last batch or marker
	shift            int64 // converts lastTimestamp to the log's clock
	coordinatorEpoch int32
	txnFirst         int64 // first offset of the open transaction, or -1
}

// producerBatch holds the metadata of a recent batch, to detect a retry of it.
type producerBatch struct {
	lastSequence int32
	offsetDelta  int32
	lastOffset   int64
	timestamp    int64
}

func (p *producer) lastSequence() int32 {
	if p.count == 0 {
		return noSequence
	}
	return p.batches[p.count-1].lastSequence
}

// duplicate returns the recent batch with the same epoch and sequence range as b, or nil.
func (p *producer) duplicate(b Batch) *producerBatch {
	if p.epoch != b.ProducerEpoch() {
		return nil
	}
	for i := range p.batches[:p.count] {
		k := &p.batches[i]
		if k.lastSequence == b.lastSequence() && decrementSequence(k.lastSequence, k.offsetDelta) == b.BaseSequence() {
			return k
		}
	}
	return nil
}

// addBatch records b as the producer's newest batch, evicting the oldest if there are already five.
// A new epoch evicts all of them.
func (p *producer) addBatch(b Batch) {
	p.setEpoch(b.ProducerEpoch())
	if p.count == maxRecentBatches {
		copy(p.batches[:], p.batches[1:])
		p.count--
	}
	p.batches[p.count] = producerBatch{b.lastSequence(), b.lastOffsetDelta(), b.LastOffset(), b.MaxTimestamp()}
	p.count++
	p.lastTimestamp = b.MaxTimestamp()
}

func (p *producer) setEpoch(epoch int16) {
	if p.epoch != epoch {
		p.epoch = epoch
		p.count = 0
	}
}

// incrementSequence adds n to a sequence number. Sequence numbers wrap from math.MaxInt32 to 0.
func incrementSequence(sequence, n int32) int32 {
	if sequence > math.MaxInt32-n {
		return n - (math.MaxInt32 - sequence) - 1
	}
	return sequence + n
}

func decrementSequence(sequence, n int32) int32 {
	if sequence < n {
		return math.MaxInt32 - (n - sequence) + 1
	}
	return sequence - n
}

func isNextSequence(last, next int32) bool {
	return int64(next) == int64(last)+1 || (next == 0 && last == math.MaxInt32)
}

// checkProducer validates the epoch, sequence number and transaction state of a batch that has a
// producer ID. If the batch is a retry, dup describes the original.
func (l *Log) checkProducer(b Batch, o AppendOptions) (dup *producerBatch, rejected *AppendError) {
	p := l.producers[b.ProducerID()]
	if p != nil && o.Origin == OriginClient {
		if dup = p.duplicate(b); dup != nil {
			return dup, nil
		}
	}
	if err := l.checkTransaction(p, b, o); err != nil {
		return nil, err
	}
	known := noProducerEpoch // so an unknown producer is rejected if its epoch is below -1
	if p != nil {
		known = p.epoch
	}
	if b.ProducerEpoch() < known {
		return nil, reject(CodeInvalidProducerEpoch, l.logStart, "producer %d sent epoch %d; its current epoch is %d", b.ProducerID(), b.ProducerEpoch(), known)
	}
	if o.Origin == OriginClient {
		if err := l.checkSequence(p, b); err != nil {
			return nil, err
		}
	}
	if p != nil && p.txnFirst >= 0 && !b.Transactional() {
		return nil, reject(CodeInvalidTxnState, l.logStart, "producer %d sent a non-transactional batch while its transaction from offset %d is open", b.ProducerID(), p.txnFirst)
	}
	return nil, nil
}

// checkSequence rejects a batch whose sequence number does not follow the producer's previous one.
func (l *Log) checkSequence(p *producer, b Batch) *AppendError {
	id, first := b.ProducerID(), b.BaseSequence()
	v := l.verifications[id]
	if v != nil && first > v.lowestSequence {
		return reject(CodeOutOfOrderSequence, l.logStart, "producer %d sent sequence %d; a batch with sequence %d is still waiting for transaction verification", id, first, v.lowestSequence)
	}
	// With Produce v12+, a producer without recent batches must start at sequence 0. The version of
	// the request that began the verification applies, however long ago that was.
	if v != nil && v.epochBump && (p == nil || p.count == 0) && first != 0 {
		return reject(CodeOutOfOrderSequence, l.logStart, "producer %d has no earlier batch in this partition and sent sequence %d; want 0", id, first)
	}
	switch {
	// An unknown producer may start at any sequence, because its earlier records may have been
	// deleted.
	case p == nil || p.epoch == noProducerEpoch:
	case b.ProducerEpoch() != p.epoch:
		if first != 0 {
			return reject(CodeOutOfOrderSequence, l.logStart, "producer %d started epoch %d at sequence %d; want 0", id, b.ProducerEpoch(), first)
		}
	case !isNextSequence(p.lastSequence(), first):
		return reject(CodeOutOfOrderSequence, l.logStart, "producer %d sent sequence %d; its last sequence is %d", id, first, p.lastSequence())
	}
	return nil
}

// applyData updates the producer state after a data batch was appended.
func (l *Log) applyData(b Batch, shift int64) {
	p := l.producer(b.ProducerID())
	p.addBatch(b)
	p.shift = shift
	if b.Transactional() {
		if p.txnFirst < 0 {
			p.txnFirst = b.BaseOffset()
			l.open = append(l.open, OpenTransaction{ProducerID: b.ProducerID(), ProducerEpoch: b.ProducerEpoch(), FirstOffset: p.txnFirst, Started: b.MaxTimestamp()})
		}
		delete(l.verifications, b.ProducerID())
	}
}

func (l *Log) producer(id int64) *producer {
	p := l.producers[id]
	if p == nil {
		p = &producer{epoch: noProducerEpoch, lastTimestamp: noTimestamp, coordinatorEpoch: -1, txnFirst: -1}
		if l.producers == nil {
			l.producers = map[int64]*producer{}
		}
		l.producers[id] = p
	}
	return p
}

// ProducerState describes a producer, as in DescribeProducers.
type ProducerState struct {
	ProducerID       int64
	Epoch            int16
	LastSequence     int32 // -1 after a marker with a new epoch
	LastTimestamp    int64
	CoordinatorEpoch int32 // -1 before the first marker
	TxnStart         int64 // first offset of the open transaction, or -1
}

// Producers returns the known producers, sorted by ID.
func (l *Log) Producers() []ProducerState {
	out := make([]ProducerState, 0, len(l.producers))
	for id, p := range l.producers {
		out = append(out, ProducerState{id, p.epoch, p.lastSequence(), p.lastTimestamp, p.coordinatorEpoch, p.txnFirst})
	}
	sorted.Func(out, func(a, b ProducerState) int { return cmp.Compare(a.ProducerID, b.ProducerID) })
	return out
}

// HasExpiredProducer reports whether ExpireProducers would remove a producer.
func (l *Log) HasExpiredProducer(now int64) bool {
	for _, p := range l.producers {
		if l.isExpired(p, now) {
			return true
		}
	}
	return false
}

func (l *Log) isExpired(p *producer, now int64) bool {
	return p.txnFirst < 0 && now-(p.lastTimestamp+p.shift) >= l.cfg.ProducerIDExpirationMs
}

// ExpireProducers removes the producers that have no open transaction and whose last record is at
// least producer.id.expiration.ms old, and returns their number. It also drops pending
// verifications of that age.
func (l *Log) ExpireProducers(now int64) int {
	n := 0
	for id, p := range l.producers {
		if l.isExpired(p, now) {
			delete(l.producers, id)
			n++
		}
	}
	for id, v := range l.verifications {
		if now-v.startedAt >= l.cfg.ProducerIDExpirationMs {
			delete(l.verifications, id)
		}
	}
	return n
}
