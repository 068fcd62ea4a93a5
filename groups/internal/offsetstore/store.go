// Package offsetstore holds one group's committed offsets and those pending in open transactions.
package offsetstore

import (
	"cmp"

	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Store holds the offsets of one group. The zero value is empty.
type Store struct {
	Committed Table
	// Pending holds the offsets of open transactions, by producer ID.
	Pending map[int64]*Table
	// pendingCount counts the producers that have a pending offset for each partition. The count is
	// a pointer because set can grow the table. Kafka keeps a set of producers here, and
	// changes it without updating the table.
	pendingCount table[*int]
}

// TopicPartition identifies a partition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

// Entry is an offset and the log position of its record. The later of two entries wins.
type Entry struct {
	records.OffsetValue
	At int64
}

// Empty reports whether there are no committed or pending offsets.
func (o *Store) Empty() bool { return o.Committed.empty() && len(o.Pending) == 0 }

// IsPending reports whether an open transaction has an offset for the partition.
func (o *Store) IsPending(tp TopicPartition) bool {
	_, ok := get(&o.pendingCount, tp)
	return ok
}

// AllKeys returns the partitions that have an offset, in the order in which Kafka deletes them.
func (o *Store) AllKeys() (keys []TopicPartition) {
	for tp := range o.Committed.All() {
		keys = append(keys, tp)
	}
	for tp := range all(&o.pendingCount) {
		if _, ok := o.Committed.Get(tp); !ok {
			keys = append(keys, tp)
		}
	}
	return keys
}

// Producers returns the producers with pending offsets, in Kafka's order.
func (o *Store) Producers() []int64 {
	ids := sorted.Keys(o.Pending)
	sorted.Stable(ids, func(a, b int64) int {
		return cmp.Compare(javaorder.Spread(int32(a^a>>32)), javaorder.Spread(int32(b^b>>32)))
	})
	return ids
}

// AddPending stores an offset of the producer's open transaction.
func (o *Store) AddPending(producerID int64, tp TopicPartition, v Entry) {
	if o.Pending == nil {
		o.Pending = make(map[int64]*Table)
	}
	pending := o.Pending[producerID]
	if pending == nil {
		pending = new(Table)
		o.Pending[producerID] = pending
	}
	if _, exists := pending.Get(tp); !exists {
		n, ok := get(&o.pendingCount, tp)
		if !ok {
			n = new(int)
			set(&o.pendingCount, tp, n)
		}
		*n++
	}
	pending.Set(tp, v)
}

// RemovePending deletes one offset of a producer in Pending, and reports whether it has more.
func (o *Store) RemovePending(producerID int64, tp TopicPartition) (more bool) {
	pending := o.Pending[producerID]
	if _, ok := pending.Get(tp); ok {
		pending.Remove(tp)
		o.decrementPending(tp)
	}
	if pending.empty() {
		delete(o.Pending, producerID)
	}
	return !pending.empty()
}

// TakePending removes and returns all offsets of a producer in Pending.
func (o *Store) TakePending(producerID int64) *Table {
	pending := o.Pending[producerID]
	for tp := range pending.All() {
		o.decrementPending(tp)
	}
	delete(o.Pending, producerID)
	return pending
}

// decrementPending decrements the number of producers that have a pending offset for the partition.
func (o *Store) decrementPending(tp TopicPartition) {
	n, _ := get(&o.pendingCount, tp)
	if *n--; *n == 0 {
		remove(&o.pendingCount, tp)
	}
}

// AsMap returns the partition in the form that events use.
func (tp TopicPartition) AsMap() map[string][]int32 {
	return map[string][]int32{tp.Topic: {tp.Partition}}
}

// AddTopics adds the topics that have a committed or a pending offset to a set.
func (o *Store) AddTopics(set map[string]bool) {
	for topic := range javaorder.All(&o.Committed.entries.topics) {
		set[topic] = true
	}
	for topic := range javaorder.All(&o.pendingCount.topics) {
		set[topic] = true
	}
}
