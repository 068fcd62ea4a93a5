package offsets

import (
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Apply applies an offset record (type 0 or 1) outside a transaction. at is its position in the log.
// A record that cannot be read is skipped.
func (m *Manager) Apply(at int64, r model.Record) {
	key, err := records.DecodeOffsetKey(r.Key)
	if err != nil {
		return
	}
	tp := offsetstore.TopicPartition{Topic: key.Topic, Partition: key.Partition}
	if r.Value == nil {
		if e := m.groups.Entry(key.Group); e != nil {
			e.Offsets.Committed.Remove(tp)
			for _, producerID := range e.Offsets.Producers() {
				m.removePending(e, producerID, tp)
			}
			m.groups.Prune(e)
		}
		return
	}
	if value, err := records.DecodeOffsetValue(r.Value); err == nil {
		m.ensureGroup(key.Group).Offsets.Committed.Set(tp, offsetstore.Entry{OffsetValue: value, At: at})
	}
}

// ApplyPending applies a record of a producer's transaction. It skips all records but offsets.
func (m *Manager) ApplyPending(at int64, r model.Record, producerID int64) {
	if typ, err := records.KeyType(r.Key); err != nil || typ != records.TypeOffsetCommit || r.Value == nil {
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
	tp := offsetstore.TopicPartition{Topic: key.Topic, Partition: key.Partition}
	m.ensureGroup(key.Group).Offsets.AddPending(producerID, tp, offsetstore.Entry{OffsetValue: value, At: at})
	if m.open[producerID] == nil {
		m.open[producerID] = make(map[string]struct{})
	}
	m.open[producerID][key.Group] = struct{}{}
}

func (m *Manager) removePending(e *directory.Entry, producerID int64, tp offsetstore.TopicPartition) {
	if more := e.Offsets.RemovePending(producerID, tp); more {
		return
	}
	delete(m.open[producerID], e.ID)
	if len(m.open[producerID]) == 0 {
		delete(m.open, producerID)
	}
}

// EndTransaction commits or discards a producer's pending offsets.
func (m *Manager) EndTransaction(producerID int64, commit bool) {
	for _, id := range sorted.Keys(m.open[producerID]) {
		entry := m.groups.Entry(id)
		store := &entry.Offsets
		for tp, v := range store.TakePending(producerID).All() {
			e := model.Event{Group: id, Partitions: tp.AsMap(), Offset: v.Offset}
			switch current, ok := store.Committed.Get(tp); {
			case !commit:
				e.Kind, e.Cause = model.EventOffsetsAborted, "its transaction was aborted"
			case ok && current.At > v.At:
				continue
			default:
				store.Committed.Set(tp, v)
				e.Kind, e.Cause = model.EventCommitted, "its transaction was committed"
			}
			m.ctx.Emit(e)
		}
		m.groups.Prune(entry)
	}
	delete(m.open, producerID)
}

// Tombstone returns the record that deletes a partition's committed and pending offsets.
func Tombstone(group string, tp offsetstore.TopicPartition) model.Record {
	return model.Record{Key: records.OffsetKey{Group: group, Topic: tp.Topic, Partition: tp.Partition}.Encode()}
}
