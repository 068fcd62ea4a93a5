package model

import (
	"time"

	"github.com/fakekafka/fakekafka/assignors"
)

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

	// Assignors lists the server-side assignors (group.consumer.assignors). The first is the default.
	Assignors []assignors.ServerAssignor

	// GroupConfig returns a group's own config, such as "consumer.session.timeout.ms". ok is false if
	// it is not set. The function may be nil.
	GroupConfig func(group, name string) (value string, ok bool)

	// Kafka44 selects the rules of Kafka 4.4 where they differ from those of 4.3.
	Kafka44 bool

	// Prompt turns on the shortcuts that make rebalances fast and assignments repeatable.
	// docs/reference/options.md lists them. Without it, the shard has Kafka's timings.
	Prompt bool
	// InitialRebalanceDelaySet means that the user set group.initial.rebalance.delay.ms. The delay
	// then extends as in Kafka, even with Prompt.
	InitialRebalanceDelaySet bool
	// ConsumerHeartbeatSet means that the user set group.consumer.heartbeat.interval.ms, so Prompt
	// does not override it.
	ConsumerHeartbeatSet bool
	// ConsumerAssignmentSet means that the user set group.consumer.assignment.interval.ms. Otherwise
	// Prompt shortens that interval.
	ConsumerAssignmentSet bool

	Share, Streams ProtocolConfig
}

// ProtocolConfig holds the broker configs of share groups or streams groups. The comments give
// their Kafka names after "group.share." or "group.streams.". A group's own config takes precedence.
type ProtocolConfig struct {
	SessionTimeout     time.Duration // session.timeout.ms
	HeartbeatInterval  time.Duration // heartbeat.interval.ms
	AssignmentInterval time.Duration // assignment.interval.ms
	MaxSize            int           // max.size
	InitialDelay       time.Duration // initial.rebalance.delay.ms; streams groups only
	Standbys           int           // num.standby.replicas; streams groups only

	// HeartbeatIntervalSet means that the user set the interval, so that Config.Prompt does not
	// shorten it.
	HeartbeatIntervalSet bool
}
