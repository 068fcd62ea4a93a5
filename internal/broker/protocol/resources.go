package protocol

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// GroupsOf returns the groups that a request names.
func GroupsOf(req kmsg.Request) []string {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		return []string{req.Group}
	case *kmsg.SyncGroupRequest:
		return []string{req.Group}
	case *kmsg.HeartbeatRequest:
		return []string{req.Group}
	case *kmsg.LeaveGroupRequest:
		return []string{req.Group}
	case *kmsg.OffsetCommitRequest:
		return []string{req.Group}
	case *kmsg.TxnOffsetCommitRequest:
		return []string{req.Group}
	case *kmsg.AddOffsetsToTxnRequest:
		return []string{req.Group}
	case *kmsg.OffsetDeleteRequest:
		return []string{req.Group}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return []string{req.Group}
	case *kmsg.ConsumerGroupDescribeRequest:
		return req.Groups
	case *kmsg.ShareGroupHeartbeatRequest:
		return []string{req.GroupID}
	case *kmsg.ShareGroupDescribeRequest:
		return req.GroupIDs
	case *kmsg.ShareFetchRequest:
		return optionalGroup(req.GroupID)
	case *kmsg.ShareAcknowledgeRequest:
		return optionalGroup(req.GroupID)
	case *kmsg.AlterShareGroupOffsetsRequest:
		return []string{req.GroupID}
	case *kmsg.DeleteShareGroupOffsetsRequest:
		return []string{req.GroupID}
	case *kmsg.StreamsGroupHeartbeatRequest:
		return []string{req.Group}
	case *kmsg.StreamsGroupDescribeRequest:
		return req.Groups
	case *kmsg.DescribeShareGroupOffsetsRequest:
		ids := make([]string, len(req.Groups))
		for i, g := range req.Groups {
			ids[i] = g.GroupID
		}
		return ids
	case *kmsg.DescribeGroupsRequest:
		return req.Groups
	case *kmsg.DeleteGroupsRequest:
		return req.Groups
	case *kmsg.FindCoordinatorRequest:
		if req.CoordinatorType != CoordinatorGroup {
			return nil
		}
		if req.Version < 4 {
			return []string{req.CoordinatorKey}
		}
		return req.CoordinatorKeys
	case *kmsg.OffsetFetchRequest:
		if req.Version < 8 {
			return []string{req.Group}
		}
		ids := make([]string, len(req.Groups))
		for i, g := range req.Groups {
			ids[i] = g.Group
		}
		return ids
	}
	return nil
}

func optionalGroup(id *string) []string {
	if id == nil {
		return nil
	}
	return []string{*id}
}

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

// IsGroupKey reports whether group members send an API's requests to their coordinator.
func IsGroupKey(k wire.Key) bool {
	switch k {
	case wire.JoinGroup, wire.SyncGroup, wire.Heartbeat, wire.LeaveGroup, wire.OffsetCommit, wire.OffsetFetch, wire.ConsumerGroupHeartbeat,
		wire.TxnOffsetCommit, wire.ShareGroupHeartbeat, wire.StreamsGroupHeartbeat:
		return true
	}
	return false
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

// NamesGroups reports whether requests of an API name groups.
func NamesGroups(key wire.Key) bool {
	switch key {
	case AnyKey, wire.JoinGroup, wire.SyncGroup, wire.Heartbeat, wire.LeaveGroup, wire.OffsetCommit, wire.TxnOffsetCommit, wire.AddOffsetsToTxn, wire.OffsetDelete,
		wire.ShareFetch, wire.ShareAcknowledge, wire.DescribeShareGroupOffsets, wire.AlterShareGroupOffsets, wire.DeleteShareGroupOffsets,
		wire.ShareGroupHeartbeat, wire.ShareGroupDescribe, wire.StreamsGroupHeartbeat, wire.StreamsGroupDescribe,
		wire.ConsumerGroupHeartbeat, wire.ConsumerGroupDescribe, wire.DescribeGroups, wire.DeleteGroups, wire.FindCoordinator, wire.OffsetFetch:
		return true
	}
	return false
}

// GroupOf returns the one group that a request names, or "" for none or several. It is called for
// every request of a member, so it avoids an allocation for the frequent ones.
func GroupOf(req kmsg.Request) string {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		return req.Group
	case *kmsg.SyncGroupRequest:
		return req.Group
	case *kmsg.HeartbeatRequest:
		return req.Group
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return req.Group
	}
	if g := GroupsOf(req); len(g) == 1 {
		return g[0]
	}
	return ""
}
