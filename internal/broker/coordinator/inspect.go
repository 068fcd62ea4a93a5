package coordinator

import (
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// State returns a snapshot of a group, in which each member has the ID of its current client. ok is
// false if the group does not exist. It runs on the loop, or inside Loop.Inspect.
func (co *Groups) State(group string) (s groups.State, ok bool) {
	if sh := co.shardNow(group); sh != nil {
		s, ok = sh.State(group)
		co.setClientIDs(&s)
	}
	return s, ok
}

// Leaderless reports whether the group's partition of __consumer_offsets has no leader, in which
// case the group is not loaded. It runs on the loop.
func (co *Groups) Leaderless(group string) bool {
	t := co.Meta.Load().Topic(protocol.OffsetsTopic)
	return t != nil && t.Partitions[GroupPartition(group, len(t.Partitions))].State.Load().Leader < 0
}

// shardNow returns a group's shard, or nil if it has none at the moment. It runs on the loop.
func (co *Groups) shardNow(group string) *shard {
	t := co.Meta.Load().Topic(protocol.OffsetsTopic)
	if t == nil {
		return nil
	}
	return co.shards[GroupPartition(group, len(t.Partitions))]
}

// IDs returns the sorted IDs of all groups. It runs on the loop.
func (co *Groups) IDs() []string {
	var ids []string
	for _, p := range co.order {
		ids = append(ids, co.shards[p].GroupIDs()...)
	}
	sorted.Sort(ids)
	return ids
}
