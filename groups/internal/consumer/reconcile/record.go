package reconcile

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// ToRecord returns the set in the form that the log stores.
func (o Ownership) ToRecord() []records.TopicPartitions {
	out := make([]records.TopicPartitions, len(o))
	for i, t := range o {
		out[i] = records.TopicPartitions{TopicID: t.Topic, Partitions: t.Partitions, Epochs: t.Epochs}
	}
	return out
}

// OwnershipFromRecord converts stored partitions, which may be in any order.
func OwnershipFromRecord(topics []records.TopicPartitions) Ownership {
	var out Ownership
	for _, t := range topics {
		one := Ownership{{Topic: t.TopicID, Partitions: t.Partitions, Epochs: t.Epochs}}
		if len(t.Partitions) == 0 {
			continue
		}
		if !slices.IsSorted(t.Partitions) {
			one[0] = unionTopic(one[0], OwnedTopic{})
		}
		if n := len(out); n == 0 || CompareTopicIDs(out[n-1].Topic, t.TopicID) < 0 {
			out = append(out, one[0])
		} else {
			out = Union(out, one)
		}
	}
	return out
}
