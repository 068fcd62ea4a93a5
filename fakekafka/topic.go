package fakekafka

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// TopicHandle reads, writes and controls a topic without a client.
//
// A record assertion that passes marks its records as matched. Later assertions see only the
// others, and RequireNoMore checks that none remain. All handles of a topic share these marks.
//
// A handle reads as a read_committed consumer does. It skips aborted records and stops at the first
// open transaction. [TopicHandle.ReadUncommitted] reads the whole log.
type TopicHandle struct {
	handle
	k           *Cluster
	name        string
	uncommitted bool           // by ReadUncommitted
	decode      *match.Decoder // by Decode; a pointer keeps handles comparable
	format      string         // by LoadFormat
}

// Topic returns the handle of a topic.
func (k *Cluster) Topic(name string) *TopicHandle {
	return &TopicHandle{handle: k.handle, k: k, name: k.Name(name)}
}

// registry returns the registry that is attached to the handle, or else the cluster's.
func (t *TopicHandle) registry() schemas.Registry {
	return cmp.Or(core.EncoderOf(t).Registry, t.k.core.Registry())
}

// ReadUncommitted returns a handle that also reads the records of aborted and open transactions, and
// those that too few replicas have.
func (t *TopicHandle) ReadUncommitted() *TopicHandle {
	all := *t
	all.uncommitted = true
	return &all
}

// ReadCommitted returns a handle that reads only committed records, which is the default. It undoes
// [TopicHandle.ReadUncommitted].
func (t *TopicHandle) ReadCommitted() *TopicHandle {
	committed := *t
	committed.uncommitted = false
	return &committed
}

// Name returns the name that clients use for the topic.
func (t *TopicHandle) Name() string { return t.name }

// Create creates the topic in a running cluster. The [Topic] option creates one at startup.
func (t *TopicHandle) Create(partitions int, configs ...TopicConfig) error {
	t.k.helper.Helper()
	o := core.Options{}
	err := core.Apply(Topic(t.name, partitions, configs...), &o)
	if err == nil {
		err = t.k.core.Backend.CreateTopicNow(o.Broker.Topics[0])
	}
	return t.k.reportError(t.k.pick("Create of topic ", "cannot create topic ")+t.name, err)
}

// Delete deletes the topic and completes the fetches that wait on it.
func (t *TopicHandle) Delete() error {
	t.k.helper.Helper()
	err := t.k.core.Backend.DeleteTopicNow(t.name)
	return t.k.reportError(t.k.pick("Delete of topic ", "cannot delete topic ")+t.name, err)
}

// Partitions returns the number of partitions, or 0 if the topic does not exist.
func (t *TopicHandle) Partitions() int {
	n, _ := t.k.core.Backend.Partitions(t.name)
	return int(n)
}

// RequireNoMore fails the test if the topic holds a record that no Await or Require call has seen.
// It first lets the brokers process what clients have already written, except for requests that the
// test holds, pauses or delays. Call AwaitIdle before it to wait for consumers too.
//
// Records that retention, compaction or an instance has removed count too, but not those that the test
// itself has deleted. It waits for an open transaction that has an unmatched record, and fails if that
// stays open. The transaction of an instance that has stopped or crashed counts as aborted.
func (t *TopicHandle) RequireNoMore(tb testing.TB) {
	tb.Helper()
	t.require(tb, match.Expectation{Kind: match.NoMore})
}

// EndOffset returns a partition's high watermark. That is the offset of its next record, unless a
// stalled follower or a lack of in-sync replicas keeps it from advancing.
func (t *TopicHandle) EndOffset(partition int32) int64 {
	t.k.helper.Helper()
	_, end := t.logEnds("EndOffset", partition)
	return end
}

// LogStart returns the first offset of a partition that can be fetched.
func (t *TopicHandle) LogStart(partition int32) int64 {
	t.k.helper.Helper()
	start, _ := t.logEnds("LogStart", partition)
	return start
}

func (t *TopicHandle) logEnds(what string, partition int32) (start, end int64) {
	t.k.helper.Helper()
	start, end, ok := t.k.core.Backend.LogEnds(t.name, partition)
	if !ok {
		_, err := t.k.core.Backend.Leader(t.name, partition)
		if err == nil {
			err = errors.New("the cluster is closed")
		}
		_ = t.k.reportError(what+" of topic "+t.name, err)
	}
	return start, end
}

// OffsetAt returns the first offset with this timestamp or a later one, or the end offset if
// there is none.
func (t *TopicHandle) OffsetAt(partition int32, at time.Time) (int64, error) {
	t.k.helper.Helper()
	offset, err := t.k.core.Backend.OffsetAt(t.name, partition, at)
	return offset, t.k.reportError(t.k.pick("OffsetAt of topic ", "cannot search topic ")+t.name, err)
}

// DeleteRecords deletes the records of a partition before an offset, as the DeleteRecords request
// does; -1 deletes all. As in Kafka, it fails if the topic's cleanup.policy is only compact, or if the
// offset is above the high watermark.
//
// [TopicHandle.RequireNoMore] and [AtMostOnce] do not count the records that it deletes.
func (t *TopicHandle) DeleteRecords(partition int32, before int64) error {
	t.k.helper.Helper()
	err := t.k.core.Backend.DeleteRecordsTo(t.name, partition, before)
	return t.k.reportError("DeleteRecords of topic "+t.name, err)
}

// Compact runs the log cleaner on a compacted topic now, over everything that was produced so far.
// As in Kafka, it stops at the first segment that has a record younger than min.compaction.lag.ms,
// or a record of an open transaction. If it fails at a partition, the error names that one, and the
// earlier partitions remain compacted.
func (t *TopicHandle) Compact() error {
	t.k.helper.Helper()
	return t.k.reportError("Compact of topic "+t.name, t.k.embedded().Meta.CompactTopic(t.name))
}

// ApplyRetention removes the segments that exceed retention.ms or retention.bytes, as the
// periodic check does. As in Kafka, it removes only whole segments.
func (t *TopicHandle) ApplyRetention() error {
	t.k.helper.Helper()
	_, err := t.k.embedded().Meta.ApplyTopicRetention(t.name)
	return t.k.reportError("ApplyRetention of topic "+t.name, err)
}

// MoveLeader makes another running broker the leader of a partition, at the next leader epoch. If
// it leads the partition already, nothing changes.
func (t *TopicHandle) MoveLeader(partition int32, broker int) error {
	t.k.helper.Helper()
	err := t.k.embedded().Meta.MoveLeader(t.name, partition, int32(broker))
	return t.k.reportError("MoveLeader of topic "+t.name, err)
}

// BumpLeaderEpoch reelects a partition's leader at the next leader epoch. Requests that carry the
// previous epoch then get FENCED_LEADER_EPOCH.
func (t *TopicHandle) BumpLeaderEpoch(partition int32) error {
	t.k.helper.Helper()
	err := t.k.embedded().Meta.BumpLeaderEpoch(t.name, partition)
	return t.k.reportError("BumpLeaderEpoch of topic "+t.name, err)
}

// Leader returns the node ID of a partition's leader, or -1.
func (t *TopicHandle) Leader(partition int32) int {
	t.k.helper.Helper()
	id, err := t.k.core.Backend.Leader(t.name, partition)
	if err != nil {
		_ = t.k.reportError("Leader of topic "+t.name, err)
	}
	return int(id)
}

// AddPartitions adds n partitions. Unlike the count in Kafka's CreatePartitions, n is not the new
// total.
func (t *TopicHandle) AddPartitions(n int) error {
	t.k.helper.Helper()
	err := t.k.core.Backend.GrowTopic(t.name, n)
	return t.k.reportError(t.k.pick("AddPartitions of topic ", "cannot add partitions to topic ")+t.name, err)
}

// SetConfig sets a topic config by Kafka's name; it takes effect at once.
func (t *TopicHandle) SetConfig(name, value string) error {
	t.k.helper.Helper()
	err := t.k.core.Backend.SetTopicConfig(t.name, name, &value)
	if err != nil {
		err = errors.New(strings.TrimPrefix(err.Error(), "INVALID_CONFIG: "))
	}
	call := fmt.Sprintf(t.k.pick("SetConfig(%q) of topic %s", "cannot set %q of topic %s"), name, t.name)
	return t.k.reportError(call, err)
}
