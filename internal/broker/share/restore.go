package share

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// Restore replays the state from a data directory. It runs before the loop starts.
func (m *Manager) Restore() error {
	t := m.Meta.Load().Topic(protocol.ShareStateTopic)
	if t == nil {
		return nil
	}
	size := 0
	for _, log := range t.Partitions {
		var all []partitionlog.Record
		err := log.EachRecord(m.Meta.LoopCodecs(), func(r partitionlog.Record) error {
			all = append(all, partitionlog.Record{Key: bytes.Clone(r.Key), Value: bytes.Clone(r.Value)})
			size += len(r.Key) + len(r.Value)
			return nil
		})
		for _, r := range all { // without the log's lock, which comes later in the lock order
			err = cmp.Or(err, m.replay(log, r))
		}
		if err != nil {
			return fmt.Errorf("cannot read %s-%d: %w", t.Name, log.Index, err)
		}
	}
	m.written.Store(int64(min(size, checkpointBytes-1)))
	for id := range m.groups {
		m.dropUninitialized(id) // a crash may have interrupted a deletion
	}
	return nil
}

var storedStates = map[int8]sharepartition.State{
	records.DeliveryAvailable:    sharepartition.Available,
	records.DeliveryAcknowledged: sharepartition.Acknowledged,
	records.DeliveryArchived:     sharepartition.Archived,
}

func (m *Manager) replay(log *metadata.Partition, r partitionlog.Record) error {
	typ, key, err := records.DecodeShareStateKey(r.Key)
	source := m.Meta.Load().TopicByID(key.TopicID).Partition(key.Partition)
	if err != nil || source == nil {
		return err
	}
	p := m.ensurePartition(key.Group, source)
	if r.Value == nil {
		p.state, p.stored = nil, storedState{}
		return nil
	}
	v, err := records.DecodeShareState(typ, r.Value)
	if err != nil || v.Start < 0 || v.Start > maxOffset {
		return cmp.Or(err, fmt.Errorf("invalid start offset %d", v.Start))
	}
	u := sharepartition.Update{Start: v.Start}
	for _, b := range v.Batches {
		d := sharepartition.Delivery{State: storedStates[b.State], Count: int(b.Count)}
		if d.State == "" || b.First < 0 || b.First > b.Last || b.Last > maxOffset {
			return fmt.Errorf("invalid state batch %+v", b)
		}
		u.Ranges = append(u.Ranges, sharepartition.Range{First: b.First, Last: b.Last, Delivery: d})
	}
	if typ == records.TypeShareSnapshot || p.state == nil {
		p.state = sharepartition.New(concurrent.Load(&p.group.config).Config, v.Start, "")
	}
	p.state.Apply(u)
	p.stored = storedState{true, v.Start, int64(v.Complete), v.LeaderEpoch, log}
	return nil
}
