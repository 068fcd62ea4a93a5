package kfake

import (
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// TopicInfo is a snapshot of a topic.
type TopicInfo struct {
	Topic       string
	TopicID     [16]byte
	NumReplicas int
	Configs     map[string]*string // those set on the topic, without defaults
}

// PartitionInfo is a snapshot of a partition.
type PartitionInfo struct {
	Partition        int32
	HighWatermark    int64
	LastStableOffset int64
	LogStartOffset   int64
	Epoch            int32 // the leader epoch
	MaxTimestamp     int64 // in Unix milliseconds; 0 without records
	NumBytes         int64
	Leader           int32
}

// userTopics leaves out Kafka's internal topics, which kfake does not have.
func (c *Cluster) userTopics() []fakekafka.TopicInfo {
	return slices.DeleteFunc(c.k.Topics(), func(t fakekafka.TopicInfo) bool { return t.Internal })
}

// TopicInfo returns a snapshot of a topic, or nil if it does not exist.
func (c *Cluster) TopicInfo(topic string) *TopicInfo {
	t, err := c.k.Topic(topic).Describe()
	if err != nil {
		return nil
	}
	return c.topicInfo(t)
}

// TopicIDInfo is [Cluster.TopicInfo] by topic ID.
func (c *Cluster) TopicIDInfo(id [16]byte) *TopicInfo {
	for _, t := range c.k.Topics() {
		if t.ID == id {
			return c.topicInfo(t)
		}
	}
	return nil
}

func (c *Cluster) topicInfo(t fakekafka.TopicInfo) *TopicInfo {
	info := &TopicInfo{Topic: t.Name, TopicID: t.ID, NumReplicas: len(c.k.Topic(t.Name).Followers(0)), Configs: map[string]*string{}}
	if t.Partitions[0].Leader >= 0 {
		info.NumReplicas++
	}
	for name, value := range t.Configs {
		info.Configs[name] = &value
	}
	return info
}

// PartitionInfo returns a snapshot of a partition, or nil if it does not exist.
func (c *Cluster) PartitionInfo(topic string, partition int32) *PartitionInfo {
	t, err := c.k.Topic(topic).Describe()
	if err != nil || partition < 0 || int(partition) >= len(t.Partitions) {
		return nil
	}
	return c.partitionInfo(topic, t.Partitions[partition])
}

// PartitionInfos returns a snapshot of each partition of a topic, indexed by partition. It returns
// nil if the topic does not exist.
func (c *Cluster) PartitionInfos(topic string) []*PartitionInfo {
	t, _ := c.k.Topic(topic).Describe()
	var infos []*PartitionInfo
	for _, p := range t.Partitions {
		infos = append(infos, c.partitionInfo(topic, p))
	}
	return infos
}

func (c *Cluster) partitionInfo(topic string, p fakekafka.PartitionInfo) *PartitionInfo {
	return &PartitionInfo{
		Partition: p.Partition, HighWatermark: p.EndOffset, LastStableOffset: p.LastStable, LogStartOffset: p.LogStart,
		Epoch: p.LeaderEpoch, MaxTimestamp: maxTimestamp(c.k.Topic(topic), p), NumBytes: p.Bytes, Leader: int32(p.Leader),
	}
}

// maxTimestamp starts from the newest record, which usually has the highest timestamp, and reads
// only as many more as it takes to find a higher one.
func maxTimestamp(t *fakekafka.TopicHandle, p fakekafka.PartitionInfo) (highest int64) {
	t = t.ReadUncommitted()
	for r, err := range t.ScanBackward(p.Partition, math.MaxInt64) {
		if err == nil {
			highest = max(r.Timestamp.UnixMilli(), 0)
		}
		break
	}
	from, err := t.OffsetAt(p.Partition, time.UnixMilli(highest+1))
	if err != nil || from >= p.EndOffset {
		return highest
	}
	for r, err := range t.Scan(p.Partition, from) {
		if err == nil {
			highest = max(highest, r.Timestamp.UnixMilli())
		}
	}
	return highest
}

// CreateTopic creates a topic. A partition count below 1 means [DefaultNumPartitions]. It returns
// [kerr.TopicAlreadyExists] if the name is taken, and another error for an invalid name or config.
func (c *Cluster) CreateTopic(topic string, partitions int32, configs map[string]string) error {
	var with []fakekafka.TopicConfig
	for name, value := range configs {
		with = append(with, fakekafka.With(name, value))
	}
	t := c.k.Topic(topic)
	err := t.Create(c.cfg.partitionCount(partitions), with...)
	if err != nil && t.Partitions() > 0 {
		return kerr.TopicAlreadyExists
	}
	return err
}

// DeleteTopic deletes a topic and the offsets committed for it. It returns
// [kerr.UnknownTopicOrPartition] if there is no such topic.
func (c *Cluster) DeleteTopic(topic string) error {
	t := c.k.Topic(topic)
	if t.Partitions() == 0 {
		return kerr.UnknownTopicOrPartition
	}
	return t.Delete()
}

// DeleteRecords deletes a partition's records before offset, or all for -1. It returns
// [kerr.UnknownTopicOrPartition] or [kerr.OffsetOutOfRange] where the request would.
func (c *Cluster) DeleteRecords(topic string, partition int32, offset int64) error {
	t := c.k.Topic(topic)
	switch {
	case partition < 0 || int(partition) >= t.Partitions():
		return kerr.UnknownTopicOrPartition
	case offset < -1 || offset > t.EndOffset(partition):
		return kerr.OffsetOutOfRange
	}
	return t.DeleteRecords(partition, offset)
}
