package share

import (
	"encoding/base64"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// checkpointBytes is how much state is written before snapshots replace all earlier records.
const checkpointBytes = 4 << 20

// storedState describes a share-partition's latest record in __share_group_state.
type storedState struct {
	exists          bool
	start, complete int64
	leaderEpoch     int32
	log             *metadata.Partition
}

// The methods of partition in this file require p.mu.

func (p *partition) storeUpdate(u sharepartition.Update) {
	if p.stored.exists {
		p.store(records.TypeShareUpdate, u)
	} else {
		p.store(records.TypeShareSnapshot, u)
	}
}

func (p *partition) storeSnapshot() { p.store(records.TypeShareSnapshot, p.state.Snapshot()) }

func (p *partition) storeTombstone() {
	if p.stored.exists && p.findLog() {
		p.append(records.TypeShareSnapshot, nil)
	}
	p.stored.exists = false
}

// store writes an update as one record, or as several if it exceeds the size limit of a batch.
func (p *partition) store(typ int16, u sharepartition.Update) {
	p.stored = storedState{true, u.Start, u.Complete, p.seen.Epoch, p.stored.log}
	if !p.findLog() { // a client has deleted the topic
		p.m.Loop.Post(p.m.checkpointIfMissing)
		return
	}
	const overhead, perRange = 200, 20
	limit := max(1, (p.stored.log.MaxBatchBytes()-overhead-len(p.group.id))/perRange)
	v := records.ShareState{LeaderEpoch: p.seen.Epoch, Start: u.Start, Complete: int32(u.Complete), Timestamp: p.m.Clock.NowMillis()}
	for _, r := range u.Ranges {
		if len(v.Batches) == limit {
			p.append(typ, v.Encode(typ))
			typ, v.Batches = records.TypeShareUpdate, nil
		}
		b := records.ShareStateBatch{First: r.First, Last: r.Last, State: records.DeliveryArchived, Count: int16(r.Count)}
		switch r.State {
		case sharepartition.Available:
			b.State = records.DeliveryAvailable
		case sharepartition.Archiving:
			// Version 1 of the data directory lacks this state. After a restart the last attempt is
			// repeated, so that the dead letter is not lost.
			b.State, b.Count = records.DeliveryAvailable, b.Count-1
		case sharepartition.Acknowledged:
			b.State = records.DeliveryAcknowledged
		}
		v.Batches = append(v.Batches, b)
	}
	p.append(typ, v.Encode(typ))
}

// findLog selects the partition of __share_group_state that FindCoordinator names.
func (p *partition) findLog() bool {
	if log := p.stored.log; log != nil && !log.Deleted.Load() {
		return true
	}
	t := p.m.Meta.Load().Topic(protocol.ShareStateTopic)
	if t != nil {
		key := fmt.Sprintf("%s:%s:%d", p.group.id, base64.RawURLEncoding.EncodeToString(p.source.TopicID[:]), p.source.Index)
		p.stored.log = t.Partitions[coordinator.GroupPartition(key, len(t.Partitions))]
	}
	return t != nil
}

func (p *partition) append(typ int16, value []byte) {
	m, now := p.m, p.m.Clock.Now()
	key := records.ShareStateKey{Group: p.group.id, TopicID: p.source.TopicID, Partition: p.source.Index}
	batch, err := partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: now.UnixMilli(), Key: key.Encode(typ), Value: value}}, partitionlog.BatchOptions{})
	if err == nil {
		err = p.stored.log.AppendInternal(now, batch)
	}
	if err != nil {
		m.Log.Warn("cannot store the state of a share group", "group", p.group.id, "reason", err)
	}
	if n := m.written.Add(int64(len(batch))); n >= checkpointBytes && n-int64(len(batch)) < checkpointBytes {
		m.Loop.Post(m.checkpoint)
	}
}

// storageFails reports whether the data directory rejects writes.
func (m *Manager) storageFails() bool { return m.StorageErr != nil && m.StorageErr() != nil }

func (m *Manager) checkpointIfMissing() {
	if !m.Meta.HasTopic(protocol.ShareStateTopic) {
		m.Meta.CreateInternal(protocol.ShareStateTopic)
		m.checkpoint()
	}
}

// checkpoint writes a snapshot of every share-partition and deletes all earlier records. It runs on
// the loop.
func (m *Manager) checkpoint() {
	t, now := m.Meta.Load().Topic(protocol.ShareStateTopic), m.Clock.NowMillis()
	if t == nil {
		return
	}
	// Large snapshots postpone the next checkpoint, so that they stay a fraction of all writes.
	m.written.Store(checkpointBytes)
	defer func() { m.written.Store(checkpointBytes - m.written.Load()) }()
	ends := make([]int64, len(t.Partitions))
	for i, log := range t.Partitions {
		log.Update(func(l *partitionlog.Log) wire.Code {
			if ends[i] = l.End(); l.Size() > 0 {
				l.Roll(now)
			}
			return wire.None
		})
	}
	for _, p := range m.all() {
		p.mu.Lock()
		if p.stored.exists {
			p.storeSnapshot()
		}
		p.mu.Unlock()
	}
	if m.storageFails() {
		return
	}
	for i, log := range t.Partitions {
		log.Update(func(l *partitionlog.Log) wire.Code {
			l.DeleteRecords(min(ends[i], l.HighWatermark()))
			l.ApplyRetention(now)
			return wire.None
		})
	}
}
