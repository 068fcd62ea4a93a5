package protocol

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/wire"
)

// AboutLeader tells of an error of Metadata whether it is one of a partition, not of the topic.
func AboutLeader(code wire.Code) bool {
	switch code {
	case wire.LeaderNotAvailable, wire.ListenerNotFound, wire.ReplicaNotAvailable:
		return true
	}
	return false
}

// FailsRequest tells of an error whether it is one of the request as a whole in Kafka, so that it can't be that of a part of it: it stands at the top of the
// answer, or of old versions at everything that is named.
func FailsRequest(req kmsg.Request, code wire.Code) bool {
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		switch code {
		case wire.FetchSessionIDNotFound, wire.InvalidFetchSessionEpoch, wire.FetchSessionTopicIDError, wire.UnknownServerError:
			return true
		}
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

// SiblingError is the error that the other entries of a group or transaction get when e fails with code: NONE where each entry stands for itself.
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
			return wire.None // whether a partition is in the transaction is asked of each
		}
		return code
	}
	return wire.None
}

// AboutOffset tells of an error of OffsetFetch or OffsetDelete whether it is one of a partition, not of the group.
func AboutOffset(code wire.Code) bool {
	switch code {
	case wire.UnknownTopicOrPartition, wire.TopicAuthorizationFailed, wire.UnknownTopicID, wire.UnstableOffsetCommit, wire.GroupSubscribedToTopic:
		return true
	}
	return false
}

// aboutAddedPartition tells of an error of AddPartitionsToTxn whether it is one of a partition, not of the transaction.
func aboutAddedPartition(code wire.Code) bool {
	switch code {
	case wire.UnknownTopicOrPartition, wire.TopicAuthorizationFailed, wire.OperationNotAttempted:
		return true
	}
	return false
}
