package fakekafka

import (
	"fmt"
	"iter"
	"maps"

	"github.com/fakekafka/fakekafka/internal/check/match"
)

// TopicInfo is a snapshot of a topic.
type TopicInfo struct {
	Name       string
	Internal   bool              // one of Kafka's own topics, such as __consumer_offsets
	Partitions []PartitionInfo   // indexed by partition
	ID         [16]byte          // differs from that of an earlier topic with the same name
	Configs    map[string]string // those set on the topic, without defaults
}

// PartitionInfo is a snapshot of a partition.
type PartitionInfo struct {
	Partition   int32
	Leader      int   // node ID, or -1 if there is no leader
	LogStart    int64 // the first offset that can be fetched
	LastStable  int64 // the offset at which read_committed consumers stop
	EndOffset   int64 // the high watermark
	Bytes       int64 // the size of the log
	LeaderEpoch int32 // 0 for the first leader
}

// Topics returns a snapshot of every topic of the cluster or scope, sorted by name.
func (k *Cluster) Topics() []TopicInfo {
	var topics []TopicInfo
	for _, name := range k.embeddedNow().Meta.Load().TopicNames() {
		if !k.owns(name) {
			continue
		}
		if info, err := k.Topic(name).Describe(); err == nil { // otherwise it was just deleted
			topics = append(topics, info)
		}
	}
	return topics
}

// Describe returns a snapshot of the topic. If the topic does not exist, it returns an error and
// does not fail the test.
func (t *TopicHandle) Describe() (TopicInfo, error) {
	topic, partitions, err := t.k.embeddedNow().Meta.DescribeTopic(t.name)
	if err != nil {
		return TopicInfo{}, fmt.Errorf("fakekafka: %w", err)
	}
	info := TopicInfo{
		Name: t.name, Internal: topic.Internal, ID: topic.ID, Configs: maps.Clone(topic.Configs.Own),
		Partitions: make([]PartitionInfo, len(partitions)),
	}
	for i, p := range partitions {
		info.Partitions[i] = PartitionInfo(p)
	}
	return info, nil
}

// LogRecord is a record with its transactional status.
type LogRecord struct {
	Record
	// Uncommitted says why a read_committed consumer does not receive the record, such as
	// "aborted". It is empty for every other record. Only a handle from [TopicHandle.ReadUncommitted]
	// yields such records.
	Uncommitted string
}

// Scan iterates over a partition's records, from an offset to the end that the partition had when
// the loop started. Unlike [TopicHandle.Records], it reads only as far as the loop runs, so it suits
// paging through a large topic. The records are copies.
//
// A missing topic or partition yields one error and does not fail the test.
func (t *TopicHandle) Scan(partition int32, from int64) iter.Seq2[LogRecord, error] {
	return t.scan(partition, from, false)
}

// ScanBackward is like [TopicHandle.Scan], but runs from an offset, inclusive, down to the start
// of the log. Pass [math.MaxInt64] to start at the newest record.
func (t *TopicHandle) ScanBackward(partition int32, from int64) iter.Seq2[LogRecord, error] {
	return t.scan(partition, from, true)
}

//go:noinline
func (t *TopicHandle) scan(partition int32, from int64, backward bool) iter.Seq2[LogRecord, error] {
	return func(yield func(LogRecord, error) bool) {
		err := t.k.core.Scan(t.name, partition, from, backward, func(r *match.Record) bool {
			return (!t.uncommitted && r.Hidden != "") || yield(LogRecord{publicRecord(r), r.Hidden}, nil)
		})
		if err != nil {
			yield(LogRecord{}, fmt.Errorf("fakekafka: %w", err))
		}
	}
}
