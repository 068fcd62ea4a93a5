package transactions

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// AddPartitions adds partitions to a transaction, and opens the transaction if necessary. The
// returned error code applies to all partitions.
//
// version is the request's transaction version. It is 2 if the broker adds the partitions on a
// producer's behalf (AddPartitionsToTxn v4 and later).
func (s *Shard) AddPartitions(now time.Time, id string, p Producer, partitions []TopicPartition, version int16) (int16, Effects) {
	e, code := s.checkProducer(id, p, false)
	if code != errcode.None {
		return code, s.end()
	}
	if e.state == Ongoing && !slices.ContainsFunc(partitions, func(p TopicPartition) bool { return !e.has(p) }) {
		return errcode.None, s.end()
	}
	if s.readOnly {
		return errcode.CoordinatorNotAvailable, s.end()
	}
	next := *e
	next.previous = e.producer
	next.partitions = e.with(partitions)
	if e.state != Ongoing {
		next.state, next.started = Ongoing, now.UnixMilli()
	}
	next.clientTV = version
	s.write(now, next, "%s", "added "+list(partitions))
	return errcode.None, s.end()
}

// maxListed limits the partitions that an event names. A request can have any number of partitions,
// including duplicates.
const maxListed = 50

func list(ps []TopicPartition) string {
	if len(ps) == 0 {
		return "nothing"
	}
	var text strings.Builder
	for i, p := range ps {
		if i == maxListed {
			fmt.Fprintf(&text, " and %d more", len(ps)-i)
			break
		}
		if i > 0 {
			text.WriteString(", ")
		}
		fmt.Fprintf(&text, "%s-%d", p.Topic, p.Partition)
	}
	return text.String()
}

// VerifyPartition checks that a partition is in a transaction. It changes nothing.
func (s *Shard) VerifyPartition(id string, p Producer, partition TopicPartition) int16 {
	e, code := s.checkProducer(id, p, true)
	if code != errcode.None {
		return code
	}
	if !e.has(partition) {
		return errcode.TransactionAbortable
	}
	return errcode.None
}

// checkProducer compares a request's producer with the entry's.
func (s *Shard) checkProducer(id string, p Producer, verifyOnly bool) (*entry, int16) {
	e := s.entries[id]
	switch {
	case id == "":
		return nil, errcode.InvalidRequest
	case e == nil:
		return nil, errcode.InvalidProducerIDMapping
	case e.ending && !verifyOnly:
		return nil, errcode.ConcurrentTransactions
	case e.producer != p.ID:
		return nil, errcode.InvalidProducerIDMapping
	case e.epoch != p.Epoch:
		return nil, errcode.ProducerFenced
	case e.state == PrepareCommit || e.state == PrepareAbort:
		return nil, errcode.ConcurrentTransactions
	}
	return e, errcode.None
}
