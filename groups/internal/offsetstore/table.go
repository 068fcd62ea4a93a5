package offsetstore

import (
	"iter"

	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
)

// Table maps partitions to their offsets, in Kafka's order. The zero value is empty.
type Table struct{ entries table[Entry] }

func (t *Table) empty() bool { return javaorder.Len(&t.entries.topics) == 0 }

// Get returns the partition's offset.
func (t *Table) Get(tp TopicPartition) (Entry, bool) { return get(&t.entries, tp) }

// Set stores the partition's offset.
func (t *Table) Set(tp TopicPartition, e Entry) { set(&t.entries, tp, e) }

// Remove deletes the partition's offset.
func (t *Table) Remove(tp TopicPartition) { remove(&t.entries, tp) }

// All iterates in Kafka's order. The table must not change during the iteration.
func (t *Table) All() iter.Seq2[TopicPartition, Entry] { return all(&t.entries) }

// table maps partitions to values in Kafka's order: by topic, then by partition. Its capacity
// resets when it becomes empty. The zero value is empty.
type table[V any] struct {
	topics javaorder.Table[string, *javaorder.Table[int32, V]]
}

func get[V any](t *table[V], tp TopicPartition) (v V, ok bool) {
	if partitions, found := javaorder.Get(&t.topics, tp.Topic); found {
		return javaorder.Get(partitions, tp.Partition)
	}
	return v, false
}

func set[V any](t *table[V], tp TopicPartition, v V) {
	partitions, ok := javaorder.Get(&t.topics, tp.Topic)
	if !ok {
		partitions = new(javaorder.Table[int32, V])
		javaorder.Set(&t.topics, tp.Topic, partitions)
	}
	javaorder.Set(partitions, tp.Partition, v)
}

func remove[V any](t *table[V], tp TopicPartition) {
	partitions, ok := javaorder.Get(&t.topics, tp.Topic)
	if !ok {
		return
	}
	if javaorder.Remove(partitions, tp.Partition); javaorder.Len(partitions) == 0 {
		if javaorder.Remove(&t.topics, tp.Topic); javaorder.Len(&t.topics) == 0 {
			*t = table[V]{}
		}
	}
}

func all[V any](t *table[V]) iter.Seq2[TopicPartition, V] {
	return func(yield func(TopicPartition, V) bool) {
		for topic, partitions := range javaorder.All(&t.topics) {
			for partition, v := range javaorder.All(partitions) {
				if !yield(TopicPartition{Topic: topic, Partition: partition}, v) {
					return
				}
			}
		}
	}
}
