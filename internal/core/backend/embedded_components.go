package backend

import (
	"context"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// These methods implement Backend by calling the responsible component of the broker. Controls and
// Look begin with CatchUp.

func (e Embedded) Addrs() []string { return e.Servers.Addrs() }

func (e Embedded) CheckOpen() error { return e.Runner.CheckOpen() }

func (e Embedded) Look(fn func()) {
	e.CatchUp()
	e.Loop.Inspect(fn)
}

func (e Embedded) Await(ctx context.Context, check func() bool) error {
	return e.Loop.Await(ctx, check)
}

func (e Embedded) CreateTopicNow(spec TopicSpec) error {
	e.CatchUp()
	return e.Meta.CreateTopicNow(spec)
}

func (e Embedded) DeleteTopicNow(topic string) error {
	e.CatchUp()
	return e.Meta.DeleteTopicNow(topic)
}

func (e Embedded) GrowTopic(topic string, n int) error {
	e.CatchUp()
	return e.Meta.GrowTopic(topic, n)
}

func (e Embedded) SetTopicConfig(topic, key string, value *string) error {
	e.CatchUp()
	return e.Meta.SetTopicConfig(topic, key, value)
}

func (e Embedded) HasDefaultRetention(topic string) bool {
	t := e.Meta.Load().Topic(topic)
	return t != nil && t.Configs.CleanupPolicyDelete && t.Configs.RetentionMs >= 0 && !t.Configs.RetentionMsSet
}

func (e Embedded) Partitions(topic string) (int32, error) { return e.Meta.Partitions(topic) }

func (e Embedded) CheckPartition(topic string, partition int32) error {
	return e.Meta.CheckPartition(topic, partition)
}

func (e Embedded) Leader(topic string, partition int32) (int32, error) {
	return e.Meta.Leader(topic, partition)
}

func (e Embedded) ProduceTo(topic string, partition int32, records []partitionlog.Record) (int64, error) {
	return e.Meta.ProduceTo(topic, partition, records)
}

func (e Embedded) DeleteRecordsTo(topic string, partition int32, offset int64) error {
	e.CatchUp()
	return e.Meta.DeleteRecordsTo(topic, partition, offset)
}

func (e Embedded) LogEnds(topic string, partition int32) (start, end int64, ok bool) {
	return e.Meta.LogEnds(topic, partition)
}

func (e Embedded) LastStable(topic string, partition int32) (offset int64, ok bool) {
	return e.Meta.LastStable(topic, partition)
}

func (e Embedded) OffsetAt(topic string, partition int32, at time.Time) (int64, error) {
	return e.Meta.OffsetAt(topic, partition, at)
}

func (e Embedded) CountRecords(topic string, partition int32, from int64, readCommitted bool, limit int64) int64 {
	return e.Meta.CountRecords(topic, partition, from, readCommitted, limit)
}

func (e Embedded) GroupState(group string) (groups.State, bool) { return e.Groups.State(group) }

func (e Embedded) Unled(group string) bool { return e.Groups.Leaderless(group) }
