package transactions

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// AbortTimedOut aborts each transaction that has been open for longer than its timeout, and fences
// its producer.
func (s *Shard) AbortTimedOut(now time.Time) Effects {
	if s.readOnly {
		return s.end()
	}
	timedOut := func(e *entry) bool { return e.state == Ongoing && e.started+int64(e.timeoutMs) < now.UnixMilli() }
	for _, e := range s.selectEntries(timedOut) {
		s.fence(now, e, fmt.Sprintf("its timeout of %s has passed", time.Duration(e.timeoutMs)*time.Millisecond))
	}
	return s.end()
}

// RemoveExpired removes the IDs that have been unused for the expiration time.
func (s *Shard) RemoveExpired(now time.Time) Effects {
	if s.readOnly {
		return s.end()
	}
	for _, e := range s.selectEntries(func(e *entry) bool { return s.isExpired(e, now) }) {
		s.remove(e)
	}
	return s.end()
}

// HasExpired reports whether RemoveExpired would remove an ID.
func (s *Shard) HasExpired(now time.Time) bool {
	for _, e := range s.entries {
		if s.isExpired(e, now) {
			return !s.readOnly
		}
	}
	return false
}

func (s *Shard) isExpired(e *entry, now time.Time) bool {
	unfinished := e.state == Ongoing || e.state == PrepareCommit || e.state == PrepareAbort
	return !unfinished && now.UnixMilli()-e.updated >= s.cfg.Expiration.Milliseconds()
}

func (s *Shard) remove(e *entry) {
	delete(s.entries, e.id)
	s.fx.Records = append(s.fx.Records, Record{Key: recordKey(e.id)})
	s.fx.Events = append(s.fx.Events, Event{e.id, e.producer, e.epoch, e.state, "expired and removed"})
}

// Description is the state of a transactional ID, as DescribeTransactions and ListTransactions
// report it. It shares no memory with the shard.
type Description struct {
	TransactionalID string
	State           State
	Producer        Producer
	TimeoutMs       int32
	StartTimestamp  int64 // Unix milliseconds, or -1 if no transaction has started
	// Partitions lists the partitions added to the transaction. While the transaction is ending, it
	// lists only those that still lack a marker.
	Partitions []TopicPartition
}

// Describe returns the state of a transactional ID and an error code. The code is INVALID_REQUEST
// for an empty ID and TRANSACTIONAL_ID_NOT_FOUND for an unknown ID.
func (s *Shard) Describe(id string) (Description, int16) {
	e := s.entries[id]
	switch {
	case id == "":
		return Description{}, errcode.InvalidRequest
	case e == nil:
		return Description{}, errcode.TransactionalIDNotFound
	}
	partitions := e.partitions
	if e.ending { // omit the partitions that already have their marker
		partitions = e.markers
	}
	return Description{
		TransactionalID: id, State: e.state, Producer: Producer{e.producer, e.epoch}, TimeoutMs: e.timeoutMs,
		StartTimestamp: e.started, Partitions: append([]TopicPartition(nil), partitions...),
	}, errcode.None
}
