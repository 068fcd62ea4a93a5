package broker_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestDifferenceDuplicateEntriesGetResponse(t *testing.T) {
	t.Parallel()
	cl := brokertest.Dial(t, brokertest.Start(t, broker.Options{Topics: []metadata.TopicSpec{{Name: "t", Partitions: 1}}}))

	alter := kmsg.NewPtrAlterConfigsRequest()
	for range 2 {
		res := kmsg.NewAlterConfigsRequestResource()
		res.ResourceType, res.ResourceName = kmsg.ConfigResourceTypeTopic, "t"
		alter.Resources = append(alter.Resources, res)
	}
	for _, res := range cl.Do(alter).(*kmsg.AlterConfigsResponse).Resources {
		require.Equal(t, int16(wire.InvalidRequest), res.ErrorCode)
	}

	markers := kmsg.NewPtrWriteTxnMarkersRequest()
	markers.Version, markers.Markers = 1, append(markers.Markers, brokertest.Marker(7, 0, 0, 0))
	parts := cl.Do(markers).(*kmsg.WriteTxnMarkersResponse).Markers[0].Topics[0].Partitions
	require.Len(t, parts, 1)
	require.Zero(t, parts[0].ErrorCode)

	// The last marker has no partition to write to, so Kafka would never respond.
	markers.Markers = []kmsg.WriteTxnMarkersRequestMarker{brokertest.Marker(7, 0, 0), brokertest.Marker(8, 0, 5), brokertest.Marker(9, 0)}
	results := cl.Do(markers).(*kmsg.WriteTxnMarkersResponse).Markers
	require.Len(t, results, 2)
	require.Zero(t, results[0].Topics[0].Partitions[0].ErrorCode)
	require.Equal(t, int16(wire.UnknownTopicOrPartition), results[1].Topics[0].Partitions[0].ErrorCode)

	add := kmsg.NewPtrAddPartitionsToTxnRequest()
	add.Version = 4
	require.Empty(t, cl.Do(add).(*kmsg.AddPartitionsToTxnResponse).Transactions)

	join := kmsg.NewPtrJoinGroupRequest()
	join.Version, join.Group, join.ProtocolType, join.SessionTimeoutMillis = 3, "g", "consumer", 10000
	join.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "b"}, {Name: "b"}, {Name: "a"}, {Name: "a"}}
	cl.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
	require.Equal(t, "b", *cl.Do(join).(*kmsg.JoinGroupResponse).Protocol)
}

// The expected responses were observed on Apache Kafka.
func TestAdminRequestsWithEmptyOrUnknownEntries(t *testing.T) {
	t.Parallel()
	cl := brokertest.Dial(t, brokertest.Start(t, broker.Options{Topics: []metadata.TopicSpec{{Name: "a", Partitions: 1}}}))

	elect := kmsg.NewPtrElectLeadersRequest()
	elect.Version, elect.ElectionType, elect.Topics = 2, 7, []kmsg.ElectLeadersRequestTopic{}
	require.Zero(t, cl.Do(elect).(*kmsg.ElectLeadersResponse).ErrorCode, "without partitions, the election type is not validated")

	describe := kmsg.NewPtrDescribeTopicPartitionsRequest()
	describe.ResponsePartitionLimit = 10
	describe.Topics = []kmsg.DescribeTopicPartitionsRequestTopic{{Topic: "a"}, {Topic: ""}}
	for _, rt := range cl.Do(describe).(*kmsg.DescribeTopicPartitionsResponse).Topics {
		require.Equal(t, wire.UnknownServerError, wire.Code(rt.ErrorCode), "an empty name without a cursor fails every topic")
	}

	list := kmsg.NewPtrListTransactionsRequest()
	list.StateFilters = []string{"nope", "Ongoing", "nope"}
	require.Equal(t, []string{"nope"}, cl.Do(list).(*kmsg.ListTransactionsResponse).UnknownStateFilters)
}

// The expected responses were observed on Apache Kafka.
func TestRequestsWithDuplicatePartitions(t *testing.T) {
	t.Parallel()
	cl := brokertest.Dial(t, brokertest.Start(t, broker.Options{Topics: []metadata.TopicSpec{{Name: "t", Partitions: 2}}}))
	move := kmsg.NewPtrAlterReplicaLogDirsRequest()
	move.Version = 2
	for _, partitions := range [][]int32{{0, 0}, {}, {1, 0}} {
		move.Dirs = append(move.Dirs, kmsg.AlterReplicaLogDirsRequestDir{Dir: "/none", Topics: []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: "t", Partitions: partitions}}})
	}
	moved := cl.Do(move).(*kmsg.AlterReplicaLogDirsResponse)
	require.Len(t, moved.Topics, 1)
	require.Len(t, moved.Topics[0].Partitions, 2)

	add := kmsg.NewPtrAddPartitionsToTxnRequest()
	add.Version, add.TransactionalID = 3, "x"
	add.Topics = []kmsg.AddPartitionsToTxnRequestTopic{{Topic: "t", Partitions: []int32{0, 0}}, {Topic: "t"}}
	added := cl.Do(add).(*kmsg.AddPartitionsToTxnResponse)
	require.Len(t, added.Topics, 2, "an error for the whole request keeps the request's layout")
	require.Len(t, added.Topics[0].Partitions, 2)
	add.Topics = append(add.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: "t", Partitions: []int32{9}})
	added = cl.Do(add).(*kmsg.AddPartitionsToTxnResponse)
	require.Len(t, added.Topics, 1, "with an unknown partition, each partition is listed once")
	require.Len(t, added.Topics[0].Partitions, 2)
}
