package protocol

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// adminErrorResponse is ErrorWithText for the admin, transaction and inter-broker APIs. It returns
// nil for other APIs.
func adminErrorResponse(body kmsg.Request, code wire.Code, text string) kmsg.Response {
	for _, form := range []func(kmsg.Request, wire.Code, string) kmsg.Response{
		topicErrorResponse, replicaErrorResponse, clusterErrorResponse, configErrorResponse, securityErrorResponse,
	} {
		if resp := form(body, code, text); resp != nil {
			return resp
		}
	}
	return transactionErrorResponse(body, code)
}

// topicErrorResponse covers the APIs that describe, create and delete topics, and FindCoordinator.
func topicErrorResponse(body kmsg.Request, code wire.Code, text string) kmsg.Response {
	switch req := body.(type) {
	case *kmsg.MetadataRequest:
		return MetadataError(req, code)
	case *kmsg.FindCoordinatorRequest:
		return findCoordinatorError(req, code, text)
	case *kmsg.CreateTopicsRequest:
		resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
		for _, t := range req.Topics {
			resp.Topics = append(resp.Topics, CreateTopicError(t.Topic, Reject(code, "%s", text)))
		}
		return resp
	case *kmsg.DeleteTopicsRequest: // no messages, although v5 and later could carry them
		resp := req.ResponseKind().(*kmsg.DeleteTopicsResponse)
		for _, w := range NamedTopics(req) {
			t := kmsg.NewDeleteTopicsResponseTopic()
			t.Topic, t.TopicID, t.ErrorCode = w.Topic, w.TopicID, int16(code)
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	case *kmsg.CreatePartitionsRequest:
		resp := req.ResponseKind().(*kmsg.CreatePartitionsResponse)
		for _, w := range req.Topics {
			t := kmsg.NewCreatePartitionsResponseTopic()
			t.Topic, t.ErrorCode, t.ErrorMessage = w.Topic, int16(code), Message(text)
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	case *kmsg.DescribeTopicPartitionsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeTopicPartitionsResponse)
		for _, w := range req.Topics {
			t := DescribeTopicError(w.Topic, code, NoOperations)
			t.IsInternal = false
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	}
	return nil
}

// replicaErrorResponse covers the APIs for replica placement and leader election.
func replicaErrorResponse(body kmsg.Request, code wire.Code, text string) kmsg.Response {
	switch req := body.(type) {
	case *kmsg.ElectLeadersRequest:
		resp := req.ResponseKind().(*kmsg.ElectLeadersResponse)
		if len(req.Topics) == 0 || !aboutPartition(code) {
			resp.ErrorCode = int16(code)
		}
		for _, w := range req.Topics {
			t := kmsg.NewElectLeadersResponseTopic()
			t.Topic = w.Topic
			for _, p := range w.Partitions {
				t.Partitions = append(t.Partitions, ElectionResult(p, Reject(code, "%s", text)))
			}
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	case *kmsg.AlterPartitionAssignmentsRequest:
		resp := req.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
		if !aboutPartition(code) {
			resp.ErrorCode, resp.ErrorMessage = int16(code), Message(text)
		}
		for _, w := range req.Topics {
			t := kmsg.NewAlterPartitionAssignmentsResponseTopic()
			t.Topic = w.Topic
			for _, p := range w.Partitions {
				t.Partitions = append(t.Partitions, ReassignmentResult(p.Partition, Reject(code, "%s", text)))
			}
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	case *kmsg.ListPartitionReassignmentsRequest:
		resp := req.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
		resp.ErrorCode, resp.ErrorMessage = int16(code), Message(text)
		for _, w := range req.Topics {
			t := kmsg.NewListPartitionReassignmentsResponseTopic()
			t.Topic = w.Topic
			for _, p := range w.Partitions {
				o := kmsg.NewListPartitionReassignmentsResponseTopicPartition()
				o.Partition = p
				t.Partitions = append(t.Partitions, o)
			}
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	case *kmsg.AlterReplicaLogDirsRequest:
		return AlterLogDirsResponse(req, func(_, _ string, _ int32) wire.Code { return code })
	}
	return nil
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

// clusterErrorResponse covers the cluster APIs, which have a top-level error.
func clusterErrorResponse(body kmsg.Request, code wire.Code, text string) kmsg.Response {
	switch req := body.(type) {
	case *kmsg.DescribeClusterRequest:
		return DescribeClusterError(req, code, text)
	case *kmsg.DescribeQuorumRequest:
		if code == wire.UnknownTopicOrPartition {
			return NoQuorum(req)
		}
		return topError(body, code, text)
	case *kmsg.ApiVersionsRequest, *kmsg.UpdateFeaturesRequest, *kmsg.UnregisterBrokerRequest, *kmsg.AddRaftVoterRequest, *kmsg.RemoveRaftVoterRequest,
		*kmsg.GetTelemetrySubscriptionsRequest, *kmsg.PushTelemetryRequest, *kmsg.ListConfigResourcesRequest:
		return topError(body, code, text)
	}
	return nil
}

// configErrorResponse covers the APIs for configs and quotas.
func configErrorResponse(body kmsg.Request, code wire.Code, text string) kmsg.Response {
	always := cmp.Or(text, code.String()) // two of these APIs always have a message
	switch req := body.(type) {
	case *kmsg.DescribeConfigsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, w := range req.Resources {
			o := kmsg.NewDescribeConfigsResponseResource()
			o.ResourceType, o.ResourceName, o.ErrorCode, o.ErrorMessage = w.ResourceType, w.ResourceName, int16(code), &always
			resp.Resources = append(resp.Resources, o)
		}
		return resp
	case *kmsg.AlterConfigsRequest:
		resp := req.ResponseKind().(*kmsg.AlterConfigsResponse)
		for _, w := range req.Resources {
			o := kmsg.NewAlterConfigsResponseResource()
			o.ResourceType, o.ResourceName, o.ErrorCode, o.ErrorMessage = w.ResourceType, w.ResourceName, int16(code), Message(text)
			resp.Resources = append(resp.Resources, o)
		}
		return resp
	case *kmsg.IncrementalAlterConfigsRequest:
		resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		for _, w := range req.Resources {
			o := kmsg.NewIncrementalAlterConfigsResponseResource()
			o.ResourceType, o.ResourceName, o.ErrorCode, o.ErrorMessage = w.ResourceType, w.ResourceName, int16(code), Message(text)
			resp.Resources = append(resp.Resources, o)
		}
		return resp
	case *kmsg.AlterClientQuotasRequest:
		resp := req.ResponseKind().(*kmsg.AlterClientQuotasResponse)
		for _, w := range req.Entries {
			resp.Entries = append(resp.Entries, QuotaResult(w.Entity, Reject(code, "%s", always)))
		}
		return resp
	case *kmsg.DescribeClientQuotasRequest: // the entries are null, not empty
		return topError(body, code, text)
	}
	return nil
}

// securityErrorResponse covers the APIs for authentication and authorization.
func securityErrorResponse(body kmsg.Request, code wire.Code, text string) kmsg.Response {
	switch req := body.(type) {
	case *kmsg.CreateACLsRequest:
		resp := req.ResponseKind().(*kmsg.CreateACLsResponse)
		for range req.Creations {
			o := kmsg.NewCreateACLsResponseResult()
			o.ErrorCode, o.ErrorMessage = int16(code), Message(text)
			resp.Results = append(resp.Results, o)
		}
		return resp
	case *kmsg.DeleteACLsRequest:
		resp := req.ResponseKind().(*kmsg.DeleteACLsResponse)
		for range req.Filters {
			o := kmsg.NewDeleteACLsResponseResult()
			o.ErrorCode, o.ErrorMessage = int16(code), Message(text)
			resp.Results = append(resp.Results, o)
		}
		return resp
	case *kmsg.CreateDelegationTokenRequest:
		return CreateTokenError(req, code)
	case *kmsg.RenewDelegationTokenRequest:
		resp := req.ResponseKind().(*kmsg.RenewDelegationTokenResponse)
		resp.ErrorCode, resp.ExpiryTimestamp = int16(code), -1
		return resp
	case *kmsg.ExpireDelegationTokenRequest:
		resp := req.ResponseKind().(*kmsg.ExpireDelegationTokenResponse)
		resp.ErrorCode, resp.ExpiryTimestamp = int16(code), -1
		return resp
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeUserSCRAMCredentialsResponse)
		if len(req.Users) > 0 && (code == wire.ResourceNotFound || code == wire.DuplicateResource) { // about a user
			for _, u := range req.Users {
				o := kmsg.NewDescribeUserSCRAMCredentialsResponseResult()
				o.User, o.ErrorCode, o.ErrorMessage = u.Name, int16(code), Message(text)
				resp.Results = append(resp.Results, o)
			}
			return resp
		}
		resp.ErrorCode, resp.ErrorMessage = int16(code), Message(text)
		for range req.Users { // the results repeat the error, but have no user names
			o := kmsg.NewDescribeUserSCRAMCredentialsResponseResult()
			o.ErrorCode, o.ErrorMessage = int16(code), Message(text)
			resp.Results = append(resp.Results, o)
		}
		return resp
	case *kmsg.AlterUserSCRAMCredentialsRequest:
		resp := req.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
		for _, user := range AlteredUsers(req) {
			resp.Results = append(resp.Results, ScramResult(user, Reject(code, "%s", text)))
		}
		return resp
	case *kmsg.SASLHandshakeRequest, *kmsg.SASLAuthenticateRequest, *kmsg.DescribeACLsRequest, *kmsg.DescribeDelegationTokenRequest:
		return topError(body, code, text)
	}
	return nil
}

func transactionErrorResponse(body kmsg.Request, code wire.Code) kmsg.Response {
	switch req := body.(type) {
	case *kmsg.AddPartitionsToTxnRequest:
		resp := req.ResponseKind().(*kmsg.AddPartitionsToTxnResponse)
		if req.Version >= 4 {
			if FailsRequest(req, code) {
				resp.ErrorCode = int16(code)
				return resp
			}
			for _, txn := range req.Transactions {
				resp.Transactions = append(resp.Transactions, AddedToTransaction(txn, false, func(string, int32) wire.Code { return code }))
			}
			return resp
		}
		for _, w := range req.Topics {
			t := kmsg.NewAddPartitionsToTxnResponseTopic()
			t.Topic = w.Topic
			for _, p := range w.Partitions {
				o := kmsg.NewAddPartitionsToTxnResponseTopicPartition()
				o.Partition, o.ErrorCode = p, int16(code)
				t.Partitions = append(t.Partitions, o)
			}
			resp.Topics = append(resp.Topics, t)
		}
		return resp
	case *kmsg.WriteTxnMarkersRequest:
		last := map[int64]int{} // only the last marker of each producer ID gets a result
		for i, w := range req.Markers {
			last[w.ProducerID] = i
		}
		written := NewWrittenMarkers(req)
		for i, w := range req.Markers {
			if last[w.ProducerID] != i {
				continue
			}
			written.of(w.ProducerID) // even if it lists no partition
			for _, t := range w.Topics {
				for _, p := range t.Partitions {
					written.Set(w.ProducerID, t.Topic, p, code)
				}
			}
		}
		return written.Resp
	case *kmsg.DescribeTransactionsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeTransactionsResponse)
		for _, id := range req.TransactionalIDs {
			o := kmsg.NewDescribeTransactionsResponseTransactionState()
			o.TransactionalID, o.ErrorCode = id, int16(code)
			resp.TransactionStates = append(resp.TransactionStates, o)
		}
		return resp
	case *kmsg.AddOffsetsToTxnRequest, *kmsg.EndTxnRequest, *kmsg.ListTransactionsRequest:
		return topError(body, code, "")
	}
	return nil
}
