package protocol

import (
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// groupErrorCodes covers the APIs of all group protocols, and those for offsets.
func groupErrorCodes(key wire.Key) []wire.Code {
	switch key {
	case wire.FindCoordinator: // the authorization error depends on the key type
		return []wire.Code{wire.CoordinatorNotAvailable, wire.GroupAuthorizationFailed, wire.TransactionalIDAuthorizationFailed, wire.ClusterAuthorizationFailed, wire.InvalidRequest}
	case wire.JoinGroup:
		return with(groupErrors(), wire.InconsistentGroupProtocol, wire.UnknownMemberID, wire.InvalidSessionTimeout, wire.RebalanceInProgress, wire.MemberIDRequired,
			wire.GroupMaxSizeReached, wire.FencedInstanceID)
	case wire.SyncGroup:
		return with(groupErrors(), wire.IllegalGeneration, wire.InconsistentGroupProtocol, wire.UnknownMemberID, wire.RebalanceInProgress, wire.FencedInstanceID)
	case wire.Heartbeat: // a loading coordinator returns NONE, never COORDINATOR_LOAD_IN_PROGRESS
		return []wire.Code{wire.CoordinatorNotAvailable, wire.NotCoordinator, wire.GroupAuthorizationFailed, wire.InvalidGroupID, wire.IllegalGeneration, wire.UnknownMemberID,
			wire.RebalanceInProgress, wire.FencedInstanceID}
	case wire.LeaveGroup:
		return with(groupErrors(), wire.UnknownMemberID, wire.FencedInstanceID)
	case wire.OffsetCommit: // UNSUPPORTED_VERSION: a KIP-848 member that commits with an old version
		return with(groupErrors(), wire.UnknownTopicOrPartition, wire.OffsetMetadataTooLarge, wire.IllegalGeneration, wire.UnknownMemberID, wire.RebalanceInProgress,
			wire.TopicAuthorizationFailed, wire.FencedInstanceID, wire.GroupIDNotFound, wire.UnknownTopicID, wire.StaleMemberEpoch, wire.UnsupportedVersion)
	case wire.OffsetFetch:
		return with(groupErrors(), wire.IllegalGeneration, wire.UnknownMemberID, wire.TopicAuthorizationFailed, wire.GroupIDNotFound, wire.UnstableOffsetCommit,
			wire.UnknownTopicID, wire.StaleMemberEpoch)
	case wire.DescribeGroups:
		return with(groupErrors(), wire.GroupIDNotFound)
	case wire.ListGroups: // groups of other brokers, and unauthorized ones, are omitted
		return []wire.Code{wire.CoordinatorLoadInProgress, wire.CoordinatorNotAvailable}
	case wire.DeleteGroups:
		return with(groupErrors(), wire.NonEmptyGroup, wire.GroupIDNotFound)
	case wire.ConsumerGroupHeartbeat:
		return with(consumerGroupErrors(), wire.UnknownMemberID, wire.GroupIDNotFound, wire.GroupMaxSizeReached, wire.FencedInstanceID, wire.FencedMemberEpoch,
			wire.UnreleasedInstanceID, wire.UnsupportedAssignor, wire.InvalidRegularExpression)
	case wire.ShareGroupHeartbeat:
		return with(consumerGroupErrors(), wire.UnknownMemberID, wire.GroupIDNotFound, wire.GroupMaxSizeReached, wire.FencedMemberEpoch)
	case wire.StreamsGroupHeartbeat:
		return with(groupErrorCodes(wire.ShareGroupHeartbeat), wire.StreamsInvalidTopology)
	case wire.ShareAcknowledge:
		return with(partitionErrors(), wire.GroupAuthorizationFailed, wire.InvalidRequest, wire.UnsupportedVersion, wire.UnknownTopicID,
			wire.ShareSessionNotFound, wire.InvalidShareSessionEpoch, wire.InvalidRecordState)
	case wire.ShareFetch:
		return with(groupErrorCodes(wire.ShareAcknowledge), wire.ShareSessionLimitReached, wire.FencedLeaderEpoch, wire.CorruptMessage,
			wire.OffsetNotAvailable)
	case wire.AlterShareGroupOffsets, wire.DeleteShareGroupOffsets:
		return with(consumerGroupErrors(), wire.InvalidGroupID, wire.GroupIDNotFound, wire.NonEmptyGroup, wire.UnknownTopicOrPartition)
	case wire.ConsumerGroupDescribe, wire.ShareGroupDescribe, wire.StreamsGroupDescribe, wire.DescribeShareGroupOffsets:
		return with(consumerGroupErrors(), wire.InvalidGroupID, wire.GroupIDNotFound)
	case wire.OffsetDelete:
		return with(groupErrors(), wire.NonEmptyGroup, wire.GroupIDNotFound, wire.GroupSubscribedToTopic, wire.UnknownTopicOrPartition, wire.TopicAuthorizationFailed)
	}
	return nil
}
