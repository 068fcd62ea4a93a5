package groups

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Replay applies one record of the log while the shard is loading. producerID is that of a
// transactional batch, or -1. It skips records of unknown types, and those that cannot be read.
func (s *Shard) Replay(offset int64, r Record, producerID int64) {
	s.apply(offset, r, producerID)
	s.ctx.NextOffset = max(s.ctx.NextOffset, offset+1)
}

// ReplayMarker applies the end of a transaction while the shard is loading.
func (s *Shard) ReplayMarker(offset int64, producerID int64, commit bool) {
	s.offsets.EndTransaction(producerID, commit)
	s.ctx.NextOffset = max(s.ctx.NextOffset, offset+1)
}

// CompleteTransaction commits or aborts a producer's pending offsets. offset is the position of
// the marker, which the driver writes.
func (s *Shard) CompleteTransaction(now time.Time, producerID int64, commit bool, offset int64) Effects {
	s.ctx.BeginStep(now)
	s.offsets.EndTransaction(producerID, commit)
	s.groups.BatchWritten()
	s.ctx.NextOffset = max(s.ctx.NextOffset, offset) + 1
	return s.endStep()
}

// apply routes every record, whether it is written or replayed.
func (s *Shard) apply(offset int64, r Record, producerID int64) {
	switch typ, err := records.KeyType(r.Key); {
	case err != nil:
	case producerID >= 0:
		s.offsets.ApplyPending(offset, r, producerID)
	case typ == records.TypeOffsetCommitLegacy, typ == records.TypeOffsetCommit:
		s.offsets.Apply(offset, r)
	case typ == records.TypeGroupMetadata:
		s.classic.Apply(r)
	case s.share.Owns(typ):
		s.share.Apply(typ, r)
	case s.streams.Owns(typ):
		s.streams.Apply(typ, r)
	default:
		s.consumer.Apply(r)
	}
}

// Loaded ends the load. The members' timers start, and groups that are too large begin a rebalance.
func (s *Shard) Loaded(now time.Time) Effects {
	s.ctx.BeginStep(now)
	if s.ctx.Phase == effects.Loading {
		s.ctx.Phase = effects.Active
		s.offsets.StartExpiry()
		s.forEachGroup(directory.Group.Loaded, EventLoaded, "the coordinator has loaded the group")
	}
	return s.endStep()
}

// DeleteStaleOffsets deletes the offsets of deleted topics whose tombstones a crash has lost. Call it
// after Loaded. Offsets from transactions have no topic ID, so recreated must return true for each
// topic that may have been created while the tombstones of an earlier one were not stored.
func (s *Shard) DeleteStaleOffsets(now time.Time, recreated func(topic string) bool) Effects {
	s.ctx.BeginStep(now)
	s.offsets.DeleteStale(recreated)
	return s.endStep()
}

// Unload stops the timers and responds to waiting requests with NOT_COORDINATOR. Afterwards the shard
// may only be inspected.
func (s *Shard) Unload(now time.Time) Effects {
	s.ctx.BeginStep(now)
	s.forEachGroup(directory.Group.Unload, EventUnloaded, "the coordinator has moved away")
	s.consumer.Unload()
	for _, t := range slices.Collect(s.ctx.Timers.All()) {
		s.ctx.Timers.Stop(t)
	}
	s.ctx.Phase = effects.Unloaded
	return s.endStep()
}

// forEachGroup calls a method of each group and emits an event for it.
func (s *Shard) forEachGroup(do func(directory.Group), kind EventKind, cause string) {
	for _, id := range s.groups.IDs() {
		e := s.groups.Entry(id)
		if e.Group != nil {
			do(e.Group)
		}
		s.ctx.Emit(Event{Group: id, Kind: kind, Epoch: e.Epoch(), Cause: cause})
	}
}
