package reconcile

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// OwnedTopic holds one topic's partitions, sorted, and the epoch at which each was assigned.
type OwnedTopic struct {
	Topic      assignors.TopicID
	Partitions []int32
	Epochs     []int32
}

// Ownership is a set of partitions, sorted by topic ID, without empty topics. Values are shared,
// so they must not be modified in place.
type Ownership []OwnedTopic

func (o Ownership) find(topic assignors.TopicID) *OwnedTopic {
	i, ok := slices.BinarySearchFunc(o, topic, func(t OwnedTopic, id assignors.TopicID) int {
		return CompareTopicIDs(t.Topic, id)
	})
	if !ok {
		return nil
	}
	return &o[i]
}

// EpochOf returns the epoch at which the partition was assigned, if it is in the set.
func (o Ownership) EpochOf(topic assignors.TopicID, partition int32) (int32, bool) {
	t := o.find(topic)
	if t == nil {
		return 0, false
	}
	i, ok := slices.BinarySearch(t.Partitions, partition)
	if !ok {
		return 0, false
	}
	return t.Epochs[i], true
}

// Has reports whether the partition is in the set.
func (o Ownership) Has(topic assignors.TopicID, partition int32) bool {
	_, ok := o.EpochOf(topic, partition)
	return ok
}

// Equal reports whether both sets have the same partitions at the same epochs.
func (o Ownership) Equal(p Ownership) bool {
	return slices.EqualFunc(o, p, func(a, b OwnedTopic) bool {
		return a.Topic == b.Topic && slices.Equal(a.Partitions, b.Partitions) && slices.Equal(a.Epochs, b.Epochs)
	})
}

// Contains reports whether every partition of set is in o.
func (o Ownership) Contains(set assignors.Partitions) bool {
	for topic, parts := range set {
		for _, p := range parts {
			if !o.Has(topic, p) {
				return false
			}
		}
	}
	return true
}

// Without returns the partitions of o that p does not have at the same epoch.
func (o Ownership) Without(p Ownership) Ownership {
	var out Ownership
	for _, t := range o {
		var parts, epochs []int32
		for i, n := range t.Partitions {
			if e, ok := p.EpochOf(t.Topic, n); !ok || e != t.Epochs[i] {
				parts, epochs = append(parts, n), append(epochs, t.Epochs[i])
			}
		}
		out.add(t.Topic, parts, epochs)
	}
	return out
}

// Each calls f for every partition, in order.
func (o Ownership) Each(f func(topic assignors.TopicID, partition, epoch int32)) {
	for _, t := range o {
		for i, p := range t.Partitions {
			f(t.Topic, p, t.Epochs[i])
		}
	}
}

// Partitions returns the set without epochs.
func (o Ownership) Partitions() assignors.Partitions {
	s := make(assignors.Partitions, len(o))
	for _, t := range o {
		s[t.Topic] = t.Partitions
	}
	return s
}

// WithEpoch returns the same partitions, all assigned at epoch.
func (o Ownership) WithEpoch(epoch int32) Ownership {
	out := make(Ownership, len(o))
	for i, t := range o {
		out[i] = OwnedTopic{t.Topic, t.Partitions, repeatEpoch(epoch, len(t.Partitions))}
	}
	return out
}

// add appends one topic. Topics must be added in ascending order.
func (o *Ownership) add(topic assignors.TopicID, parts, epochs []int32) {
	if len(parts) > 0 {
		*o = append(*o, OwnedTopic{topic, parts, epochs})
	}
}

// OwnershipOf returns the partitions of set, all assigned at epoch.
func OwnershipOf(set assignors.Partitions, epoch int32) Ownership {
	out := make(Ownership, 0, len(set))
	for _, id := range SortedTopicIDs(set) {
		out.add(id, set[id], repeatEpoch(epoch, len(set[id])))
	}
	return out
}

func repeatEpoch(epoch int32, n int) []int32 {
	return slices.Repeat([]int32{epoch}, n)
}

func CompareTopicIDs(a, b assignors.TopicID) int { return bytes.Compare(a[:], b[:]) }

// SortedTopicIDs returns the topics of set in byte order.
func SortedTopicIDs(set assignors.Partitions) []assignors.TopicID {
	ids := make([]assignors.TopicID, 0, len(set))
	for id := range set {
		ids = append(ids, id)
	}
	if len(ids) > 1 {
		slices.SortFunc(ids, CompareTopicIDs)
	}
	return ids
}

// SortedSet sorts and deduplicates each list of set, and returns set.
func SortedSet(set assignors.Partitions) assignors.Partitions {
	for id, parts := range set {
		if !slices.IsSorted(parts) {
			parts = sorted.Copy(parts)
		}
		set[id] = slices.Compact(slices.Clip(parts))
	}
	return set
}

// Union returns the partitions of both sets. Where both have one, the epoch in a wins.
func Union(a, b Ownership) Ownership {
	if len(a) == 0 {
		return b
	}
	if len(b) == 0 {
		return a
	}
	out := make(Ownership, 0, len(a)+len(b))
	i, j := 0, 0
	for i < len(a) || j < len(b) {
		switch {
		case j == len(b) || i < len(a) && CompareTopicIDs(a[i].Topic, b[j].Topic) < 0:
			out = append(out, a[i])
			i++
		case i == len(a) || CompareTopicIDs(a[i].Topic, b[j].Topic) > 0:
			out = append(out, b[j])
			j++
		default:
			out = append(out, unionTopic(a[i], b[j]))
			i, j = i+1, j+1
		}
	}
	return out
}

func unionTopic(a, b OwnedTopic) OwnedTopic {
	type entry struct{ part, epoch int32 }
	all := make([]entry, 0, len(a.Partitions)+len(b.Partitions))
	for i, p := range a.Partitions {
		all = append(all, entry{p, a.Epochs[i]})
	}
	for i, p := range b.Partitions {
		all = append(all, entry{p, b.Epochs[i]})
	}
	slices.SortStableFunc(all, func(x, y entry) int { return cmp.Compare(x.part, y.part) })
	all = slices.CompactFunc(all, func(x, y entry) bool { return x.part == y.part })
	out := OwnedTopic{Topic: a.Topic}
	for _, e := range all {
		out.Partitions = append(out.Partitions, e.part)
		out.Epochs = append(out.Epochs, e.epoch)
	}
	return out
}
