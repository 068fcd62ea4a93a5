package protocol

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// AboutLeader reports whether a Metadata error belongs to a partition rather than to its topic.
func AboutLeader(code wire.Code) bool {
	switch code {
	case wire.LeaderNotAvailable, wire.ListenerNotFound, wire.ReplicaNotAvailable:
		return true
	}
	return false
}

// AboutSession reports whether an error describes the state of a fetch session or a share session.
func AboutSession(code wire.Code) bool {
	return aboutFetchSession(code) || code == wire.ShareSessionNotFound || code == wire.InvalidShareSessionEpoch
}

func aboutFetchSession(code wire.Code) bool {
	return code == wire.FetchSessionIDNotFound || code == wire.InvalidFetchSessionEpoch || code == wire.FetchSessionTopicIDError
}

// FailsRequest reports whether Kafka returns an error only for a whole request, never for a part of
// it. Such an error is at the top level of the response or, in old versions, in every entry.
func FailsRequest(req kmsg.Request, code wire.Code) bool {
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		return aboutFetchSession(code) || code == wire.UnknownServerError
	case *kmsg.ShareFetchRequest, *kmsg.ShareAcknowledgeRequest, *kmsg.AlterShareGroupOffsetsRequest, *kmsg.DeleteShareGroupOffsetsRequest:
		return !aboutSharePartition(code)
	case *kmsg.ElectLeadersRequest, *kmsg.AlterPartitionAssignmentsRequest:
		return !aboutPartition(code)
	case *kmsg.ListPartitionReassignmentsRequest, *kmsg.DescribeLogDirsRequest, *kmsg.DescribeQuorumRequest:
		return true
	case *kmsg.OffsetDeleteRequest:
		return !AboutOffset(code)
	case *kmsg.OffsetFetchRequest:
		return req.Version < 8 && !AboutOffset(code)
	case *kmsg.AddPartitionsToTxnRequest:
		if req.Version < 4 {
			return !aboutAddedPartition(code)
		}
		return code == wire.ClusterAuthorizationFailed || code == wire.UnknownServerError
	}
	return false
}

// SiblingError returns the error for the other entries of a group or transaction when e fails with
// code. It returns NONE if the entries are independent.
func SiblingError(req kmsg.Request, e *Resource, code wire.Code) wire.Code {
	switch req := req.(type) {
	case *kmsg.OffsetFetchRequest:
		if !AboutOffset(code) {
			return code
		}
	case *kmsg.DescribeShareGroupOffsetsRequest:
		if !aboutSharePartition(code) {
			return code
		}
	case *kmsg.AddPartitionsToTxnRequest: // all of a transaction's partitions are added, or none
		switch {
		case aboutAddedPartition(code):
			return wire.OperationNotAttempted
		case req.Version >= 4 && req.Transactions[e.Parent].VerifyOnly && (code == wire.TransactionAbortable || code == wire.InvalidTxnState):
			return wire.None // verification checks each partition separately
		}
		return code
	}
	return wire.None
}

// AboutOffset reports whether an error of OffsetFetch or OffsetDelete belongs to a partition rather
// than to the group.
func AboutOffset(code wire.Code) bool {
	switch code {
	case wire.UnknownTopicOrPartition, wire.TopicAuthorizationFailed, wire.UnknownTopicID, wire.UnstableOffsetCommit, wire.GroupSubscribedToTopic:
		return true
	}
	return false
}

// aboutAddedPartition reports whether an error of AddPartitionsToTxn belongs to a partition rather
// than to the transaction.
func aboutAddedPartition(code wire.Code) bool {
	switch code {
	case wire.UnknownTopicOrPartition, wire.TopicAuthorizationFailed, wire.OperationNotAttempted:
		return true
	}
	return false
}

// aboutPartition reports whether an error of an election or reassignment belongs to a partition.
// The response then has no top-level error.
func aboutPartition(code wire.Code) bool {
	switch code {
	case wire.UnknownTopicOrPartition, wire.ElectionNotNeeded, wire.PreferredLeaderNotAvailable, wire.EligibleLeadersNotAvailable,
		wire.NoReassignmentInProgress, wire.InvalidReplicaAssignment, wire.InvalidReplicationFactor:
		return true
	}
	return false
}

// aboutSharePartition reports whether an error of a share API belongs to a topic or partition,
// rather than to the session or group.
func aboutSharePartition(code wire.Code) bool {
	switch code {
	case wire.UnknownTopicOrPartition, wire.UnknownTopicID, wire.TopicAuthorizationFailed, wire.NotLeaderOrFollower,
		wire.FencedLeaderEpoch, wire.KafkaStorageError, wire.CorruptMessage, wire.InvalidRecordState, wire.OffsetNotAvailable:
		return true
	}
	return false
}
