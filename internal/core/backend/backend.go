// Package backend defines the operations that work on both the embedded broker and a real Kafka
// cluster, and implements them for the embedded broker. The realkafka module has the other
// implementation, so that the root module needs no Kafka client.
//
// The handles of package fakekafka use [Backend]. Anything beyond it goes through Cluster.embedded,
// which skips the test on a real cluster.
package backend

import (
	"context"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// TopicSpec describes a topic to create.
type TopicSpec = metadata.TopicSpec

// Backend is a cluster that a test can seed and inspect. Methods without a comment behave like
// those of Embedded.
type Backend interface {
	Addrs() []string
	Now() time.Time
	CheckOpen() error
	Close() error
	// Err returns the first failure of a method that has no error result. After one, no check may
	// pass, because "not found" could mean "not reachable".
	Err() error

	// Look calls fn and waits for it. The embedded broker runs fn on its control loop, so groups and
	// transactions do not change meanwhile, and fn must not block.
	Look(fn func())
	Await(ctx context.Context, check func() bool) error

	CreateTopicNow(TopicSpec) error
	DeleteTopicNow(topic string) error
	// DeleteTopics deletes the topics with a prefix; on a real cluster, only those it created.
	DeleteTopics(prefix string) error
	// VisibleTopics returns the topics that the handles have created on a real cluster, unless ACLs
	// may hide them from a group. It returns nil for the embedded broker.
	VisibleTopics() []string
	GrowTopic(topic string, n int) error
	SetTopicConfig(topic, key string, value *string) error
	// HasDefaultRetention reports whether a topic deletes old records although the user has set no
	// time limit. On a real cluster, only the topic's own config is the user's.
	HasDefaultRetention(topic string) bool
	Partitions(topic string) (int32, error)
	CheckPartition(topic string, partition int32) error
	Leader(topic string, partition int32) (int32, error)

	match.Source
	// ProduceTo keeps the records' timestamps.
	ProduceTo(topic string, partition int32, records []partitionlog.Record) (int64, error)
	DeleteRecordsTo(topic string, partition int32, offset int64) error
	LogEnds(topic string, partition int32) (start, end int64, ok bool)
	LastStable(topic string, partition int32) (offset int64, ok bool)
	OffsetAt(topic string, partition int32, at time.Time) (int64, error)
	// CountRecords returns how many records a consumer receives from an offset to the log's end. It
	// may stop counting once it has found more than limit.
	CountRecords(topic string, partition int32, from int64, readCommitted bool, limit int64) int64

	GroupState(group string) (groups.State, bool)
	// UnsupportedGroup reports whether GroupState does not find a group because of its type. If so, it
	// returns that type, such as "share", and whether the group has members. Otherwise it returns "".
	UnsupportedGroup(group string) (kind string, hasMembers bool)
	// Unled reports whether the group has no coordinator, because its partition of __consumer_offsets
	// has no leader. The group may then exist although GroupState does not find it.
	Unled(group string) bool
	// SetCommitted commits offsets as an admin client does. It returns ErrGroupNotEmpty if the
	// group has members.
	SetCommitted(group, topic string, offsets map[int32]int64) error
}

// Connector connects to a real cluster.
type Connector func() (Backend, error)
