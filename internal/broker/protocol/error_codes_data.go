package protocol

import (
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// dataErrorCodes covers the APIs for records and their logs.
func dataErrorCodes(key wire.Key) []wire.Code {
	switch key {
	// This includes the transaction coordinator's errors for the partitions, and INVALID_REQUEST
	// for an empty transactional ID.
	case wire.Produce:
		return []wire.Code{wire.CorruptMessage, wire.UnknownTopicOrPartition, wire.NotLeaderOrFollower, wire.RequestTimedOut,
			wire.MessageTooLarge, wire.InvalidTopicException, wire.RecordListTooLarge, wire.NotEnoughReplicas, wire.NotEnoughReplicasAfterAppend,
			wire.InvalidRequiredAcks, wire.TopicAuthorizationFailed, wire.InvalidTimestamp, wire.OutOfOrderSequenceNumber, wire.InvalidProducerEpoch,
			wire.InvalidTxnState, wire.InvalidProducerIDMapping, wire.ConcurrentTransactions, wire.TransactionalIDAuthorizationFailed, wire.KafkaStorageError,
			wire.UnsupportedCompressionType, wire.InvalidRecord, wire.UnknownTopicID, wire.TransactionAbortable, wire.InvalidRequest}
	// OFFSET_MOVED_TO_TIERED_STORAGE is only for followers. UNSUPPORTED_VERSION is for a diverging
	// epoch in a session, if the request's version cannot carry it.
	case wire.Fetch:
		return with(epochErrors(), wire.OffsetOutOfRange, wire.CorruptMessage, wire.ReplicaNotAvailable, wire.UnknownTopicID, wire.InconsistentTopicID,
			wire.FetchSessionIDNotFound, wire.InvalidFetchSessionEpoch, wire.FetchSessionTopicIDError, wire.UnsupportedCompressionType, wire.OffsetMovedToTieredStorage,
			wire.UnsupportedVersion)
	case wire.ListOffsets: // INVALID_RECORD: a search by timestamp found an unreadable record
		return with(epochErrors(), wire.LeaderNotAvailable, wire.OffsetNotAvailable, wire.UnsupportedVersion, wire.InvalidRequest, wire.ReplicaNotAvailable,
			wire.InvalidRecord)
	case wire.OffsetForLeaderEpoch:
		return epochErrors()
	case wire.DeleteRecords:
		return with(partitionErrors(), wire.OffsetOutOfRange, wire.PolicyViolation, wire.InvalidTopicException, wire.RequestTimedOut)
	case wire.DescribeProducers:
		return with(partitionErrors(), wire.InvalidTopicException)
	case wire.DescribeLogDirs: // KAFKA_STORAGE_ERROR: a directory is offline
		return []wire.Code{wire.KafkaStorageError, wire.ClusterAuthorizationFailed}
	case wire.AlterReplicaLogDirs:
		return []wire.Code{wire.LogDirNotFound, wire.ReplicaNotAvailable, wire.InvalidReplicaAssignment, wire.InvalidTopicException, wire.UnknownTopicOrPartition,
			wire.KafkaStorageError, wire.ClusterAuthorizationFailed}
	}
	return nil
}

// transactionErrorCodes covers the APIs for producer IDs and transactions.
func transactionErrorCodes(key wire.Key) []wire.Code {
	producer := with(coordinatorErrors(), wire.TransactionalIDAuthorizationFailed, wire.InvalidProducerIDMapping, wire.ProducerFenced, wire.InvalidProducerEpoch,
		wire.InvalidRequest, wire.ConcurrentTransactions)
	switch key {
	case wire.InitProducerID:
		return with(producer, wire.InvalidTransactionTimeout, wire.ClusterAuthorizationFailed, wire.UnsupportedVersion)
	case wire.AddPartitionsToTxn:
		return with(producer, wire.InvalidTxnState, wire.UnknownTopicOrPartition, wire.TopicAuthorizationFailed, wire.OperationNotAttempted,
			wire.ClusterAuthorizationFailed, wire.TransactionAbortable)
	case wire.AddOffsetsToTxn:
		return with(producer, wire.InvalidTxnState, wire.GroupAuthorizationFailed, wire.InvalidGroupID, wire.TransactionAbortable)
	case wire.EndTxn:
		return with(producer, wire.InvalidTxnState, wire.TransactionAbortable)
	case wire.TxnOffsetCommit: // served by the group coordinator, which asks the transaction coordinator
		return with(groupErrors(), wire.UnknownTopicOrPartition, wire.OffsetMetadataTooLarge, wire.IllegalGeneration, wire.UnknownMemberID, wire.TopicAuthorizationFailed,
			wire.FencedInstanceID, wire.TransactionalIDAuthorizationFailed, wire.InvalidProducerIDMapping, wire.InvalidProducerEpoch, wire.InvalidTxnState,
			wire.ConcurrentTransactions, wire.RebalanceInProgress, wire.TransactionAbortable, wire.InvalidRequest)
	// Coordinators send this. For the offsets topic, the group coordinator's errors become
	// NOT_LEADER_OR_FOLLOWER.
	case wire.WriteTxnMarkers:
		return []wire.Code{wire.UnknownTopicOrPartition, wire.NotLeaderOrFollower, wire.RequestTimedOut, wire.MessageTooLarge, wire.RecordListTooLarge, wire.NotEnoughReplicas,
			wire.NotEnoughReplicasAfterAppend, wire.InvalidProducerEpoch, wire.TransactionCoordinatorFenced, wire.KafkaStorageError, wire.ClusterAuthorizationFailed}
	case wire.DescribeTransactions:
		return with(coordinatorErrors(), wire.InvalidRequest, wire.TransactionalIDAuthorizationFailed, wire.TransactionalIDNotFound)
	case wire.ListTransactions:
		return []wire.Code{wire.CoordinatorLoadInProgress, wire.CoordinatorNotAvailable, wire.InvalidRegularExpression}
	}
	return nil
}
