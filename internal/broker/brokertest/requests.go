package brokertest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// JoinRequest returns a JoinGroup v7 with the range assignor and an empty subscription.
func JoinRequest(group, member string) *kmsg.JoinGroupRequest {
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.ProtocolType = 7, group, member, "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 10_000, 10_000
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name, p.Metadata = "range", []byte{0, 1, 0, 0, 0, 0, 0, 0, 0, 0}
	req.Protocols = append(req.Protocols, p)
	return req
}

// MetadataRequest returns a Metadata v12 for exactly the named topics.
func MetadataRequest(names ...string) *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	req.Topics = []kmsg.MetadataRequestTopic{}
	for _, n := range names {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = kmsg.StringPtr(n)
		req.Topics = append(req.Topics, t)
	}
	return req
}

// SetRequiredFields changes the fields whose default values would close the connection or get no
// response.
func SetRequiredFields(req kmsg.Request) {
	switch req := req.(type) {
	case *kmsg.ProduceRequest:
		req.Acks = 1
	case *kmsg.DescribeACLsRequest:
		req.ResourceType, req.ResourcePatternType, req.Operation, req.PermissionType = 1, 1, 1, 1
	case *kmsg.CreateACLsRequest:
		for i := range req.Creations {
			a := &req.Creations[i]
			a.ResourceType, a.ResourcePatternType, a.Operation, a.PermissionType = 2, 3, 3, 3
		}
	case *kmsg.DeleteACLsRequest:
		for i := range req.Filters {
			a := &req.Filters[i]
			a.ResourceType, a.ResourcePatternType, a.Operation, a.PermissionType = 1, 1, 1, 1
		}
	}
}

// Batch returns a record batch without a producer ID.
func Batch(tb testing.TB, records, valueSize int) []byte {
	tb.Helper()
	list := make([]partitionlog.Record, records)
	for i := range list {
		list[i] = partitionlog.Record{Timestamp: time.Now().UnixMilli(), Value: make([]byte, valueSize)}
	}
	batch, err := partitionlog.BuildBatch(list, partitionlog.BatchOptions{ProducerID: -1, ProducerEpoch: -1, BaseSequence: -1})
	require.NoError(tb, err)
	return batch
}

// ProduceRequest returns a Produce v12 with acks=all for one partition.
func ProduceRequest(topic string, partition int32, batch []byte) *kmsg.ProduceRequest {
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis = 12, -1, 5000
	t := kmsg.NewProduceRequestTopic()
	t.Topic = topic
	p := kmsg.NewProduceRequestTopicPartition()
	p.Partition, p.Records = partition, batch
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// FetchRequest returns a Fetch v12 without a session that reads the partitions from offset 0.
func FetchRequest(topic string, wait time.Duration, partitions ...int32) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxWaitMillis, req.MinBytes, req.MaxBytes, req.SessionEpoch = 12, int32(wait.Milliseconds()), 1, 50<<20, -1
	t := kmsg.NewFetchRequestTopic()
	t.Topic = topic
	for _, i := range partitions {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.PartitionMaxBytes, p.CurrentLeaderEpoch, p.LastFetchedEpoch = i, 1<<20, -1, -1
		t.Partitions = append(t.Partitions, p)
	}
	req.Topics = append(req.Topics, t)
	return req
}

// Marker returns a WriteTxnMarkers abort marker for partitions of topic "t".
func Marker(pid int64, epoch int16, partitions ...int32) kmsg.WriteTxnMarkersRequestMarker {
	m := kmsg.NewWriteTxnMarkersRequestMarker()
	m.ProducerID, m.ProducerEpoch, m.CoordinatorEpoch = pid, epoch, 3
	m.Topics = []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: "t", Partitions: partitions}}
	return m
}

// CreateTopicsRequest returns a CreateTopics v7.
func CreateTopicsRequest(topics ...kmsg.CreateTopicsRequestTopic) *kmsg.CreateTopicsRequest {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.Topics = 7, topics
	return req
}

// NewTopic returns an entry of a CreateTopics request.
func NewTopic(name string, partitions int32, replicas int16) kmsg.CreateTopicsRequestTopic {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, partitions, replicas
	return t
}

// SetConfigRequest returns an IncrementalAlterConfigs v1 that sets one config of one resource.
func SetConfigRequest(kind kmsg.ConfigResourceType, name, config, value string) *kmsg.IncrementalAlterConfigsRequest {
	res := kmsg.NewIncrementalAlterConfigsRequestResource()
	res.ResourceType, res.ResourceName = kind, name
	res.Configs = []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: config, Value: &value}}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Version, req.Resources = 1, append(req.Resources, res)
	return req
}

// ReassignRequest returns an AlterPartitionReassignments v1 for one partition.
func ReassignRequest(topic string, partition int32, replicas ...int32) *kmsg.AlterPartitionAssignmentsRequest {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.Version = 1
	t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
	t.Topic = topic
	p := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
	p.Partition, p.Replicas = partition, replicas
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}
