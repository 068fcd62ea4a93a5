package groups

import (
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
)

// Ticket matches a Reply to its request. The driver chooses nonzero tickets that are unique
// within a shard.
type Ticket uint64

// Client identifies the sender of a command.
type Client struct {
	ID       string // client.id of the request header
	Host     string // "/127.0.0.1", as Kafka shows it
	Software string // ClientSoftwareName of ApiVersions, "" if it sent none
	// Principal is "User:ANONYMOUS" without authentication.
	Principal string
	// Connection identifies the client's connection, or is 0 if unknown.
	Connection uint64
	// ShortTimers means that the client's own timers are known to take only milliseconds.
	// Config.Prompt then shortens the coordinator's waits further.
	ShortTimers bool
	// Latency is how long a response takes to reach the client, if that is known.
	Latency time.Duration
}

// Command is one request with its Version set: JoinGroup, SyncGroup, Heartbeat, LeaveGroup,
// DescribeGroups, ListGroups, DeleteGroups, OffsetCommit, OffsetFetch, OffsetDelete,
// TxnOffsetCommit, AlterShareGroupOffsets, DeleteShareGroupOffsets, or the heartbeat or describe
// request of a consumer, share or streams group.
//
// The driver splits a request for several groups by shard. It merges OffsetFetch responses in
// request order, and the others in the order of Kafka's hash map of partitions.
type Command struct {
	Ticket  Ticket
	Client  Client
	Request kmsg.Request
	// Verify checks a TxnOffsetCommit with the transaction coordinator before a write. Its error
	// applies to every partition. Nil accepts the commit.
	Verify func() int16
}

// Reply is the response to the command with the same ticket.
type Reply struct {
	Ticket   Ticket
	Response kmsg.Response
}

// Record is one record of __consumer_offsets in Kafka's own bytes; a nil Value is a tombstone.
type Record struct {
	Key, Value []byte
}

// Batch holds records that must be written atomically. A batch of pending offsets names its
// producer.
type Batch struct {
	Records       []Record
	ProducerID    int64 // -1: not transactional
	ProducerEpoch int16
}

// Effects lists what the driver must do after a step, in order: write the batches, send the
// replies and publish the events. The shard has already applied the batches.
type Effects struct {
	Batches []Batch
	Replies []Reply
	Events  []Event
}

// Config holds the broker configs that the coordinator reads. The comments give their Kafka
// names.
type Config struct {
	InitialRebalanceDelay   time.Duration // group.initial.rebalance.delay.ms
	MinSessionTimeout       time.Duration // group.min.session.timeout.ms
	MaxSessionTimeout       time.Duration // group.max.session.timeout.ms
	MaxSize                 int           // group.max.size
	OffsetMetadataMaxBytes  int           // offset.metadata.max.bytes
	OffsetsRetention        time.Duration // offsets.retention.minutes
	OffsetsRetentionCheck   time.Duration // offsets.retention.check.interval.ms
	ConsumerSessionTimeout  time.Duration // group.consumer.session.timeout.ms
	ConsumerMinSession      time.Duration // group.consumer.min.session.timeout.ms
	ConsumerMaxSession      time.Duration // group.consumer.max.session.timeout.ms
	ConsumerHeartbeat       time.Duration // group.consumer.heartbeat.interval.ms
	ConsumerMinHeartbeat    time.Duration // group.consumer.min.heartbeat.interval.ms
	ConsumerMaxHeartbeat    time.Duration // group.consumer.max.heartbeat.interval.ms
	ConsumerAssignment      time.Duration // group.consumer.assignment.interval.ms
	ConsumerMinAssignment   time.Duration // group.consumer.min.assignment.interval.ms
	ConsumerMaxAssignment   time.Duration // group.consumer.max.assignment.interval.ms
	ConsumerMaxSize         int           // group.consumer.max.size
	ConsumerRegexRefresh    time.Duration // group.consumer.regex.refresh.interval.ms
	ConsumerMigrationPolicy string        // group.consumer.migration.policy, lower case
	ConsumerProtocol        bool          // group.version >= 1 and "consumer" in group.coordinator.rebalance.protocols

	// Assignors are the server-side ones, the first being the default: group.consumer.assignors.
	Assignors []assignors.ServerAssignor

	// GroupConfig returns a group's own config, such as "consumer.session.timeout.ms". ok is false if
	// it is not set. The function may be nil.
	GroupConfig func(group, name string) (value string, ok bool)

	// Prompt turns on prompt heartbeats, repeatable assignments and, of Kafka's own assignors, one run per Flush; off under KafkaTimings.
	Prompt bool
	// InitialRebalanceDelaySet means that the user set group.initial.rebalance.delay.ms. The delay
	// then extends as in Kafka, even with Prompt.
	InitialRebalanceDelaySet bool
	// ConsumerHeartbeatSet means that the user set group.consumer.heartbeat.interval.ms, so Prompt
	// does not override it.
	ConsumerHeartbeatSet bool
	// ConsumerAssignmentSet means that the user set group.consumer.assignment.interval.ms. Otherwise
	// Prompt disables that interval.
	ConsumerAssignmentSet bool

	Share, Streams ProtocolConfig
}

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
}

// Deps holds a shard's dependencies.
type Deps struct {
	Partition int32      // of __consumer_offsets
	Rand      *rand.Rand // member ids; seeded by the driver
	Metadata  Metadata   // the first snapshot; see Shard.MetadataChanged
	// MaxBatchBytes returns the largest batch that the log accepts, including its header. Nil means
	// no limit.
	MaxBatchBytes func() int
	// MayDescribe reports whether a principal may DESCRIBE a topic. Nil allows all.
	MayDescribe func(principal, topic string) bool
	// ClientTime is not called.
	//
	// Deprecated: No hold depends on a measured heartbeat interval.
	ClientTime func() time.Time
}

// Step names a place at which a group can be held: see Shard.Hold.
type Step string

const (
	// StepJoinBarrier is the end of a classic join phase, when members wait for their JoinGroup
	// responses.
	StepJoinBarrier Step = "JoinBarrier"
	// StepAssign is the run of the server-side assignor of a consumer group.
	StepAssign Step = "Assign"
)

// EventKind is the type of an Event.
type EventKind string

// Event is one line of a group's history. Fields that don't apply are zero.
type Event struct {
	At         time.Time
	Group      string
	Kind       EventKind
	Member     string // member id
	ClientID   string // the member's current client, or the sender of the request
	InstanceID string
	// Replaces is the previous member ID of a static member that returned.
	Replaces string
	Epoch    int32 // generation of a classic group, group or member epoch of a consumer group
	// Cause is a readable reason, such as "session timeout of 45s passed".
	Cause string
	// Partitions lists the affected partitions by topic. For an assignment it lists all that the
	// member owns. For a classic rejoin it lists those that the member claims. In a cluster's
	// history, the event that removes a member lists those that it lost.
	Partitions map[string][]int32
	// Offset of a commit of the single partition in Partitions.
	Offset int64
}
