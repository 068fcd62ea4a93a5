package coordinator

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// A Revision stays the same for as long as a group's members, their partitions and the cluster's metadata
// do. Commits and routine heartbeats keep it. It may also change for no reason that concerns the group.
type Revision struct {
	shard    *shard
	steps    uint64
	owners   uint64
	metadata int64
}

// Revision returns a group's current revision. It runs on the loop.
func (co *Groups) Revision(group string) Revision {
	r := Revision{shard: co.shardNow(group), owners: co.ledger.OwnerChanges(group), metadata: co.Meta.Load().Version}
	if r.shard != nil {
		r.steps = r.shard.revisingSteps
	}
	return r
}

// Outline returns the number of a group's members and the name of its state. It runs on the loop.
func (co *Groups) Outline(group string) (size int, state string) {
	if sh := co.shardNow(group); sh != nil {
		return sh.Outline(group)
	}
	return 0, ""
}

// Committed returns a group's committed offset for a partition. It runs on the loop.
func (co *Groups) Committed(group, topic string, partition int32) (offset int64, ok bool) {
	if sh := co.shardNow(group); sh != nil {
		return sh.Committed(group, topic, partition)
	}
	return 0, false
}

// keepsRevision reports whether a step is known to have changed nothing but offsets and session timers.
// from is nil if no request has caused it.
func keepsRevision(from *members.Request, e groups.Effects) bool {
	isNoCommit := func(ev groups.Event) bool {
		return ev.Kind != groups.EventCommitted && ev.Kind != groups.EventOffsetsPending && ev.Kind != groups.EventOffsetsAborted
	}
	switch {
	case slices.ContainsFunc(e.Events, isNoCommit), len(e.Batches) > 0 && len(e.Events) == 0:
		return false
	case from == nil:
		return len(e.Replies) == 0
	}
	switch wire.Key(from.Body.Key()) {
	case wire.OffsetCommit, wire.TxnOffsetCommit, wire.OffsetFetch,
		wire.Heartbeat, wire.ConsumerGroupHeartbeat, wire.ShareGroupHeartbeat, wire.StreamsGroupHeartbeat:
		return len(e.Replies) == 1 && e.Replies[0].Ticket == from.Ticket
	}
	return false
}
