package transactions

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// EndTxn commits or aborts a transaction. From request version 5, it increments the epoch and
// returns the producer's new identity (KIP-890). Earlier versions return -1 for both ID and epoch.
func (s *Shard) EndTxn(now time.Time, id string, p Producer, commit bool, version int16) (Producer, int16, Effects) {
	e := s.entries[id]
	switch {
	case id == "":
		return noProducer, errcode.InvalidRequest, s.end()
	case e == nil:
		return noProducer, errcode.InvalidProducerIDMapping, s.end()
	}
	cause := "EndTxn: abort"
	if commit {
		cause = "EndTxn: commit"
	}
	if version < 5 {
		code := e.endClassic(p, commit)
		if code == errcode.None && e.state == Ongoing {
			if s.readOnly {
				return noProducer, errcode.CoordinatorNotAvailable, s.end()
			}
			s.prepare(now, e, commit, 0, cause)
		}
		return noProducer, code, s.end()
	}
	result, code := s.endWithEpochBump(now, e, p, commit, cause)
	return result, code, s.end()
}

// endClassic returns the error code for EndTxn v0 to v4. If the code is None and the state is
// Ongoing, the caller must end the transaction.
func (e *entry) endClassic(p Producer, commit bool) int16 {
	switch {
	case e.producer != p.ID:
		return errcode.InvalidProducerIDMapping
	case e.epoch != p.Epoch:
		return errcode.ProducerFenced
	case e.ending:
		return errcode.ConcurrentTransactions
	}
	switch e.state {
	case Ongoing:
		return errcode.None
	case CompleteCommit:
		if commit {
			return errcode.None
		}
	case CompleteAbort:
		if !commit {
			return errcode.None
		}
	case PrepareCommit:
		if commit {
			return errcode.ConcurrentTransactions
		}
	case PrepareAbort:
		if !commit {
			return errcode.ConcurrentTransactions
		}
	}
	return errcode.InvalidTxnState
}

// endWithEpochBump handles EndTxn v5. A request is a retry if its first attempt has taken effect.
// The entry is then one epoch ahead of the request, or has moved to a new producer ID.
func (s *Shard) endWithEpochBump(now time.Time, e *entry, p Producer, commit bool, cause string) (Producer, int16) {
	newIDRetry := p.ID == e.previous && p.Epoch == maxEpoch-1 && e.epoch == 0
	retry := e.producer == p.ID && e.epoch == p.Epoch+1 || newIDRetry
	same := e.epoch == p.Epoch
	switch {
	case e.ending:
		return noProducer, errcode.ConcurrentTransactions
	case e.producer != p.ID && !newIDRetry:
		return noProducer, errcode.InvalidProducerIDMapping
	}
	switch e.state {
	case Ongoing, Empty:
		if !same || newIDRetry {
			return noProducer, errcode.ProducerFenced
		}
	case PrepareCommit, PrepareAbort:
		if !retry {
			return noProducer, errcode.ProducerFenced
		}
	default:
		if !same && !retry {
			return noProducer, errcode.ProducerFenced
		}
	}
	current := Producer{e.producer, e.epoch}
	switch e.state {
	case Ongoing:
		return s.decide(now, e, commit, cause)
	case Empty:
		if commit {
			return noProducer, errcode.InvalidTxnState
		}
		return s.decide(now, e, false, cause)
	case PrepareCommit, PrepareAbort:
		if commit == (e.state == PrepareCommit) {
			return noProducer, errcode.ConcurrentTransactions
		}
		return noProducer, errcode.InvalidTxnState
	}
	done := commit == (e.state == CompleteCommit)
	switch {
	case retry && done:
		return current, errcode.None
	case retry || commit:
		return noProducer, errcode.InvalidTxnState
	}
	return s.decide(now, e, false, cause)
}

// decide calls prepare for EndTxn v5, unless the log is read-only.
func (s *Shard) decide(now time.Time, e *entry, commit bool, cause string) (Producer, int16) {
	if s.readOnly {
		return noProducer, errcode.CoordinatorNotAvailable
	}
	return s.prepare(now, e, commit, epochBumpVersion, cause), errcode.None
}
