package protocol

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/response"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// ErrorResponse returns the response that fails a whole request, with the code wherever Kafka puts
// it for that API and version.
func ErrorResponse(body kmsg.Request, code wire.Code) Response {
	return ErrorWithText(body, code, "")
}

// ErrorWithText is like ErrorResponse, and also sets the error message if Kafka sends one.
func ErrorWithText(body kmsg.Request, code wire.Code, text string) Response {
	top := func(text string) kmsg.Response { return response.Top(body, int16(code), text) }
	each := func(list, text string) kmsg.Response { return response.Each(body, list, int16(code), text) }
	topAndEach := func(list string) kmsg.Response {
		resp := top(text)
		response.Repeat(resp, body, list, int16(code), text)
		return resp
	}
	textOrName := cmp.Or(text, code.String()) // for the APIs whose message is never null

	switch req := body.(type) {
	// Records
	case *kmsg.ProduceRequest, *kmsg.ListOffsetsRequest, *kmsg.DeleteRecordsRequest,
		*kmsg.OffsetForLeaderEpochRequest, *kmsg.DescribeProducersRequest:
		return each("Topics", "")
	case *kmsg.FetchRequest:
		return fetchError(req, code)

	// Topics and replicas
	case *kmsg.MetadataRequest, *kmsg.ListPartitionReassignmentsRequest:
		return topAndEach("Topics")
	case *kmsg.CreateTopicsRequest, *kmsg.CreatePartitionsRequest, *kmsg.DescribeTopicPartitionsRequest:
		return each("Topics", text)
	case *kmsg.DeleteTopicsRequest: // no messages, although v5 and later could carry them
		if req.Version < 6 {
			return each("TopicNames", "")
		}
		return each("Topics", "")
	case *kmsg.ElectLeadersRequest:
		if len(req.Topics) > 0 && aboutPartition(code) {
			return each("Topics", text)
		}
		return topAndEach("Topics")
	case *kmsg.AlterPartitionAssignmentsRequest:
		if aboutPartition(code) {
			return each("Topics", text)
		}
		return topAndEach("Topics")
	case *kmsg.AlterReplicaLogDirsRequest:
		return AlterLogDirsResponse(req, func(_, _ string, _ int32) wire.Code { return code })
	case *kmsg.DescribeLogDirsRequest:
		return top("")

	// The cluster
	case *kmsg.ApiVersionsRequest, *kmsg.DescribeClusterRequest, *kmsg.UpdateFeaturesRequest,
		*kmsg.UnregisterBrokerRequest, *kmsg.AddRaftVoterRequest, *kmsg.RemoveRaftVoterRequest,
		*kmsg.GetTelemetrySubscriptionsRequest, *kmsg.PushTelemetryRequest:
		return top(text)
	case *kmsg.DescribeQuorumRequest:
		if code == wire.UnknownTopicOrPartition { // only the metadata log has a quorum
			resp := each("Topics", code.String()).(*kmsg.DescribeQuorumResponse)
			resp.ErrorMessage = kmsg.StringPtr("")
			return resp
		}
		return top(text)
	case *kmsg.FindCoordinatorRequest:
		if req.Version < 4 {
			return top(textOrName)
		}
		return each("CoordinatorKeys", textOrName)

	// Configs and quotas
	case *kmsg.DescribeConfigsRequest:
		return each("Resources", textOrName)
	case *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return each("Resources", text)
	case *kmsg.ListConfigResourcesRequest, *kmsg.DescribeClientQuotasRequest: // the quotas are null, not empty
		return top(text)
	case *kmsg.AlterClientQuotasRequest:
		resp := req.ResponseKind().(*kmsg.AlterClientQuotasResponse)
		for _, w := range req.Entries {
			resp.Entries = append(resp.Entries, QuotaResult(w.Entity, &APIError{code, textOrName}))
		}
		return resp

	// Authentication and authorization
	case *kmsg.SASLHandshakeRequest, *kmsg.SASLAuthenticateRequest, *kmsg.DescribeACLsRequest,
		*kmsg.DescribeDelegationTokenRequest, *kmsg.RenewDelegationTokenRequest, *kmsg.ExpireDelegationTokenRequest:
		return top(text)
	case *kmsg.CreateDelegationTokenRequest:
		return CreateTokenError(req, code)
	case *kmsg.CreateACLsRequest:
		return each("Creations", text)
	case *kmsg.DeleteACLsRequest:
		return each("Filters", text)
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		aboutUser := code == wire.ResourceNotFound || code == wire.DuplicateResource
		if !aboutUser || len(req.Users) == 0 {
			return topAndEach("Users") // the results repeat the error, but have no user names
		}
		resp := each("Users", text).(*kmsg.DescribeUserSCRAMCredentialsResponse)
		for i, u := range req.Users {
			resp.Results[i].User = u.Name
		}
		return resp
	case *kmsg.AlterUserSCRAMCredentialsRequest:
		resp := req.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
		for _, user := range AlteredUsers(req) {
			resp.Results = append(resp.Results, ScramResult(user, &APIError{code, text}))
		}
		return resp

	// Transactions
	case *kmsg.InitProducerIDRequest, *kmsg.AddOffsetsToTxnRequest, *kmsg.EndTxnRequest, *kmsg.ListTransactionsRequest:
		return top("")
	case *kmsg.DescribeTransactionsRequest:
		return each("TransactionalIDs", "")
	case *kmsg.AddPartitionsToTxnRequest:
		switch {
		case req.Version < 4:
			return each("Topics", "")
		case FailsRequest(req, code):
			return top("")
		}
		return addPartitionsErrors(req, code)
	case *kmsg.WriteTxnMarkersRequest:
		return markerErrors(req, code)

	// Share and streams groups
	case *kmsg.ShareGroupHeartbeatRequest, *kmsg.StreamsGroupHeartbeatRequest:
		return top(text)
	case *kmsg.ShareFetchRequest:
		if aboutSharePartition(code) {
			return shareFetchErrors(req, code)
		}
		return top(text)
	case *kmsg.ShareAcknowledgeRequest:
		if aboutSharePartition(code) {
			return each("Topics", "")
		}
		return top(text)
	case *kmsg.AlterShareGroupOffsetsRequest, *kmsg.DeleteShareGroupOffsetsRequest:
		if aboutSharePartition(code) {
			return each("Topics", text)
		}
		return top(text)
	case *kmsg.DescribeShareGroupOffsetsRequest:
		return describeShareOffsetsErrors(req, code, text)

	// The APIs that are listed but always rejected
	case *kmsg.InitializeShareGroupStateRequest, *kmsg.ReadShareGroupStateRequest, *kmsg.WriteShareGroupStateRequest,
		*kmsg.DeleteShareGroupStateRequest, *kmsg.ReadShareGroupStateSummaryRequest:
		return each("Topics", text)
	case *kmsg.StreamsGroupTopologyDescriptionUpdateRequest, *kmsg.UnregisterControllerRequest:
		return top(text)

	// Other group APIs, where they differ from a coordinator's rejection
	case *kmsg.HeartbeatRequest: // response.Reject would not pass COORDINATOR_LOAD_IN_PROGRESS on
		return top("")
	case *kmsg.LeaveGroupRequest:
		aboutMember := code == wire.UnknownMemberID || code == wire.FencedInstanceID
		if aboutMember && req.Version >= 3 {
			return each("Members", "")
		}
	case *kmsg.OffsetDeleteRequest:
		if AboutOffset(code) {
			return each("Topics", "")
		}
	case *kmsg.OffsetFetchRequest:
		if AboutOffset(code) {
			return offsetFetchErrors(req, code)
		}
	}
	return response.Reject(body, int16(code))
}

// fetchError has the code at the top level, with the session ID. It lists partitions only below v13.
// An error of the session has neither the ID nor partitions.
func fetchError(req *kmsg.FetchRequest, code wire.Code) Response {
	if aboutFetchSession(code) && req.GetVersion() >= 7 {
		return &wire.FetchResponse{ErrorCode: code}
	}
	resp := &wire.FetchResponse{ErrorCode: code, SessionID: req.SessionID}
	if req.GetVersion() >= 13 {
		return resp
	}
	for i := range req.Topics {
		t := wire.FetchTopic{Topic: req.Topics[i].Topic}
		for j := range req.Topics[i].Partitions {
			p := wire.NewFetchPartition(req.Topics[i].Partitions[j].Partition, code)
			p.AbortedTransactions = NoneAborted
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return resp
}

// NoneAborted is an empty list of aborted transactions, which differs from null on the wire.
var NoneAborted = []wire.AbortedTransaction{}

// addPartitionsErrors sets the error on each partition of each transaction of a batch.
func addPartitionsErrors(req *kmsg.AddPartitionsToTxnRequest, code wire.Code) Response {
	resp := req.ResponseKind().(*kmsg.AddPartitionsToTxnResponse)
	for _, txn := range req.Transactions {
		resp.Transactions = append(resp.Transactions, AddedToTransaction(txn, false, func(string, int32) wire.Code { return code }))
	}
	return resp
}

// markerErrors sets the error on each partition of the last marker of each producer ID.
func markerErrors(req *kmsg.WriteTxnMarkersRequest, code wire.Code) Response {
	last := map[int64]int{}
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
}

// shareFetchErrors sets the error on each partition, and on its acknowledgements if it has any.
func shareFetchErrors(req *kmsg.ShareFetchRequest, code wire.Code) Response {
	resp := response.Each(req, "Topics", int16(code), "").(*kmsg.ShareFetchResponse)
	for i, t := range req.Topics {
		for j, p := range t.Partitions {
			if len(p.AcknowledgementBatches) > 0 {
				resp.Topics[i].Partitions[j].AcknowledgeErrorCode = int16(code)
			}
		}
	}
	return resp
}

// describeShareOffsetsErrors sets the error on each group, or on its partitions if the error is
// about a partition and the group lists topics.
func describeShareOffsetsErrors(req *kmsg.DescribeShareGroupOffsetsRequest, code wire.Code, text string) Response {
	resp := response.Each(req, "Groups", int16(code), text).(*kmsg.DescribeShareGroupOffsetsResponse)
	for i, g := range req.Groups {
		if out := &resp.Groups[i]; aboutSharePartition(code) && len(g.Topics) > 0 {
			out.ErrorCode, out.ErrorMessage = int16(wire.None), nil
			response.Repeat(out, &g, "Topics", int16(code), text)
		}
	}
	return resp
}

// offsetFetchErrors sets the error on each partition, or on the group if it lists no partitions.
func offsetFetchErrors(req *kmsg.OffsetFetchRequest, code wire.Code) Response {
	resp := response.Reject(req, int16(code)).(*kmsg.OffsetFetchResponse)
	if req.Version < 8 {
		response.Repeat(resp, req, "Topics", int16(code), "")
		for _, t := range req.Topics {
			if len(t.Partitions) > 0 {
				resp.ErrorCode = int16(wire.None)
			}
		}
		return resp
	}
	for i, g := range req.Groups {
		response.Repeat(&resp.Groups[i], &g, "Topics", int16(code), "")
		for _, t := range g.Topics {
			if len(t.Partitions) > 0 {
				resp.Groups[i].ErrorCode = int16(wire.None)
			}
		}
	}
	return resp
}
