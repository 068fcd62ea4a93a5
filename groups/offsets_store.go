package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/internal/records"
)

// listOffsets returns the offsets as State shows them.
func listOffsets(o *offsetstore.Store) (committed, pending []CommittedOffset) {
	show := func(tp offsetstore.TopicPartition, v offsetstore.Entry, producerID int64) CommittedOffset {
		return CommittedOffset{
			Topic: tp.Topic, Partition: tp.Partition, Offset: v.Offset, LeaderEpoch: v.LeaderEpoch,
			Metadata: v.Metadata, CommittedAt: time.UnixMilli(v.Commit), ProducerID: producerID,
		}
	}
	for tp, v := range o.Committed.All() {
		committed = append(committed, show(tp, v, -1))
	}
	for id, table := range o.Pending {
		for tp, v := range table.All() {
			pending = append(pending, show(tp, v, id))
		}
	}
	slices.SortFunc(committed, compareOffsets)
	slices.SortFunc(pending, compareOffsets)
	return committed, pending
}

func compareOffsets(a, b CommittedOffset) int {
	return cmp.Or(cmp.Compare(a.ProducerID, b.ProducerID), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

// applyOffset applies a record of type 0 or 1 outside a transaction.
func (s *Shard) applyOffset(offset int64, r Record) {
	key, err := records.DecodeOffsetKey(r.Key)
	if err != nil {
		return
	}
	tp := offsetstore.TopicPartition{Topic: key.Topic, Partition: key.Partition}
	if r.Value == nil {
		if g := s.groups[key.Group]; g != nil {
			g.offsets.Committed.Remove(tp)
			for _, id := range g.offsets.Producers() {
				s.dropPending(g, id, tp)
			}
			s.dropIfBare(g)
		}
		return
	}
	value, err := records.DecodeOffsetValue(r.Value)
	if err != nil {
		return
	}
	s.groupOfOffsets(key.Group).offsets.Committed.Set(tp, offsetstore.Entry{OffsetValue: value, At: offset})
}

// applyPending applies a record of a transaction: an offset that counts when the transaction commits.
func (s *Shard) applyPending(offset, producerID int64, r Record) {
	if kind, err := records.KeyType(r.Key); err != nil || kind != records.TypeOffsetCommit || r.Value == nil {
		return
	}
	key, err := records.DecodeOffsetKey(r.Key)
	if err != nil {
		return
	}
	value, err := records.DecodeOffsetValue(r.Value)
	if err != nil {
		return
	}
	g := s.groupOfOffsets(key.Group)
	g.offsets.AddPending(producerID, offsetstore.TopicPartition{Topic: key.Topic, Partition: key.Partition}, offsetstore.Entry{OffsetValue: value, At: offset})
	if s.open[producerID] == nil {
		s.open[producerID] = make(map[string]struct{})
	}
	s.open[producerID][key.Group] = struct{}{}
}

// groupOfOffsets is the group of an offset's record. Where there is none it is a simple one: a classic group
// that has no record of its own, which a record of either kind of group may replace.
func (s *Shard) groupOfOffsets(id string) *group {
	s.forgetAllDoomed() // this is the record
	g := s.groups[id]
	if g == nil {
		g = s.addGroup(id)
	}
	if g.typed() == nil {
		s.newClassicGroup(g)
	}
	return g
}

// dropPending forgets one pending offset.
func (s *Shard) dropPending(g *group, producerID int64, tp offsetstore.TopicPartition) {
	if g.offsets.RemovePending(producerID, tp) {
		return
	}
	delete(s.open[producerID], g.id)
	if len(s.open[producerID]) == 0 {
		delete(s.open, producerID)
	}
}

// endTransaction moves the producer's pending offsets among the committed ones, or drops them. An offset committed
// after the pending one wins over it.
func (s *Shard) endTransaction(producerID int64, commit bool) {
	ids := make([]string, 0, len(s.open[producerID]))
	for id := range s.open[producerID] {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	for _, id := range ids {
		g := s.groups[id]
		for tp, v := range g.offsets.TakePending(producerID).All() {
			switch old, ok := g.offsets.Committed.Get(tp); {
			case !commit:
				s.emit(Event{Group: id, Kind: EventOffsetsAborted, Partitions: tp.AsMap(), Offset: v.Offset, Cause: "its transaction was aborted"})
			case ok && old.At > v.At:
			default:
				g.offsets.Committed.Set(tp, v)
				s.emit(Event{Group: id, Kind: EventCommitted, Partitions: tp.AsMap(), Offset: v.Offset, Cause: "its transaction was committed"})
			}
		}
	}
	delete(s.open, producerID)
}

// CompleteTransaction commits or aborts a producer's pending offsets. offset is the position of
// the marker, which the driver writes.
func (s *Shard) CompleteTransaction(now time.Time, producerID int64, commit bool, offset int64) Effects {
	s.begin(now)
	s.endTransaction(producerID, commit)
	s.moveReaders()
	s.nextOffset = max(s.nextOffset, offset) + 1
	return s.end()
}

// offsetTombstone deletes a committed offset and the pending ones of its partition.
func offsetTombstone(group string, tp offsetstore.TopicPartition) Record {
	return Record{Key: records.OffsetKey{Group: group, Topic: tp.Topic, Partition: tp.Partition}.Encode()}
}
