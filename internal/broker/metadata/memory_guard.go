package metadata

import (
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// This file connects the logs to the guard of the process's memory.

// AppendIfRoom is Append for a producer's batch, which is rejected while the memory is full.
func (p *Partition) AppendIfRoom(now int64, batch []byte, o partitionlog.AppendOptions) (partitionlog.AppendResult, *partitionlog.AppendError) {
	full := p.store.Guard.CheckWrite()
	p.mu.Lock()
	defer p.mu.Unlock()
	if full != nil {
		// The log asks its storage last. A retry of a batch that it has is therefore still
		// acknowledged, and the producer does not take stored records for lost.
		p.log.SetStorage(noRoom{full, p.log.LogStart()})
		defer p.resetStorage()
	}
	return p.append(now, batch, o)
}

func (p *Partition) resetStorage() {
	if p.files == nil {
		p.log.SetStorage(nil)
	} else {
		p.log.SetStorage(p.files)
	}
}

// noRoom is a storage that rejects every batch.
type noRoom struct {
	reason   error
	logStart int64
}

// Append returns POLICY_VIOLATION, which clients report at once. They retry KAFKA_STORAGE_ERROR
// until their delivery timeout, and franz-go has none by default.
func (n noRoom) Append(partitionlog.Batch, int64, partitionlog.Origin) error {
	text := n.reason.Error()
	return &partitionlog.AppendError{Code: int16(wire.PolicyViolation), Message: text, Reason: text, LogStart: n.logStart}
}

// checkRoom returns an error if the memory is too full for a write to a topic.
func (st *Store) checkRoom(topic string) error {
	if isExempt(topic) {
		return nil
	}
	return st.Guard.CheckWrite()
}

// isExempt reports whether a topic belongs to the coordinators or the registry. These are written
// although the memory is full, so that a full broker starts and accepts commits.
func isExempt(topic string) bool { return protocol.IsInternal(topic) || isSchemasTopic(topic) }

// noteExtent tells the guard if the log has lost records. The caller holds p.mu.
func (p *Partition) noteExtent() {
	size, start := p.log.Size(), p.log.LogStart()
	if size < p.lastSize || start > p.lastStart {
		p.store.Guard.Freed()
	}
	p.lastSize, p.lastStart = size, start
}

// DropExpired implements memguard.Holder. Kafka's default segment is larger than a small
// container, so retention alone would never free anything there. Only a write starts a new segment,
// so the cleaner alone would never compact the last one of a broker that rejects writes.
func (st *Store) DropExpired() {
	now := st.Clock.Now()
	st.EachPartition(func(p *Partition) {
		p.mu.Lock()
		defer p.mu.Unlock()
		mayRoll := p.log.Config().CleanupCompact && p.log.Size() > 0
		start := p.log.LogStart()
		if p.log.DropExpired(now.UnixMilli()).Bytes > 0 || mayRoll {
			p.noteDeleted(start, retentionText(p.log.Config()))
			p.changed()
		}
	})
	st.cleanLogs(now)
	st.EachPartition(func(p *Partition) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.forgetRemoved(0)
	})
}

// ReleaseRecords empties the logs of a closed cluster, so that its successor has their memory.
func (st *Store) ReleaseRecords() {
	now := st.Clock.NowMillis()
	st.EachPartition(func(p *Partition) {
		p.mu.Lock()
		defer p.mu.Unlock()
		*p.log = *partitionlog.New(p.log.Config(), now, &p.random)
		p.forgetRemoved(0)
	})
}

// AddTopicSizes implements memguard.Holder.
func (st *Store) AddTopicSizes(sizes map[string]int64) {
	st.EachPartition(func(p *Partition) { sizes[p.Topic] += p.Size() })
}
