package broker_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// partialCase is a request for two topics with two partitions each, or for two groups, of which a
// rule fails one part. A path such as orders/1 identifies an entry of the response. Within a group,
// the path is billing/orders/1.
type partialCase struct {
	what     string // distinguishes cases of the same API
	key      wire.Key
	from, to int16 // the range of versions; to is 0 for no upper limit
	rule     faultTarget
	code     wire.Code
	fails    map[string]wire.Code // the errors that the rule causes, by path; nil means code at orders/1
	prepare  func(*faultFixture)
	fill     func(*faultFixture, kmsg.Request)
	effect   func(*faultFixture) map[string]any // returns the state that the request changes, by path
}

var (
	topicNames   = []string{"orders", "refunds"}
	groupNames   = []string{"billing", "shipping"}
	onePartition = faultTarget{Topic: "orders", Partition: 1}
	oneTopic     = faultTarget{Topic: "orders", Partition: -1}
	oneGroup     = faultTarget{Group: "billing", Partition: -1}
)

// faultTarget is the topic, partition and group that a rule names.
type faultTarget struct {
	Topic     string
	Partition int32
	Group     string
}

func TestFailAffectsOnlyNamedResources(t *testing.T) {
	t.Parallel()
	covered := map[wire.Key]bool{wire.ListPartitionReassignments: true, wire.DescribeLogDirs: true, wire.DescribeQuorum: true} // by TestFailRejectsWholeRequest
	for _, key := range []wire.Key{wire.ShareFetch, wire.ShareAcknowledge, wire.DescribeShareGroupOffsets, wire.AlterShareGroupOffsets, wire.DeleteShareGroupOffsets} {
		covered[key] = true // by TestFaultsOnOnePartition and TestFaultsOnOneTopic in package share
	}
	for _, p := range partialCases() {
		covered[p.key] = true
		t.Run(strings.ReplaceAll(strings.TrimSpace(p.key.String()+" "+p.what), " ", "_"), func(t *testing.T) {
			t.Parallel()
			if p.fails == nil {
				p.fails = map[string]wire.Code{"orders/1": p.code}
			}
			versions := 0
			for version := p.from; version <= 20 && (p.to == 0 || version <= p.to); version++ {
				// Version 0 of these two keeps offsets in ZooKeeper, so it fails without a rule too.
				zooKeeper := version == 0 && (p.key == wire.OffsetCommit || p.key == wire.OffsetFetch)
				if wire.Decodable(p.key, version) && !zooKeeper {
					versions++
					p.run(t, version)
				}
			}
			require.Positive(t, versions)
		})
	}
	for _, key := range wire.Keys() {
		if protocol.NamesTopics(key) || key == wire.DescribeGroups || key == wire.DeleteGroups || key == wire.ConsumerGroupDescribe || key == wire.FindCoordinator {
			require.True(t, covered[key], "%s names topics or groups, but has no case", key)
		}
	}
}

// run sends the same request to a cluster with the rule and to one without, and compares the
// results.
func (p *partialCase) run(t *testing.T, version int16) {
	r := releaseFor(t, p.key, version)
	without, with := newFaultFixtureOf(t, p, r), newFaultFixtureOf(t, p, r)
	effect := func(fx *faultFixture) map[string]any {
		if p.effect == nil {
			return nil
		}
		return p.effect(fx)
	}
	rule := &fault.Rule{Key: p.key, Topic: p.rule.Topic, Partition: p.rule.Partition, Group: p.rule.Group, Times: 1, Name: "the rule", Action: fault.Action{Fail: &p.code}}
	with.c.Faults.AddRule(rule)
	before := effect(with)
	want := without.split(without.raw.Do(without.request(p, version)), p.fails)
	got := with.split(with.raw.Do(with.request(p, version)), p.fails)
	require.Equal(t, 1, rule.Acted(), "v%d", version)
	require.Equal(t, p.fails, got.failed, "v%d", version)
	require.Equal(t, want.order, got.order, "v%d", version)
	require.Equal(t, want.rest, got.rest, "v%d", version)
	for path, code := range want.failed {
		require.NotEqual(t, p.fails[path], code, "v%d: %s fails without the rule", version, path)
	}

	served, failed := effect(without), effect(with)
	require.Equal(t, sorted.Keys(served), sorted.Keys(failed), "v%d", version)
	for path, value := range failed {
		if _, fails := p.fails[path]; fails {
			require.Equal(t, before[path], value, "v%d: %s took effect", version, path)
			require.NotEqual(t, served[path], value, "v%d: %s has no effect without the rule", version, path)
		} else {
			require.Equal(t, served[path], value, "v%d: %s", version, path)
		}
	}
}

func partialCases() []*partialCase {
	records := func(fx *faultFixture, req kmsg.Request) {
		r := req.(*kmsg.ProduceRequest)
		r.Acks, r.TransactionID = -1, nil
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				r.Topics[i].Partitions[j].Records = brokertest.Batch(fx.t, 1, 10)
			}
		}
	}
	produceAll := func(fx *faultFixture) {
		require.Empty(fx.t, brokertest.ErrorCodes(fx.raw.Do(fx.request(&partialCase{key: wire.Produce, fill: records}, 9))))
	}
	byID := func(fx *faultFixture, req kmsg.Request) {
		switch r := req.(type) {
		case *kmsg.MetadataRequest:
			for i := range r.Topics {
				r.Topics[i].Topic, r.Topics[i].TopicID = nil, fx.id(topicNames[i])
			}
		case *kmsg.DeleteTopicsRequest:
			for i := range r.Topics {
				r.Topics[i].Topic, r.Topics[i].TopicID = nil, fx.id(topicNames[i])
			}
		}
	}
	topicFails := func(code wire.Code) map[string]wire.Code { return map[string]wire.Code{"orders": code} }
	return []*partialCase{
		{key: wire.Produce, rule: onePartition, code: wire.NotLeaderOrFollower, fill: records, effect: ends},
		{key: wire.Fetch, rule: onePartition, code: wire.NotLeaderOrFollower, fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.FetchRequest)
			r.ReplicaID, r.SessionEpoch, r.MaxBytes, r.ForgottenTopics = -1, -1, 1<<20, nil
		}},
		{key: wire.ListOffsets, rule: onePartition, code: wire.LeaderNotAvailable, fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.ListOffsetsRequest)
			r.ReplicaID = -1
			for i := range r.Topics {
				for j := range r.Topics[i].Partitions {
					r.Topics[i].Partitions[j].Timestamp, r.Topics[i].Partitions[j].CurrentLeaderEpoch = -1, -1
				}
			}
		}},
		{key: wire.Metadata, rule: oneTopic, code: wire.LeaderNotAvailable, fails: topicFails(wire.LeaderNotAvailable)},
		{what: "by id", key: wire.Metadata, from: 12, rule: oneTopic, code: wire.UnknownTopicID, fails: topicFails(wire.UnknownTopicID), fill: byID},
		{key: wire.OffsetForLeaderEpoch, rule: onePartition, code: wire.FencedLeaderEpoch, fill: func(_ *faultFixture, req kmsg.Request) {
			req.(*kmsg.OffsetForLeaderEpochRequest).ReplicaID = -1
		}},
		{key: wire.DeleteRecords, rule: onePartition, code: wire.PolicyViolation, prepare: produceAll, effect: starts, fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.DeleteRecordsRequest)
			for i := range r.Topics {
				for j := range r.Topics[i].Partitions {
					r.Topics[i].Partitions[j].Offset = 1
				}
			}
		}},
		{key: wire.DescribeProducers, rule: onePartition, code: wire.NotLeaderOrFollower},
		{key: wire.DescribeTopicPartitions, rule: oneTopic, code: wire.TopicAuthorizationFailed, fails: topicFails(wire.TopicAuthorizationFailed), fill: func(_ *faultFixture, req kmsg.Request) {
			req.(*kmsg.DescribeTopicPartitionsRequest).ResponsePartitionLimit = 100
		}},

		// Groups.
		{key: wire.OffsetCommit, rule: onePartition, code: wire.OffsetMetadataTooLarge, prepare: createCoordinators, fill: commitOffsets, effect: committed},
		{what: "with a group", key: wire.OffsetCommit, rule: faultTarget{Topic: "orders", Partition: 1, Group: "billing"}, code: wire.IllegalGeneration, prepare: createCoordinators, fill: commitOffsets, effect: committed,
			fails: failing(wire.IllegalGeneration, "orders/0", "orders/1", "refunds/0", "refunds/1")},
		{what: "one partition of a group", key: wire.OffsetCommit, rule: faultTarget{Topic: "orders", Partition: 1, Group: "billing"}, code: wire.OffsetMetadataTooLarge,
			prepare: createCoordinators, fill: commitOffsets, effect: committed},
		{key: wire.OffsetFetch, to: 7, rule: onePartition, code: wire.UnstableOffsetCommit, prepare: commitAll},
		{what: "in all groups", key: wire.OffsetFetch, from: 8, rule: onePartition, code: wire.UnstableOffsetCommit, prepare: commitAll,
			fails: map[string]wire.Code{"billing/orders/1": wire.UnstableOffsetCommit, "shipping/orders/1": wire.UnstableOffsetCommit}},
		{what: "in one group", key: wire.OffsetFetch, from: 8, rule: faultTarget{Topic: "orders", Partition: 1, Group: "shipping"}, code: wire.UnstableOffsetCommit, prepare: commitAll,
			fails: map[string]wire.Code{"shipping/orders/1": wire.UnstableOffsetCommit}},
		{what: "one group", key: wire.OffsetFetch, from: 8, rule: oneGroup, code: wire.NotCoordinator, prepare: commitAll, fails: map[string]wire.Code{"billing": wire.NotCoordinator}},
		{what: "the group that names a partition", key: wire.OffsetFetch, from: 8, rule: onePartition, code: wire.NotCoordinator, prepare: commitAll,
			fails: map[string]wire.Code{"shipping": wire.NotCoordinator}, fill: func(_ *faultFixture, req kmsg.Request) {
				r := req.(*kmsg.OffsetFetchRequest)
				r.Groups[0].Topics = r.Groups[0].Topics[1:]
			}},
		{key: wire.OffsetDelete, rule: onePartition, code: wire.UnknownTopicOrPartition, prepare: commitAll, effect: committed},
		{what: "the topic's error", key: wire.OffsetDelete, rule: onePartition, code: wire.GroupSubscribedToTopic, prepare: commitAll, effect: committed,
			fails: failing(wire.GroupSubscribedToTopic, "orders/0", "orders/1")},
		{key: wire.DescribeGroups, rule: oneGroup, code: wire.CoordinatorLoadInProgress, prepare: commitAll, fails: map[string]wire.Code{"billing": wire.CoordinatorLoadInProgress}},
		{key: wire.DeleteGroups, rule: oneGroup, code: wire.NonEmptyGroup, prepare: commitAll, fails: map[string]wire.Code{"billing": wire.NonEmptyGroup}, effect: groupsExist},
		{key: wire.ConsumerGroupDescribe, rule: oneGroup, code: wire.NotCoordinator, prepare: commitAll, fails: map[string]wire.Code{"billing": wire.NotCoordinator}},
		{key: wire.FindCoordinator, from: 4, rule: oneGroup, code: wire.CoordinatorNotAvailable, prepare: createCoordinators, fails: map[string]wire.Code{"billing": wire.CoordinatorNotAvailable}},

		// Topics.
		{key: wire.CreateTopics, rule: faultTarget{Topic: "new", Partition: -1}, code: wire.PolicyViolation, fails: map[string]wire.Code{"new": wire.PolicyViolation}, effect: topicsExist("new", "newer"),
			fill: func(_ *faultFixture, req kmsg.Request) {
				r := req.(*kmsg.CreateTopicsRequest)
				for i, name := range []string{"new", "newer"} {
					r.Topics[i].Topic, r.Topics[i].NumPartitions, r.Topics[i].ReplicationFactor = name, 1, 1
				}
			}},
		{key: wire.DeleteTopics, rule: oneTopic, code: wire.TopicAuthorizationFailed, fails: topicFails(wire.TopicAuthorizationFailed), effect: topicsExist(topicNames...)},
		{what: "by id", key: wire.DeleteTopics, from: 6, rule: oneTopic, code: wire.TopicAuthorizationFailed, fails: topicFails(wire.TopicAuthorizationFailed), fill: byID, effect: topicsExist(topicNames...)},
		{key: wire.CreatePartitions, rule: oneTopic, code: wire.InvalidPartitions, fails: topicFails(wire.InvalidPartitions), effect: partitionCounts, fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.CreatePartitionsRequest)
			for i := range r.Topics {
				r.Topics[i].Count = 3
			}
		}},
		{key: wire.ElectLeaders, rule: onePartition, code: wire.EligibleLeadersNotAvailable, effect: leaders, prepare: func(fx *faultFixture) {
			for _, name := range topicNames {
				for _, p := range fx.c.Meta.Load().Topic(name).Partitions {
					fx.setLeader(name, p.Index, p.State.Load().Replicas[1])
				}
			}
		}},
		{key: wire.AlterPartitionReassignments, rule: onePartition, code: wire.InvalidReplicaAssignment, effect: replicas, fill: func(fx *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.AlterPartitionAssignmentsRequest)
			for i := range r.Topics {
				for j := range r.Topics[i].Partitions {
					now := fx.c.Meta.Load().Partition(topicNames[i], int32(j)).State.Load().Replicas
					r.Topics[i].Partitions[j].Replicas = []int32{now[1], now[0]}
				}
			}
		}},
		{key: wire.AlterReplicaLogDirs, rule: onePartition, code: wire.KafkaStorageError, fill: func(fx *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.AlterReplicaLogDirsRequest)
			r.Dirs = r.Dirs[:1]
			r.Dirs[0].Dir = fx.c.Meta.LogDir(1)
		}},
		{key: wire.DescribeConfigs, rule: oneTopic, code: wire.TopicAuthorizationFailed, fails: topicFails(wire.TopicAuthorizationFailed), fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.DescribeConfigsRequest)
			r.Resources = append(r.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "1", ConfigNames: []string{"node.id", "num.partitions"}})
		}},
		{key: wire.AlterConfigs, rule: oneTopic, code: wire.PolicyViolation, fails: topicFails(wire.PolicyViolation), effect: retentions, fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.AlterConfigsRequest)
			for i := range r.Resources {
				r.Resources[i].Configs = []kmsg.AlterConfigsRequestResourceConfig{{Name: "retention.ms", Value: kmsg.StringPtr("1000")}}
			}
		}},
		{key: wire.IncrementalAlterConfigs, rule: oneTopic, code: wire.PolicyViolation, fails: topicFails(wire.PolicyViolation), effect: retentions, fill: func(_ *faultFixture, req kmsg.Request) {
			r := req.(*kmsg.IncrementalAlterConfigsRequest)
			for i := range r.Resources {
				r.Resources[i].Configs = []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "retention.ms", Value: kmsg.StringPtr("1000")}}
			}
		}},

		// Transactions. A request adds all of a transaction's partitions or none.
		{key: wire.AddPartitionsToTxn, to: 3, rule: onePartition, code: wire.TopicAuthorizationFailed, prepare: initProducer, fill: addToTransactions, effect: inTransaction,
			fails: map[string]wire.Code{"orders/0": wire.TopicAuthorizationFailed, "orders/1": wire.TopicAuthorizationFailed, "refunds/0": wire.OperationNotAttempted, "refunds/1": wire.OperationNotAttempted}},
		{what: "the partition's error", key: wire.AddPartitionsToTxn, to: 3, rule: onePartition, code: wire.UnknownTopicOrPartition, prepare: initProducer, fill: addToTransactions, effect: inTransaction,
			fails: map[string]wire.Code{"orders/0": wire.OperationNotAttempted, "orders/1": wire.UnknownTopicOrPartition, "refunds/0": wire.OperationNotAttempted, "refunds/1": wire.OperationNotAttempted}},
		{what: "the transaction's error", key: wire.AddPartitionsToTxn, to: 3, rule: onePartition, code: wire.ConcurrentTransactions, prepare: initProducer, fill: addToTransactions, effect: inTransaction,
			fails: map[string]wire.Code{"orders/0": wire.ConcurrentTransactions, "orders/1": wire.ConcurrentTransactions, "refunds/0": wire.ConcurrentTransactions, "refunds/1": wire.ConcurrentTransactions}},
		{what: "in one of two transactions", key: wire.AddPartitionsToTxn, from: 4, rule: faultTarget{Topic: "refunds", Partition: 1}, code: wire.UnknownTopicOrPartition, prepare: initProducer,
			effect: withPrefix("billing", inTransaction),
			fails:  map[string]wire.Code{"billing/orders/0": wire.OperationNotAttempted, "billing/orders/1": wire.OperationNotAttempted, "billing/refunds/0": wire.OperationNotAttempted, "billing/refunds/1": wire.UnknownTopicOrPartition},
			fill: func(fx *faultFixture, req kmsg.Request) {
				addToTransactions(fx, req)
				r := req.(*kmsg.AddPartitionsToTxnRequest)
				r.Transactions[1].Topics = r.Transactions[1].Topics[:1]
			}},
		{what: "the error of one of two transactions", key: wire.AddPartitionsToTxn, from: 4, rule: faultTarget{Topic: "refunds", Partition: 1}, code: wire.InvalidTxnState, prepare: initProducer,
			fails: map[string]wire.Code{"shipping/refunds/0": wire.InvalidTxnState, "shipping/refunds/1": wire.InvalidTxnState},
			fill: func(fx *faultFixture, req kmsg.Request) {
				addToTransactions(fx, req)
				r := req.(*kmsg.AddPartitionsToTxnRequest)
				r.Transactions[0].Topics = r.Transactions[0].Topics[:1]
				r.Transactions[1].Topics = r.Transactions[1].Topics[1:]
			}},
		{what: "verify only", key: wire.AddPartitionsToTxn, from: 4, rule: onePartition, code: wire.InvalidTxnState, prepare: initProducer,
			fails: map[string]wire.Code{"billing/orders/1": wire.InvalidTxnState, "shipping/orders/1": wire.InvalidTxnState},
			fill: func(fx *faultFixture, req kmsg.Request) {
				addToTransactions(fx, req)
				r := req.(*kmsg.AddPartitionsToTxnRequest)
				r.Transactions[0].VerifyOnly, r.Transactions[1].VerifyOnly = true, true
			}},
		{key: wire.TxnOffsetCommit, rule: onePartition, code: wire.OffsetMetadataTooLarge, prepare: beginOffsets,
			effect: func(fx *faultFixture) map[string]any {
				endTransaction(fx)
				now := committed(fx)
				beginOffsets(fx) // the producer epoch has changed
				return now
			},
			fill: func(fx *faultFixture, req kmsg.Request) {
				r := req.(*kmsg.TxnOffsetCommitRequest)
				r.ProducerID, r.ProducerEpoch = fx.producer.ProducerID, fx.producer.ProducerEpoch
				r.Generation = -1
				for i := range r.Topics {
					for j := range r.Topics[i].Partitions {
						r.Topics[i].Partitions[j].Offset = 7
					}
				}
			}},
		{key: wire.WriteTxnMarkers, rule: onePartition, code: wire.NotLeaderOrFollower, fails: map[string]wire.Code{"70/orders/1": wire.NotLeaderOrFollower}, effect: withPrefix("70", ends),
			fill: func(_ *faultFixture, req kmsg.Request) {
				r := req.(*kmsg.WriteTxnMarkersRequest)
				r.Markers = r.Markers[:1]
				r.Markers[0].ProducerID, r.Markers[0].ProducerEpoch, r.Markers[0].Committed = 70, 1, true
			}},
	}
}
