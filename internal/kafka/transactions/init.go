package transactions

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// Producer is a producer ID and its epoch.
type Producer struct {
	ID    int64
	Epoch int16
}

// noProducer is the producer in an error response, and in a request that names no producer.
var noProducer = Producer{noProducerID, noProducerEpoch}

// ValidTimeout reports whether a transaction timeout is allowed. Kafka checks it before it looks
// up the coordinator.
func (c Config) ValidTimeout(timeoutMs int32) bool {
	return timeoutMs > 0 && int64(timeoutMs) <= c.MaxTimeout.Milliseconds()
}

// InitProducerID starts a transactional producer's session. given is the request's producer, or
// -1 and -1. The caller checks that the ID is not empty and that both fields or neither are set.
func (s *Shard) InitProducerID(now time.Time, id string, timeoutMs int32, given Producer) (Producer, int16, Effects) {
	if !s.cfg.ValidTimeout(timeoutMs) {
		return noProducer, errcode.InvalidTransactionTimeout, s.end()
	}
	e := s.entries[id]
	if e == nil { // the new entry is in memory only, until its first record is written
		e = &entry{id: id, producer: s.newID(), previous: noProducerID, next: noProducerID, epoch: noProducerEpoch, timeoutMs: timeoutMs,
			started: -1, updated: now.UnixMilli(), lastEpoch: noProducerEpoch}
		s.entries[id] = e
	}
	if e.ending {
		return noProducer, errcode.ConcurrentTransactions, s.end()
	}
	if !e.recognizes(given) {
		return noProducer, errcode.ProducerFenced, s.end()
	}
	switch e.state {
	case PrepareCommit, PrepareAbort:
		return noProducer, errcode.ConcurrentTransactions, s.end()
	case Ongoing:
		// A new instance of the producer aborts the open transaction. The client then retries.
		if s.readOnly {
			return noProducer, errcode.CoordinatorNotAvailable, s.end()
		}
		s.fence(now, e, "a new incarnation of the producer")
		return noProducer, errcode.ConcurrentTransactions, s.end()
	}
	p, code := s.nextEpoch(now, e, timeoutMs, given)
	return p, code, s.end()
}

// recognizes reports whether a request's producer is acceptable for the entry. It must have the
// current ID, or the previous ID with an exhausted epoch. A request without a producer is always
// acceptable, and an entry without an epoch accepts any producer.
func (e *entry) recognizes(given Producer) bool {
	return given.ID == noProducerID || e.epoch == noProducerEpoch || given.ID == e.producer ||
		given.ID == e.previous && given.Epoch >= maxEpoch-1
}

// nextEpoch assigns the producer's next epoch (KIP-360). If the epochs are exhausted, it assigns a
// new producer ID.
func (s *Shard) nextEpoch(now time.Time, e *entry, timeoutMs int32, given Producer) (Producer, int16) {
	next := *e
	next.previous = e.producer
	switch {
	case e.exhausted() && (given.Epoch == noProducerEpoch || given.Epoch == e.epoch):
		next.producer, next.epoch, next.lastEpoch = s.newID(), 0, noProducerEpoch
		if given.Epoch != noProducerEpoch {
			next.lastEpoch = e.epoch
		}
	case e.exhausted():
		return noProducer, errcode.UnknownServerError
	case given.Epoch == noProducerEpoch:
		next.epoch, next.lastEpoch = e.epoch+1, noProducerEpoch
	case given.Epoch == e.epoch || e.epoch == noProducerEpoch:
		next.epoch, next.lastEpoch = e.epoch+1, e.epoch
	case given.Epoch == e.lastEpoch:
		// The client is retrying after a lost response, so it gets the current epoch again.
	default:
		return noProducer, errcode.ProducerFenced
	}
	if s.readOnly {
		return noProducer, errcode.CoordinatorNotAvailable
	}
	next.state, next.partitions, next.started, next.timeoutMs = Empty, nil, -1, timeoutMs
	s.write(now, next, "InitProducerId")
	return Producer{next.producer, next.epoch}, errcode.None
}

// fence aborts an open transaction on the coordinator's initiative. It bumps the epoch, which
// fences the current producer.
func (s *Shard) fence(now time.Time, e *entry, cause string) {
	s.prepare(now, e, false, epochBumpVersion, cause)
}

// epochBumpVersion is the first transaction version in which the end of every transaction bumps the
// producer's epoch (KIP-890). The feature transaction.version is finalized at this level, so the
// coordinator also uses it for its own aborts.
const epochBumpVersion int16 = 2

// prepare writes the decision to commit or abort a transaction, and requests its markers. version
// is the transaction version of the client or coordinator that made the decision. prepare returns
// the producer ID and epoch for the next transaction.
func (s *Shard) prepare(now time.Time, e *entry, commit bool, version int16, cause string) Producer {
	next := *e
	next.previous = e.producer
	next.state = PrepareAbort
	if commit {
		next.state = PrepareCommit
	}
	next.clientTV = version
	result := Producer{e.producer, e.epoch}
	if version >= epochBumpVersion {
		next.lastEpoch = e.epoch
		if e.exhausted() {
			next.next, next.epoch = s.newID(), maxEpoch
			result = Producer{next.next, 0}
		} else {
			next.epoch = e.epoch + 1
			result.Epoch = next.epoch
		}
		if e.state != Ongoing {
			next.started = now.UnixMilli()
		}
	}
	s.sendMarkers(s.write(now, next, "%s", cause), version)
	return result
}
