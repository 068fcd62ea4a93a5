package protocol

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// TopologyTopics returns the topics of a heartbeat's topology, if it has one.
func TopologyTopics(req *kmsg.StreamsGroupHeartbeatRequest) (names []string) {
	if req.Topology == nil {
		return nil
	}
	for _, s := range req.Topology.Subtopologies {
		names = append(append(names, s.SourceTopics...), s.RepartitionSinkTopics...)
		for _, t := range slices.Concat(s.RepartitionSourceTopics, s.StateChangelogTopics) {
			names = append(names, t.Topic)
		}
	}
	return names
}

// Acknowledges reports whether a request acknowledges records of a share group.
func Acknowledges(req kmsg.Request) bool {
	switch req := req.(type) {
	case *kmsg.ShareAcknowledgeRequest:
		return len(req.Topics) > 0
	case *kmsg.ShareFetchRequest:
		for _, t := range req.Topics {
			if slices.ContainsFunc(t.Partitions, func(p kmsg.ShareFetchRequestTopicPartition) bool { return len(p.AcknowledgementBatches) > 0 }) {
				return true
			}
		}
	}
	return false
}

// IsGroupHeartbeat reports whether members join, stay and leave through this one API.
func IsGroupHeartbeat(k wire.Key) bool {
	return k == wire.ConsumerGroupHeartbeat || k == wire.ShareGroupHeartbeat || k == wire.StreamsGroupHeartbeat
}

// NamesTopics reports whether requests of an API name topics, so that a rule can select them by
// topic.
func NamesTopics(key wire.Key) bool {
	switch key {
	case AnyKey, wire.Produce, wire.Fetch, wire.ListOffsets, wire.OffsetForLeaderEpoch, wire.DeleteRecords, wire.OffsetCommit, wire.TxnOffsetCommit,
		wire.OffsetFetch, wire.Metadata, wire.CreateTopics, wire.CreatePartitions, wire.DeleteTopics, wire.AddPartitionsToTxn, wire.OffsetDelete,
		wire.WriteTxnMarkers, wire.DescribeProducers, wire.DescribeTopicPartitions, wire.ElectLeaders, wire.AlterPartitionReassignments,
		wire.ListPartitionReassignments, wire.AlterReplicaLogDirs, wire.DescribeLogDirs, wire.DescribeQuorum,
		wire.ShareFetch, wire.ShareAcknowledge, wire.DescribeShareGroupOffsets, wire.AlterShareGroupOffsets, wire.DeleteShareGroupOffsets,
		wire.DescribeConfigs, wire.AlterConfigs, wire.IncrementalAlterConfigs:
		return true
	}
	return false
}
