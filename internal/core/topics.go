package core

import (
	"errors"

	"github.com/fakekafka/fakekafka/internal/broker/memguard"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// TopicConfig is one config of a topic.
type TopicConfig = metadata.TopicConfig

// TopicConfigs returns every config of a topic, sorted by name.
func (c *Cluster) TopicConfigs(topic string) ([]TopicConfig, error) {
	return c.Embedded().Meta.DescribeTopicConfigs(topic)
}

// RecordCounts returns the number of records in each partition, without transaction markers. It
// returns nil for a missing topic.
func (c *Cluster) RecordCounts(topic string) []int64 { return c.Embedded().Meta.RecordCounts(topic) }

// Scan is [backend.Embedded.ScanReadable]. The records share the log's memory.
func (c *Cluster) Scan(topic string, partition int32, from int64, backward bool, yield func(*match.Record) bool) error {
	return backend.Embedded{Cluster: c.Embedded()}.ScanReadable(topic, partition, from, backward, yield)
}

// MemoryGuard returns the guard of the process's memory. Outside the command it is nil, which allows
// everything.
func (c *Cluster) MemoryGuard() *memguard.Guard { return c.Options.Broker.Guard }

// IsOutOfMemory reports whether the guard has rejected records, a topic or partitions.
func IsOutOfMemory(err error) bool {
	rejected, ok := errors.AsType[*protocol.APIError](err)
	return errors.Is(err, memguard.ErrFull) || (ok && rejected.Code == wire.PolicyViolation)
}

// IsInvalidTopicName reports whether the broker has rejected the name of a new topic.
func IsInvalidTopicName(err error) bool {
	rejected, ok := errors.AsType[*protocol.APIError](err)
	return ok && rejected.Code == wire.InvalidTopicException
}

// IsPartialWrite reports whether a write has failed after it may have stored some of its records.
func IsPartialWrite(err error) bool { return errors.Is(err, metadata.ErrPartialWrite) }

// EmptyTopic deletes all records, whatever the topic's cleanup.policy.
func (c *Cluster) EmptyTopic(topic string) error {
	b := c.Embedded()
	b.CatchUp()
	return b.Meta.EmptyTopic(topic)
}

// TopicDefaults returns auto.create.topics.enable and num.partitions.
func (c *Cluster) TopicDefaults() (autoCreate bool, partitions int) {
	values := c.Embedded().Meta.ClusterValues()
	return values.Bool("auto.create.topics.enable"), values.Int("num.partitions")
}

// Retention holds the limits by which a topic deletes records, from the topic's and the broker's
// configs.
type Retention struct {
	Ms, Bytes int64 // negative for no limit, and for a topic that is only compacted
}

// Retention returns the retention of a topic. A missing topic has no limits.
func (c *Cluster) Retention(topic string) Retention {
	t := c.Embedded().Meta.Load().Topic(topic)
	if t == nil || !t.Configs.CleanupPolicyDelete {
		return Retention{Ms: -1, Bytes: -1}
	}
	return Retention{Ms: t.Configs.RetentionMs, Bytes: t.Configs.RetentionBytes}
}

// KeepRecords removes the default time limit from a topic, and calls load. If load stores nothing,
// the topic gets its limit back. KeepRecords reports whether it has left the topic without the limit.
func (c *Cluster) KeepRecords(topic string, load func() error) (isLifted bool, err error) {
	// A real cluster's policy may forbid the change, which recent records do not need.
	isLifted = c.Backend.HasDefaultRetention(topic) && c.Backend.SetTopicConfig(topic, "retention.ms", new("-1")) == nil
	if err = load(); isLifted && err != nil && !IsPartialWrite(err) {
		_ = c.Backend.SetTopicConfig(topic, "retention.ms", nil) // err matters more
		return false, err
	}
	return isLifted, err
}
