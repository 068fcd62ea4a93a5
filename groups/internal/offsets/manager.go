// Package offsets implements committed offsets for groups of any type: OffsetCommit, OffsetFetch,
// OffsetDelete (KIP-496), offsets in transactions (KIP-98 and KIP-447) and expiry (KIP-211). The
// group's protocol validates the sender, through directory.OffsetRules.
//
// Invariants:
//   - Offsets change only by records and transaction markers, in log.go.
//   - An offset of an open transaction is pending. OffsetFetch never returns it.
//   - Of two offsets for a partition, the later record wins, even if the earlier one's transaction
//     commits afterwards.
//   - Offsets belong to the group ID, so they survive a change of the group's type.
package offsets

import (
	"cmp"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Manager handles the offset requests and records of a shard.
type Manager struct {
	ctx         *effects.Context
	groups      *directory.Directory
	simpleGroup func(id string) directory.Group
	// open holds, for each producer with pending offsets, the IDs of the groups that have them.
	open   map[int64]map[string]struct{}
	expiry effects.Timer
}

// NewManager returns the offset manager of a shard. simpleGroup returns the group for offsets that
// have none.
func NewManager(ctx *effects.Context, groups *directory.Directory, simpleGroup func(id string) directory.Group) *Manager {
	return &Manager{ctx: ctx, groups: groups, simpleGroup: simpleGroup, open: make(map[int64]map[string]struct{})}
}

// ensureGroup returns the entry for an offset that is being stored. The entry has a group.
func (m *Manager) ensureGroup(id string) *directory.Entry {
	m.groups.RemovePendingDeletes() // the offset's batch would remove them anyway
	if m.groups.Group(id) == nil {
		m.groups.Set(id, m.simpleGroup(id))
	}
	return m.groups.Entry(id)
}

// List returns a group's offsets for a State.
func List(store *offsetstore.Store) (committed, pending []model.CommittedOffset) {
	describe := func(tp offsetstore.TopicPartition, v offsetstore.Entry, producerID int64) model.CommittedOffset {
		return model.CommittedOffset{
			Topic: tp.Topic, Partition: tp.Partition, Offset: v.Offset, LeaderEpoch: v.LeaderEpoch,
			Metadata: v.Metadata, CommittedAt: time.UnixMilli(v.Commit), ProducerID: producerID,
		}
	}
	for tp, v := range store.Committed.All() {
		committed = append(committed, describe(tp, v, -1))
	}
	for id, table := range store.Pending {
		for tp, v := range table.All() {
			pending = append(pending, describe(tp, v, id))
		}
	}
	sorted.Func(committed, compare)
	sorted.Func(pending, compare)
	return committed, pending
}

func compare(a, b model.CommittedOffset) int {
	return cmp.Or(cmp.Compare(a.ProducerID, b.ProducerID), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}
