package coordinator

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// State is a group as it stands between two steps, its members called as those who speak for them; ok is false where there is no such group. On the
// loop, or from elsewhere by Look.
func (co *Groups) State(group string) (s groups.State, ok bool) {
	if sh := co.shardNow(group); sh != nil {
		s, ok = sh.State(group)
		co.setClientIDs(&s)
	}
	return s, ok
}

// Leaderless tells that no broker leads the group's partition of __consumer_offsets: whatever there is of the group is not loaded. On the loop.
func (co *Groups) Leaderless(group string) bool {
	t := co.Meta.Load().Topic(protocol.OffsetsTopic)
	return t != nil && t.Partitions[GroupPartition(group, len(t.Partitions))].State.Load().Leader < 0
}

// shardNow is the shard of a group, nil while there is none. On the loop.
func (co *Groups) shardNow(group string) *shard {
	t := co.Meta.Load().Topic(protocol.OffsetsTopic)
	if t == nil {
		return nil
	}
	return co.shards[GroupPartition(group, len(t.Partitions))]
}

// IDs are all groups, ascending. On the loop.
func (co *Groups) IDs() []string {
	var ids []string
	for _, p := range co.order {
		ids = append(ids, co.shards[p].GroupIDs()...)
	}
	slices.Sort(ids)
	return ids
}
