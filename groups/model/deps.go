package model

import (
	"math/rand/v2"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

// Topic describes a topic to the coordinator.
type Topic struct {
	Name       string
	ID         assignors.TopicID
	Partitions int32
	Racks      [][]string // racks of the replicas, by partition; nil when no broker has a rack
}

// Metadata is an immutable snapshot of the cluster's topics.
type Metadata interface {
	Topic(name string) (Topic, bool)
	TopicByID(id assignors.TopicID) (Topic, bool)
	// TopicNames returns all names in ascending order, including internal topics.
	TopicNames() []string
	// Version grows with every change of the topics.
	Version() int64
	// LastCreated is the version of the last change that created a topic.
	LastCreated() int64
	// DeletedSince returns the topics deleted after a version, which saves a scan of all topics. It
	// may report that they are not known.
	DeletedSince(version int64) (names []string, known bool)
	// ChangedSince is like DeletedSince, for the topics for which Topic may have another result.
	ChangedSince(version int64) (names []string, known bool)
}

// Deps holds a shard's dependencies.
type Deps struct {
	Partition int32      // the shard's partition of __consumer_offsets
	Rand      *rand.Rand // generates member IDs; seeded by the driver
	Metadata  Metadata   // the first snapshot; see Shard.MetadataChanged
	// MaxBatchBytes returns the largest batch that the log accepts, including its header. Nil means
	// no limit.
	MaxBatchBytes func() int
	// MayDescribe reports whether a principal may DESCRIBE a topic. Nil allows all.
	MayDescribe func(principal, topic string) bool
	// Controls holds a test's controls. Shards that share it keep them when a coordinator moves. Nil
	// gives the shard a store of its own.
	Controls *groupcontrol.Store
}
