package groups

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/offsets"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
)

// GroupIDs returns the shard's group IDs in ascending order.
func (s *Shard) GroupIDs() []string { return s.groups.IDs() }

// HasMember reports whether a group has a member with this ID.
func (s *Shard) HasMember(id, member string) bool {
	g := s.groups.Group(id)
	return g != nil && g.HasMember(member)
}

// Epoch returns the generation of a classic group, or the group epoch of any other. ok is false if
// the group does not exist.
func (s *Shard) Epoch(id string) (epoch int32, ok bool) {
	if e := s.groups.Entry(id); e != nil {
		return e.Epoch(), true
	}
	return 0, false
}

// Outline returns the number of a group's members and the name of its state. It is cheaper than State.
func (s *Shard) Outline(id string) (members int, state string) {
	if g := s.groups.Group(id); g != nil {
		return g.Size(), g.Listing().State
	}
	return 0, ""
}

// Committed returns a group's committed offset for a partition. It is cheaper than State.
func (s *Shard) Committed(id, topic string, partition int32) (offset int64, ok bool) {
	if e := s.groups.Entry(id); e != nil {
		v, ok := e.Offsets.Committed.Get(offsetstore.TopicPartition{Topic: topic, Partition: partition})
		return v.Offset, ok
	}
	return 0, false
}

// State returns a snapshot of a group. ok is false if it does not exist.
func (s *Shard) State(id string) (state State, ok bool) {
	e := s.groups.Entry(id)
	if e == nil {
		return State{}, false
	}
	state = snapshot(e.Group)
	state.ID, state.HeldAt = id, s.controls.BlockedAt(id)
	state.Offsets, state.PendingOffsets = offsets.List(&e.Offsets)
	return state, true
}

// IsShareGroup reports whether a share group has this ID.
func (s *Shard) IsShareGroup(id string) bool { return s.share.HasGroup(id) }

// SharePartitions returns the partitions that a share group has initialized, by topic. The caller
// must not modify the slices.
func (s *Shard) SharePartitions(id string) map[string][]int32 { return s.share.Partitions(id) }

// HasSharePartition reports whether SharePartitions lists a partition.
func (s *Shard) HasSharePartition(id string, topic [16]byte, partition int32) bool {
	return s.share.HasPartition(id, topic, partition)
}

// MissingTopics returns the internal topics that a streams group needs. The driver creates them.
func (s *Shard) MissingTopics(id string) []kmsg.TopicInfo { return s.streams.MissingTopics(id) }
