package protocol

import (
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// topicErrorCodes covers the APIs for topics and the placement of their partitions.
func topicErrorCodes(key wire.Key) []wire.Code {
	// The quota for topic changes (KIP-599) is the only one that rejects requests instead of
	// throttling them.
	counted := with(changeErrors(), wire.ThrottlingQuotaExceeded)
	switch key {
	case wire.Metadata:
		return []wire.Code{wire.UnknownTopicOrPartition, wire.LeaderNotAvailable, wire.ReplicaNotAvailable, wire.ListenerNotFound, wire.InvalidTopicException,
			wire.TopicAuthorizationFailed, wire.UnknownTopicID, wire.InvalidRequest}
	case wire.DescribeTopicPartitions:
		return []wire.Code{wire.UnknownTopicOrPartition, wire.LeaderNotAvailable, wire.InvalidTopicException, wire.TopicAuthorizationFailed, wire.InvalidRequest}
	case wire.CreateTopics:
		return with(counted, wire.TopicAlreadyExists, wire.InvalidTopicException, wire.InvalidPartitions, wire.InvalidReplicationFactor, wire.InvalidReplicaAssignment,
			wire.InvalidConfig, wire.TopicAuthorizationFailed, wire.BrokerIDNotRegistered)
	case wire.DeleteTopics:
		return with(counted, wire.UnknownTopicOrPartition, wire.UnknownTopicID, wire.InvalidTopicException, wire.TopicDeletionDisabled, wire.TopicAuthorizationFailed)
	case wire.CreatePartitions:
		return with(counted, wire.UnknownTopicOrPartition, wire.InvalidTopicException, wire.InvalidPartitions, wire.InvalidReplicationFactor, wire.InvalidReplicaAssignment,
			wire.TopicAuthorizationFailed)
	case wire.ElectLeaders:
		return with(changeErrors(), wire.UnknownTopicOrPartition, wire.ElectionNotNeeded, wire.PreferredLeaderNotAvailable, wire.EligibleLeadersNotAvailable)
	case wire.AlterPartitionReassignments:
		return with(changeErrors(), wire.UnknownTopicOrPartition, wire.NoReassignmentInProgress, wire.InvalidReplicaAssignment, wire.InvalidReplicationFactor)
	case wire.ListPartitionReassignments:
		return forwardedErrors()
	}
	return nil
}

// clusterErrorCodes covers the APIs for brokers, the quorum, features and telemetry.
func clusterErrorCodes(key wire.Key) []wire.Code {
	// The quorum handles these itself. It may have a new leader, or be shutting down.
	quorum := with(forwardedErrors(), wire.NotLeaderOrFollower, wire.BrokerNotAvailable)
	switch key {
	case wire.ApiVersions:
		return []wire.Code{wire.UnsupportedVersion, wire.InvalidRequest}
	case wire.DescribeCluster: // UNSUPPORTED_VERSION: a controller that does not serve this API
		return []wire.Code{wire.InvalidRequest, wire.MismatchedEndpointType, wire.UnsupportedEndpointType, wire.UnsupportedVersion}
	case wire.DescribeQuorum:
		return with(quorum, wire.UnknownTopicOrPartition)
	case wire.AddRaftVoter:
		return with(quorum, wire.InconsistentClusterID, wire.DuplicateVoter)
	case wire.RemoveRaftVoter:
		return with(quorum, wire.InconsistentClusterID, wire.VoterNotFound)
	case wire.UpdateFeatures:
		return with(changeErrors(), wire.InvalidUpdateVersion)
	case wire.UnregisterBroker:
		return with(changeErrors(), wire.BrokerIDNotRegistered)
	case wire.GetTelemetrySubscriptions: // an unexpected failure becomes INVALID_REQUEST
		return []wire.Code{wire.InvalidRequest, wire.ThrottlingQuotaExceeded}
	case wire.PushTelemetry:
		return []wire.Code{wire.InvalidRequest, wire.ThrottlingQuotaExceeded, wire.UnknownSubscriptionID, wire.UnsupportedCompressionType, wire.TelemetryTooLarge, wire.InvalidRecord}
	}
	return nil
}

// configErrorCodes covers the APIs for configs and quotas.
func configErrorCodes(key wire.Key) []wire.Code {
	// The authorization error depends on the resource type. Brokers, broker loggers and client
	// metrics count as the cluster.
	resource := []wire.Code{wire.InvalidRequest, wire.UnknownTopicOrPartition, wire.InvalidTopicException, wire.TopicAuthorizationFailed, wire.GroupAuthorizationFailed,
		wire.ClusterAuthorizationFailed}
	switch key {
	case wire.DescribeConfigs:
		return resource
	case wire.AlterConfigs, wire.IncrementalAlterConfigs:
		return with(with(resource, changeErrors()...), wire.InvalidConfig, wire.BrokerIDNotRegistered)
	case wire.ListConfigResources:
		return []wire.Code{wire.ClusterAuthorizationFailed, wire.UnsupportedVersion}
	case wire.DescribeClientQuotas:
		return []wire.Code{wire.ClusterAuthorizationFailed, wire.InvalidRequest, wire.UnsupportedVersion}
	case wire.AlterClientQuotas:
		return changeErrors()
	}
	return nil
}

// securityErrorCodes covers the APIs for authentication and authorization.
func securityErrorCodes(key wire.Key) []wire.Code {
	// The token APIs require a client that has authenticated without a token, and a broker with a
	// secret key for tokens.
	token := []wire.Code{wire.DelegationTokenRequestNotAllowed, wire.DelegationTokenAuthDisabled}
	newToken := with(with(changeErrors(), token...), wire.DelegationTokenAuthorizationFailed, wire.InvalidPrincipalType)
	oldToken := with(with(changeErrors(), token...), wire.DelegationTokenNotFound, wire.DelegationTokenExpired, wire.DelegationTokenOwnerMismatch)
	switch key {
	case wire.SASLHandshake:
		return []wire.Code{wire.UnsupportedSASLMechanism, wire.IllegalSASLState}
	case wire.SASLAuthenticate:
		return []wire.Code{wire.SASLAuthenticationFailed, wire.IllegalSASLState}
	case wire.DescribeACLs:
		return []wire.Code{wire.SecurityDisabled, wire.ClusterAuthorizationFailed}
	case wire.CreateACLs, wire.DeleteACLs:
		return with(changeErrors(), wire.SecurityDisabled)
	case wire.CreateDelegationToken:
		return newToken
	case wire.RenewDelegationToken, wire.ExpireDelegationToken:
		return oldToken
	case wire.DescribeDelegationToken:
		return token
	case wire.DescribeUserSCRAMCredentials:
		return []wire.Code{wire.ClusterAuthorizationFailed, wire.ResourceNotFound, wire.DuplicateResource}
	case wire.AlterUserSCRAMCredentials:
		return with(changeErrors(), wire.UnsupportedSASLMechanism, wire.ResourceNotFound, wire.DuplicateResource, wire.UnacceptableCredential)
	}
	return nil
}
