package protocol

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file lists the errors that a response could carry for a single entry, but that Kafka's
// handlers decide once for a request or a topic. It covers only the errors in ErrorCodes.

// FailsAllEntries reports whether an error in one entry of a request means that Kafka has rejected
// all of them.
func FailsAllEntries(req kmsg.Request, code wire.Code) bool {
	switch wire.Key(req.Key()) {
	case wire.Produce: // the transaction's other errors reach only the partitions that it must verify
		return code == wire.TransactionalIDAuthorizationFailed || code == wire.InvalidRequiredAcks
	case wire.OffsetCommit, wire.TxnOffsetCommit:
		return !aboutCommittedOffset(code)
	case wire.Metadata, wire.DescribeTopicPartitions:
		return code == wire.InvalidRequest
	case wire.FindCoordinator, wire.WriteTxnMarkers, wire.AlterReplicaLogDirs:
		return code == wire.ClusterAuthorizationFailed
	case wire.ConsumerGroupDescribe, wire.ShareGroupDescribe, wire.StreamsGroupDescribe, wire.DescribeShareGroupOffsets:
		return code == wire.UnsupportedVersion // the protocol is disabled
	case wire.CreateTopics, wire.CreatePartitions, wire.DeleteTopics:
		return aboutController(code)
	case wire.AlterConfigs, wire.IncrementalAlterConfigs: // each resource has its own type and ACL
		return code == wire.NotController || code == wire.RequestTimedOut
	}
	return false
}

// FailsTopic reports whether an error in one partition of a request means that Kafka has rejected
// all of the request's partitions of that topic.
func FailsTopic(req kmsg.Request, code wire.Code) bool {
	key := wire.Key(req.Key())
	// Kafka also decides once for a topic of a fetch. The error stays in its partition, because
	// tests use it to make a client return records and an error from one poll.
	if key == wire.Fetch || key == wire.ShareFetch {
		return false
	}
	switch code {
	case wire.TopicAuthorizationFailed, wire.GroupSubscribedToTopic:
		return true
	case wire.UnknownTopicID: // a write also compares the ID with that of each partition's log
		return key != wire.Produce
	case wire.InvalidTopicException: // a directory's name also depends on the partition's number
		return key != wire.AlterReplicaLogDirs
	}
	return false
}

// aboutCommittedOffset reports whether an error of a commit belongs to a topic or partition, rather
// than to the group, member or transaction.
func aboutCommittedOffset(code wire.Code) bool {
	switch code {
	case wire.OffsetMetadataTooLarge, wire.UnknownTopicOrPartition, wire.UnknownTopicID, wire.TopicAuthorizationFailed:
		return true
	}
	return false
}

// aboutController reports whether an error of a topic change belongs to the controller rather than
// to a topic. REQUEST_TIMED_OUT does not, because Kafka with ZooKeeper returns it for single topics.
func aboutController(code wire.Code) bool {
	switch code {
	case wire.NotController, wire.ClusterAuthorizationFailed, wire.UnsupportedVersion, wire.TopicDeletionDisabled:
		return true
	}
	return false
}
