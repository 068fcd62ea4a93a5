package broker_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// scopeRow lists errors of one API by how much fails with the entry that a rule selects. The scopes
// are those of Apache Kafka 4.3.1.
type scopeRow struct {
	key                   wire.Key
	entry, topic, request []wire.Code
}

func scopeRows() []scopeRow {
	type codes = []wire.Code
	denied := codes{wire.TopicAuthorizationFailed}
	deniedOrInvalid := codes{wire.TopicAuthorizationFailed, wire.InvalidTopicException}
	deniedOrUnknown := codes{wire.TopicAuthorizationFailed, wire.UnknownTopicID}
	forwarding := codes{wire.NotController, wire.ClusterAuthorizationFailed, wire.UnsupportedVersion}
	ofOffset := codes{wire.OffsetMetadataTooLarge, wire.UnknownTopicOrPartition}
	ofGroup := codes{wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.GroupAuthorizationFailed, wire.InvalidGroupID, wire.RebalanceInProgress,
		wire.IllegalGeneration, wire.UnknownMemberID, wire.FencedInstanceID, wire.CoordinatorLoadInProgress, wire.UnknownServerError}
	ofConfig := codes{wire.InvalidConfig, wire.ClusterAuthorizationFailed, wire.UnsupportedVersion}
	return []scopeRow{
		// KafkaApis.handleProduceRequest, and handleProduceAppend and appendRecords of ReplicaManager.
		{key: wire.Produce, topic: deniedOrInvalid, request: codes{wire.TransactionalIDAuthorizationFailed, wire.InvalidRequiredAcks},
			entry: codes{wire.InvalidRecord, wire.RequestTimedOut, wire.UnknownTopicID, wire.InvalidTxnState, wire.InvalidProducerIDMapping, wire.UnknownServerError}},

		// The handlers in KafkaApis, and the methods of ReplicaManager that they call.
		{key: wire.ListOffsets, entry: codes{wire.InvalidRequest, wire.UnsupportedVersion}, topic: denied},
		{key: wire.OffsetForLeaderEpoch, entry: codes{wire.FencedLeaderEpoch}, topic: denied},
		{key: wire.DeleteRecords, entry: codes{wire.OffsetOutOfRange, wire.RequestTimedOut}, topic: deniedOrInvalid},
		{key: wire.DescribeProducers, entry: codes{wire.NotLeaderOrFollower}, topic: deniedOrInvalid},
		{key: wire.AlterReplicaLogDirs, entry: codes{wire.InvalidTopicException}, request: codes{wire.ClusterAuthorizationFailed}},
		{key: wire.WriteTxnMarkers, entry: codes{wire.TransactionCoordinatorFenced}, request: codes{wire.ClusterAuthorizationFailed}},
		{key: wire.Metadata, entry: denied}, // TestFailRejectsWholeRequest has INVALID_REQUEST
		{key: wire.DescribeTopicPartitions, entry: denied, request: codes{wire.InvalidRequest}},
		{key: wire.FindCoordinator, entry: codes{wire.GroupAuthorizationFailed, wire.InvalidRequest}, request: codes{wire.ClusterAuthorizationFailed}},
		{key: wire.ConsumerGroupDescribe, entry: codes{wire.NotCoordinator, wire.TopicAuthorizationFailed}, request: codes{wire.UnsupportedVersion}},

		// The handlers in KafkaApis, and OffsetMetadataManager, whose exceptions discard all records.
		{key: wire.OffsetCommit, entry: ofOffset, topic: deniedOrUnknown,
			request: slices.Concat(ofGroup, codes{wire.StaleMemberEpoch, wire.GroupIDNotFound, wire.UnsupportedVersion})},
		{key: wire.TxnOffsetCommit, entry: ofOffset, topic: denied,
			request: slices.Concat(ofGroup, codes{wire.InvalidProducerEpoch, wire.InvalidTxnState, wire.TransactionalIDAuthorizationFailed})},
		{key: wire.OffsetDelete, entry: codes{wire.UnknownTopicOrPartition}, topic: codes{wire.TopicAuthorizationFailed, wire.GroupSubscribedToTopic}},

		// ControllerApis, ForwardingManager and ReplicationControlManager.
		{key: wire.CreateTopics, entry: codes{wire.InvalidRequest, wire.ThrottlingQuotaExceeded}, request: forwarding},
		{key: wire.CreatePartitions, entry: codes{wire.InvalidRequest, wire.ThrottlingQuotaExceeded}, request: forwarding},
		{key: wire.DeleteTopics, entry: codes{wire.InvalidRequest, wire.UnknownTopicID}, request: slices.Concat(forwarding, codes{wire.TopicDeletionDisabled})},
		{key: wire.AlterConfigs, entry: ofConfig, request: codes{wire.NotController, wire.RequestTimedOut}},
		{key: wire.IncrementalAlterConfigs, entry: ofConfig, request: codes{wire.NotController, wire.RequestTimedOut}},
	}
}

// Each case checks the response and what the broker stores, in the newest version of the API.
func TestErrorsHaveKafkasScope(t *testing.T) {
	t.Parallel()
	for _, row := range scopeRows() {
		cases := partialCases()
		base := cases[slices.IndexFunc(cases, func(p *partialCase) bool { return p.key == row.key })]
		all, selected := entriesOf(base)
		t.Run(row.key.String(), func(t *testing.T) {
			t.Parallel()
			check := func(codes []wire.Code, paths ...string) {
				for _, code := range codes {
					t.Run(code.String(), func(t *testing.T) {
						p := *base
						p.code, p.fails = code, failing(code, paths...)
						p.run(t, newestVersion(p.key))
					})
				}
			}
			check(row.entry, selected)
			check(row.topic, "orders/0", "orders/1")
			check(row.request, all...)
		})
	}
}

// entriesOf returns the paths of all entries of a case's request, and of the one that its rule selects.
func entriesOf(p *partialCase) (all []string, selected string) {
	switch {
	case p.key == wire.CreateTopics:
		return []string{"new", "newer"}, "new"
	case p.key == wire.WriteTxnMarkers:
		return []string{"70/orders/0", "70/orders/1", "70/refunds/0", "70/refunds/1"}, "70/orders/1"
	case p.rule == oneGroup:
		return groupNames, "billing"
	case p.rule == oneTopic:
		return topicNames, "orders"
	}
	return []string{"orders/0", "orders/1", "refunds/0", "refunds/1"}, "orders/1"
}

func failing(code wire.Code, paths ...string) map[string]wire.Code {
	fails := map[string]wire.Code{}
	for _, path := range paths {
		fails[path] = code
	}
	return fails
}

func newestVersion(key wire.Key) int16 {
	_, version, _ := wire.Advertised(key)
	return version
}

// KafkaApis.fetchOffsetsForGroup checks each topic of a group once.
func TestTopicErrorOfOffsetFetch(t *testing.T) {
	t.Parallel()
	for _, code := range []wire.Code{wire.TopicAuthorizationFailed, wire.UnknownTopicID} {
		p := partialCase{key: wire.OffsetFetch, rule: faultTarget{Topic: "orders", Partition: 1, Group: "billing"}, code: code, prepare: commitAll,
			fails: failing(code, "billing/orders/0", "billing/orders/1")}
		p.run(t, newestVersion(p.key))
	}
}

// A rule without a topic fails only the topics whose selected partition is in the request.
func TestTopicErrorNeedsTheSelectedPartition(t *testing.T) {
	t.Parallel()
	const code = wire.TopicAuthorizationFailed
	p := partialCase{key: wire.OffsetCommit, rule: faultTarget{Partition: 1}, code: code, prepare: createCoordinators, effect: committed,
		fails: failing(code, "orders/0", "orders/1"), fill: func(fx *faultFixture, req kmsg.Request) {
			commitOffsets(fx, req)
			refunds := &req.(*kmsg.OffsetCommitRequest).Topics[1]
			refunds.Partitions = refunds.Partitions[:1]
		}}
	p.run(t, 9)
	p.run(t, 10) // with topic IDs
}

// Unlike on Kafka, an error of a topic stays in the selected partition of a fetch.
func TestTopicErrorOfFetchFailsOnePartition(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	fx.fail(wire.Fetch, onePartition, wire.TopicAuthorizationFailed)
	resp := fx.raw.Do(brokertest.FetchRequest("orders", 0, 0, 1))
	require.Equal(t, []wire.Code{wire.TopicAuthorizationFailed}, brokertest.ErrorCodes(resp))
}

// KafkaApis.handleAcknowledgements authorizes topics, and not partitions.
func TestTopicErrorOfShareAcknowledge(t *testing.T) {
	t.Parallel()
	const denied = fakekafka.TopicAuthorizationFailed
	fx := startShare(t)
	a := fx.member("a", 1)
	a.fetch(0, 1)
	fx.produce(0, 1)
	fx.produce(1, 1)
	a.fetch()
	fx.k.On(fakekafka.ShareAcknowledge).Partition(1).Fail(denied)
	require.Equal(t, []fakekafka.ErrorCode{denied, denied}, a.ackEach([]int32{0, 1}, 3, ackAccept))
	fx.g.AwaitAcquired(t, "in", 0, 3)
}

// KafkaApis checks whether a group protocol is enabled before it looks at a group.
func TestDisabledProtocolFailsEveryGroup(t *testing.T) {
	t.Parallel()
	fx := newFaultFixture(t, &partialCase{})
	for _, req := range []kmsg.Request{
		&kmsg.ShareGroupDescribeRequest{Version: 1, GroupIDs: groupNames},
		&kmsg.StreamsGroupDescribeRequest{Groups: groupNames},
		&kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: "billing"}, {GroupID: "shipping"}}},
	} {
		for code, groups := range map[wire.Code]int{wire.UnsupportedVersion: 2, wire.GroupAuthorizationFailed: 1} {
			rule := fx.fail(wire.Key(req.Key()), oneGroup, code)
			got := slices.DeleteFunc(brokertest.ErrorCodes(fx.raw.Do(req)), func(c wire.Code) bool { return c != code })
			require.Len(t, got, groups, "%T %s", req, code)
			fx.c.Faults.RemoveRule(rule)
		}
	}
}

// FailReply has the same scope as Fail, and a forced rule fails only what it selects.
func TestScopeOfFailReplyAndForcedRules(t *testing.T) {
	t.Parallel()
	const all = "orders/0 orders/1 refunds/0 refunds/1"
	const others = "orders/0 refunds/0 refunds/1"
	for _, c := range []struct {
		code            wire.Code
		applied, forced bool
		failed, stored  string
	}{
		{code: wire.NotCoordinator, applied: true, failed: all, stored: all},
		{code: wire.TopicAuthorizationFailed, applied: true, failed: "orders/0 orders/1", stored: all},
		{code: wire.OffsetMetadataTooLarge, applied: true, failed: "orders/1", stored: all},
		{code: wire.NotCoordinator, applied: true, forced: true, failed: "orders/1", stored: all},
		{code: wire.NotCoordinator, forced: true, failed: "orders/1", stored: others},
		{code: wire.TopicAuthorizationFailed, forced: true, failed: "orders/1", stored: others},
		{code: wire.NotLeaderOrFollower, forced: true, failed: "orders/1", stored: others},
	} {
		p := &partialCase{key: wire.OffsetCommit, prepare: createCoordinators, fill: commitOffsets}
		fx := newFaultFixture(t, p)
		fx.c.Faults.AddRule(&fault.Rule{Key: p.key, Topic: "orders", Partition: 1, Forced: c.forced, Name: "the rule",
			Action: fault.Action{Fail: &c.code, Applied: c.applied}})
		var failed, stored []string
		for _, topic := range fx.raw.Do(fx.request(p, 9)).(*kmsg.OffsetCommitResponse).Topics {
			for _, partition := range topic.Partitions {
				path := fmt.Sprintf("%s/%d", topic.Topic, partition.Partition)
				if partition.ErrorCode != 0 {
					require.Equal(t, c.code, wire.Code(partition.ErrorCode), "%+v: %s", c, path)
					failed = append(failed, path)
				}
				if committed(fx)[path] != nil {
					stored = append(stored, path)
				}
			}
		}
		require.ElementsMatch(t, strings.Fields(c.failed), failed, "%+v", c)
		require.ElementsMatch(t, strings.Fields(c.stored), stored, "%+v", c)
	}
}
