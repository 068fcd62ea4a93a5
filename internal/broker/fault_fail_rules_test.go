package broker_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// A rule fails the whole request if Kafka has its error only at the top level, or if it matches
// every entry.
func TestFailRejectsWholeRequest(t *testing.T) {
	t.Parallel()
	for _, e := range []struct {
		key      wire.Key
		from, to int16
		rule     faultTarget
		code     wire.Code
	}{
		{wire.ListPartitionReassignments, 0, 20, onePartition, wire.NotController},
		{wire.DescribeLogDirs, 3, 20, onePartition, wire.ClusterAuthorizationFailed},
		{wire.DescribeLogDirs, 0, 20, oneTopic, wire.KafkaStorageError},
		{wire.DescribeQuorum, 0, 20, onePartition, wire.NotLeaderOrFollower},
		{wire.ElectLeaders, 0, 20, onePartition, wire.NotController},
		{wire.AlterPartitionReassignments, 0, 20, onePartition, wire.ClusterAuthorizationFailed},
		{wire.OffsetDelete, 0, 20, onePartition, wire.NotCoordinator},
		{wire.OffsetFetch, 0, 7, onePartition, wire.NotCoordinator},
		{wire.AddPartitionsToTxn, 4, 20, onePartition, wire.ClusterAuthorizationFailed},
		{wire.FindCoordinator, 0, 3, oneGroup, wire.CoordinatorNotAvailable},
		{wire.Metadata, 0, 20, oneTopic, wire.InvalidRequest},
		// These rules match every entry.
		{wire.ListOffsets, 0, 20, faultTarget{Partition: -1}, wire.NotLeaderOrFollower},
		{wire.OffsetCommit, 0, 20, oneGroup, wire.NotCoordinator},
		{wire.TxnOffsetCommit, 0, 20, oneGroup, wire.IllegalGeneration},
	} {
		fx := newFaultFixture(t, &partialCase{})
		for version := e.from; version <= e.to; version++ {
			if !wire.Decodable(e.key, version) {
				continue
			}
			fx := fx
			if r := releaseFor(t, e.key, version); r != nil {
				fx = newFaultFixtureOf(t, &partialCase{}, r)
			}
			rule := fx.fail(e.key, e.rule, e.code)
			req := fx.request(&partialCase{key: e.key, fill: func(_ *faultFixture, req kmsg.Request) {
				if r, ok := req.(*kmsg.FindCoordinatorRequest); ok {
					r.CoordinatorKey = groupNames[0]
				}
			}}, version)
			r := &transport.Request{NodeID: 1, Key: e.key, Version: version, Body: req}
			require.Equal(t, onWire(t, req, fx.c.Faults.ErrorResponse(r, e.code)), fx.raw.Do(req), "%s v%d", e.key, version)
			require.Equal(t, 1, rule.Acted(), "%s v%d", e.key, version)
			fx.c.Faults.RemoveRule(rule)
		}
	}
}

// If several rules match an entry, the first one applies. Later rules fail the remaining entries.
func TestFirstMatchingRuleFailsAnEntry(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	first := fx.fail(wire.DeleteRecords, onePartition, wire.PolicyViolation)
	second := fx.fail(wire.DeleteRecords, oneTopic, wire.OffsetOutOfRange)
	third := fx.fail(wire.DeleteRecords, faultTarget{Partition: -1}, wire.RequestTimedOut)
	req := fx.request(&partialCase{key: wire.DeleteRecords}, 2)
	codes := func() []wire.Code { return brokertest.ErrorCodes(fx.raw.Do(req)) }
	require.Equal(t, []wire.Code{wire.OffsetOutOfRange, wire.PolicyViolation, wire.RequestTimedOut, wire.RequestTimedOut}, codes())
	fx.c.Faults.RemoveRule(third)
	require.Equal(t, []wire.Code{wire.OffsetOutOfRange, wire.PolicyViolation}, codes())
	fx.c.Faults.RemoveRule(first)
	require.Equal(t, []wire.Code{wire.OffsetOutOfRange, wire.OffsetOutOfRange}, codes())
	require.Equal(t, []int{2, 3, 1}, []int{first.Acted(), second.Acted(), third.Acted()})

	// The same holds for APIs whose handler sets the errors.
	fx.fail(wire.Metadata, oneTopic, wire.LeaderNotAvailable)
	fx.fail(wire.Metadata, faultTarget{Partition: -1}, wire.UnknownTopicOrPartition)
	require.Equal(t, []wire.Code{wire.LeaderNotAvailable, wire.UnknownTopicOrPartition}, brokertest.ErrorCodes(fx.raw.Do(fx.request(&partialCase{key: wire.Metadata}, 12))))
}

// Two rules fail every partition that an incremental Fetch lists. A third rule still fails the
// whole request, because the session may have partitions that the request does not list.
func TestSessionErrorFollowsPartitionFailures(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	open := brokertest.FetchRequest("orders", 0, 0, 1)
	open.SessionEpoch = 0
	id := fx.raw.Do(open).(*kmsg.FetchResponse).SessionID
	require.Positive(t, id)
	fx.fail(wire.Fetch, faultTarget{Topic: "orders", Partition: 0}, wire.NotLeaderOrFollower)
	fx.fail(wire.Fetch, faultTarget{Topic: "orders", Partition: 1}, wire.UnknownTopicOrPartition)
	fx.fail(wire.Fetch, faultTarget{Partition: -1}, wire.FetchSessionIDNotFound)
	next := brokertest.FetchRequest("orders", 0, 0, 1)
	next.SessionID, next.SessionEpoch = id, 1
	require.Equal(t, int16(wire.FetchSessionIDNotFound), fx.raw.Do(next).(*kmsg.FetchResponse).ErrorCode)
}

// A rule does not act if earlier rules have failed every entry that it matches. Rules with Times
// therefore form a sequence.
func TestFailuresInSequence(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	add := func(n faultTarget, a fault.Action) {
		fx.c.Faults.AddRule(&fault.Rule{Key: wire.ListOffsets, Topic: n.Topic, Partition: n.Partition, Times: 1, Name: "a rule", Action: a})
	}
	one, two := wire.LeaderNotAvailable, wire.NotLeaderOrFollower
	add(oneTopic, fault.Action{Fail: &one})
	add(oneTopic, fault.Action{Fail: &two})
	add(onePartition, fault.Action{Fail: &one})
	add(faultTarget{Topic: "refunds", Partition: -1}, fault.Action{Fail: &two})
	add(faultTarget{Partition: -1}, fault.Action{Drop: true})
	req := fx.request(&partialCase{key: wire.ListOffsets, fill: func(_ *faultFixture, req kmsg.Request) {
		r := req.(*kmsg.ListOffsetsRequest)
		r.ReplicaID, r.Topics[1].Partitions = -1, r.Topics[1].Partitions[:1]
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				r.Topics[i].Partitions[j].Timestamp, r.Topics[i].Partitions[j].CurrentLeaderEpoch = -1, -1
			}
		}
	}}, 7)
	require.Equal(t, []wire.Code{one, one, two}, brokertest.ErrorCodes(fx.raw.Do(req)), "every entry has failed, so the Drop rule does not act")
	all := *req.(*kmsg.ListOffsetsRequest)
	all.Topics = all.Topics[:1]
	require.Equal(t, []wire.Code{two, two}, brokertest.ErrorCodes(fx.raw.Do(&all)))
	all.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: "orders", Partitions: all.Topics[0].Partitions[1:]}}
	require.Equal(t, []wire.Code{one}, brokertest.ErrorCodes(fx.raw.Do(&all)))
	fx.raw.Send(&all)
	_, err := fx.raw.Read(make([]byte, 1))
	require.Error(t, err, "the last rule closes the connection")
}

// Observe and HoldReply treat a partly failed request like any other.
func TestOtherActionsApplyToPartlyFailedRequest(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	var seen *fault.Call
	fx.c.Faults.AddRule(&fault.Rule{Key: wire.DeleteRecords, Partition: -1, Name: "Observe", Action: fault.Action{Observe: func(c *fault.Call) { seen = c }}})
	gate := fx.c.Faults.NewGate("held")
	held := &fault.Rule{Key: wire.DeleteRecords, Topic: "refunds", Partition: -1, Name: "HoldReply", Action: fault.Action{HoldReply: gate}}
	fx.c.Faults.AddRule(held)
	code := wire.PolicyViolation
	rule := &fault.Rule{Key: wire.DeleteRecords, Topic: "orders", Partition: 1, After: 1, Times: 1, Name: "Fail", Action: fault.Action{Fail: &code}}
	fx.c.Faults.AddRule(rule)
	req := fx.request(&partialCase{key: wire.DeleteRecords}, 2)
	gate.Open()
	require.Empty(t, brokertest.ErrorCodes(fx.raw.Do(req)), "After skips the first request")
	require.Equal(t, []wire.Code{code}, brokertest.ErrorCodes(fx.raw.Do(req)))
	require.Equal(t, req, seen.Request)
	require.Equal(t, []wire.Code{code}, brokertest.ErrorCodes(seen.Response))
	require.Empty(t, brokertest.ErrorCodes(fx.raw.Do(req)), "Times limits the rule to one request")
	require.Equal(t, 3, gate.Total())
	require.Equal(t, 1, rule.Acted())
}

// The response still lists the brokers.
func TestFailedMetadataTopicIsNotCreated(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	fx.fail(wire.Metadata, faultTarget{Topic: "new", Partition: -1}, wire.LeaderNotAvailable)
	for version := int16(0); version <= 13; version++ {
		req := fx.request(&partialCase{key: wire.Metadata, fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.MetadataRequest)
			r.Topics = r.Topics[:1]
			r.Topics[0].Topic, r.AllowAutoTopicCreation = kmsg.StringPtr("new"), true
		}}, version)
		resp := fx.raw.Do(req).(*kmsg.MetadataResponse)
		require.Len(t, resp.Brokers, 2, "v%d", version)
		require.Len(t, resp.Topics, 1, "v%d", version)
		require.Equal(t, []wire.Code{wire.LeaderNotAvailable}, brokertest.ErrorCodes(resp), "v%d", version)
	}
	fx.c.Loop.Inspect(func() { require.False(t, fx.c.Meta.HasTopic("new")) })
}

// A failed topic appears on its usual page of DescribeTopicPartitions, and a cursor may point to
// it.
func TestFailedTopicKeepsItsPage(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	fx.fail(wire.DescribeTopicPartitions, faultTarget{Topic: "refunds", Partition: -1}, wire.TopicAuthorizationFailed)
	req := fx.request(&partialCase{key: wire.DescribeTopicPartitions}, 0).(*kmsg.DescribeTopicPartitionsRequest)
	req.ResponsePartitionLimit = 2
	page := fx.raw.Do(req).(*kmsg.DescribeTopicPartitionsResponse)
	require.Empty(t, brokertest.ErrorCodes(page))
	require.Equal(t, "refunds", page.NextCursor.Topic)
	req.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: page.NextCursor.Topic, Partition: page.NextCursor.Partition}
	page = fx.raw.Do(req).(*kmsg.DescribeTopicPartitionsResponse)
	require.Len(t, page.Topics, 1)
	require.Equal(t, []wire.Code{wire.TopicAuthorizationFailed}, brokertest.ErrorCodes(page))
	require.Nil(t, page.NextCursor)
}

// A duplicate entry fails twice. A topic without partitions does not match a rule.
func TestFailWithDuplicateAndEmptyEntries(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	rule := fx.fail(wire.OffsetForLeaderEpoch, oneTopic, wire.UnknownLeaderEpoch)
	req := fx.request(&partialCase{key: wire.OffsetForLeaderEpoch}, 4).(*kmsg.OffsetForLeaderEpochRequest)
	req.ReplicaID = -1
	twice := req.Topics[0]
	twice.Partitions = append(twice.Partitions[:1:1], twice.Partitions[0])
	none := req.Topics[1]
	none.Partitions = nil
	req.Topics = []kmsg.OffsetForLeaderEpochRequestTopic{none, req.Topics[1], twice}
	resp := fx.raw.Do(req).(*kmsg.OffsetForLeaderEpochResponse)
	require.Len(t, resp.Topics, 3)
	require.Empty(t, resp.Topics[0].Partitions)
	require.Equal(t, []wire.Code{wire.UnknownLeaderEpoch, wire.UnknownLeaderEpoch}, brokertest.ErrorCodes(resp))

	req.Topics = []kmsg.OffsetForLeaderEpochRequestTopic{{Topic: "orders"}}
	require.Empty(t, brokertest.ErrorCodes(fx.raw.Do(req)))
	require.Equal(t, 1, rule.Acted())
}

// Splitting a request must take linear time in the number of its entries, not quadratic time.
func TestFailSplitsLargeRequest(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	fx.fail(wire.OffsetForLeaderEpoch, faultTarget{Partition: 1}, wire.UnknownLeaderEpoch)
	req := fx.request(&partialCase{key: wire.OffsetForLeaderEpoch}, 4).(*kmsg.OffsetForLeaderEpochRequest)
	req.ReplicaID = -1
	topic := req.Topics[0]
	req.Topics = nil
	const n = 10_000
	for range n {
		req.Topics = append(req.Topics, topic)
	}
	require.Len(t, brokertest.ErrorCodes(fx.raw.Do(req)), n)
}
