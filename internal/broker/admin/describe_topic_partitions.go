package admin

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves DescribeTopicPartitions (KIP-966), which is Metadata with pagination and without
// the brokers.

func (h *Handler) describeTopicPartitions(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeTopicPartitionsRequest)
	m := h.Meta.Load()
	names := make([]string, 0, len(req.Topics))
	for _, t := range req.Topics {
		names = append(names, t.Topic)
	}
	sorted.Sort(names)
	names = slices.Compact(names)
	all := len(names) == 0
	if all {
		names = m.TopicNames()
	}
	from := int32(0)
	if c := req.Cursor; c != nil {
		at, found := slices.BinarySearch(names, c.Topic)
		switch {
		case c.Partition < 0:
			return protocol.ErrorResponse(req, wire.InvalidRequest), nil
		case !found && !all:
			return protocol.ErrorResponse(req, wire.InvalidRequest), nil
		case found:
			from = c.Partition
		}
		names = names[at:]
	} else if !all && names[0] == "" {
		// Kafka mistakes the empty name for the cursor's topic, and fails because there is no
		// cursor.
		return protocol.ErrorResponse(req, wire.UnknownServerError), nil
	}
	if r.Access != nil {
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !r.Access.AllowsTopic(name) })
		if from > 0 && !slices.Contains(names, req.Cursor.Topic) {
			from = 0
		}
	}
	resp := req.ResponseKind().(*kmsg.DescribeTopicPartitionsResponse)
	left := max(1, min(int(req.ResponsePartitionLimit), h.Meta.Values(r.NodeID).Int("max.request.partition.size.limit")))
	for _, name := range names {
		if left == 0 {
			resp.NextCursor = cursorAt(name, 0)
			break
		}
		t, code := m.Topic(name), wire.None
		if failed := r.FailedTopic(name, [16]byte{}); failed != wire.None {
			code = failed
		} else if t == nil {
			code = wire.UnknownTopicOrPartition
			if protocol.ValidateTopicName(name) != nil {
				code = wire.InvalidTopicException
			}
		}
		if code != wire.None {
			resp.Topics = append(resp.Topics, protocol.DescribeTopicError(name, code, protocol.TopicOperations))
			from = 0
			continue
		}
		out := protocol.DescribeTopicError(name, wire.None, protocol.TopicOperations)
		out.TopicID, out.IsInternal = t.ID, t.Internal
		if end := from + int32(left); end < from { // on overflow, Kafka continues from the wrapped index
			resp.Topics, resp.NextCursor = append(resp.Topics, out), cursorAt(name, end)
			break
		}
		first := min(int(from), len(t.Partitions))
		end := min(first+left, len(t.Partitions))
		for _, p := range t.Partitions[first:end] {
			described := describePartition(p)
			if code := r.FailedPartition(name, t.ID, p.Index); code != wire.None {
				described.ErrorCode, described.LeaderID = int16(code), leaderWith(code, described.LeaderID)
			}
			out.Partitions = append(out.Partitions, described)
		}
		resp.Topics = append(resp.Topics, out)
		left -= end - first
		from = 0
		if end < len(t.Partitions) {
			resp.NextCursor = cursorAt(name, int32(end))
			break
		}
	}
	return resp, nil
}

func cursorAt(topic string, partition int32) *kmsg.DescribeTopicPartitionsResponseNextCursor {
	c := kmsg.NewDescribeTopicPartitionsResponseNextCursor()
	c.Topic, c.Partition = topic, partition
	return &c
}

func describePartition(p *metadata.Partition) kmsg.DescribeTopicPartitionsResponseTopicPartition {
	s := p.State.Load()
	out := kmsg.NewDescribeTopicPartitionsResponseTopicPartition()
	out.Partition, out.LeaderID, out.LeaderEpoch = p.Index, s.Leader, s.Epoch
	out.Replicas, out.ISR, out.OfflineReplicas = s.Replicas, s.ISR, s.Offline
	out.EligibleLeaderReplicas, out.LastKnownELR = append([]int32{}, s.ELR...), append([]int32{}, s.LastKnownELR...) // never null
	return out
}
