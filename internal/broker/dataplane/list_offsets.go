package dataplane

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// ListOffsets v2 adds the isolation level, v4 leader epochs, v7 the max timestamp, v8 the earliest
// local offset, v9 the latest tiered offset, v10 a timeout and v11 the earliest pending upload. The
// timeout is unused, because nothing waits without tiered storage.

// debuggingReplica is the replica ID with which a client may read from any replica.
const debuggingReplica = -2

func (h *Handler) listOffsets(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ListOffsetsRequest)
	if !validIsolation(req.IsolationLevel) {
		return protocol.ErrorResponse(r.Body, wire.UnknownServerError), nil
	}
	r.Session.ObserveListOffsets()
	if r.Version == 0 {
		return h.listOffsetsV0(r, req), nil
	}
	times := map[protocol.TopicPartition]int{} // how often the request lists each partition
	for i := range req.Topics {
		for j := range req.Topics[i].Partitions {
			times[protocol.TopicPartition{Topic: req.Topics[i].Topic, Partition: req.Topics[i].Partitions[j].Partition}]++
		}
	}
	scratch := h.borrowScratch()
	defer scratch.release()
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	var named protocol.PartitionIndex
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			at, _, first := named.Place(t.Topic, p.Partition)
			if !first {
				continue
			}
			if at == len(resp.Topics) {
				resp.Topics = append(resp.Topics, kmsg.NewListOffsetsResponseTopic())
				resp.Topics[at].Topic = t.Topic
			}
			found := partitionlog.OffsetResult{Timestamp: -1, Offset: -1, LeaderEpoch: -1}
			switch {
			case times[protocol.TopicPartition{Topic: t.Topic, Partition: p.Partition}] > 1:
				found.Code = int16(wire.InvalidRequest)
			case !partitionlog.ListOffsetsAllows(p.Timestamp, r.Version):
				found.Code = int16(wire.UnsupportedVersion)
			default:
				found = h.listOffset(r, req, t.Topic, p, scratch.Codecs)
			}
			if scratch.takeDenial() != nil {
				found = partitionlog.OffsetResult{Code: int16(wire.PolicyViolation), Timestamp: -1, Offset: -1, LeaderEpoch: -1}
			}
			rp := kmsg.NewListOffsetsResponseTopicPartition()
			rp.Partition, rp.ErrorCode = p.Partition, found.Code
			rp.Timestamp, rp.Offset, rp.LeaderEpoch = found.Timestamp, found.Offset, found.LeaderEpoch
			resp.Topics[at].Partitions = append(resp.Topics[at].Partitions, rp)
		}
	}
	return resp, nil
}

func (h *Handler) listOffset(r *transport.Request, req *kmsg.ListOffsetsRequest, topic string, p *kmsg.ListOffsetsRequestTopicPartition, scratch *partitionlog.Codecs) partitionlog.OffsetResult {
	part, code := h.replica(r, topic, p.Partition, p.CurrentLeaderEpoch, req.ReplicaID != debuggingReplica)
	var found partitionlog.OffsetResult
	if code == wire.None {
		code = part.Inspect(func(l *partitionlog.Log) wire.Code {
			found = l.ListOffsets(p.Timestamp, partitionlog.ListOptions{
				ReadCommitted: req.IsolationLevel == 1, Follower: req.ReplicaID != -1, CurrentLeaderEpoch: -1, Codecs: scratch,
			})
			if p.Timestamp != partitionlog.TimestampEarliest {
				part.Deliveries.Listed(ledgerConn(r), ledgerClient(r), found.Offset)
			}
			return wire.None
		})
	}
	if code != wire.None {
		return partitionlog.OffsetResult{Code: int16(code), Timestamp: -1, Offset: -1, LeaderEpoch: -1}
	}
	if found.Code == partitionlog.CodeOffsetNotAvailable && r.Version < 5 { // older versions lack that code
		found.Code = int16(wire.LeaderNotAvailable)
	}
	return found
}

// replica returns a partition by its topic's name, after Kafka's checks in order: the partition
// exists, this broker has a replica, the request's leader epoch is current and, if onlyLeader is
// set, this broker is the leader.
func (h *Handler) replica(r *transport.Request, topic string, index, currentLeaderEpoch int32, onlyLeader bool) (*metadata.Partition, wire.Code) {
	p := h.Meta.Load().Partition(topic, index)
	if p == nil {
		return nil, wire.UnknownTopicOrPartition
	}
	s := p.State.Load()
	if !s.Hosted(r.NodeID) {
		return nil, wire.NotLeaderOrFollower
	}
	if currentLeaderEpoch != -1 { // unlike Fetch, this also checks other negative epochs
		if code := checkLeaderEpoch(r, s, currentLeaderEpoch); code != wire.None {
			return nil, code
		}
	}
	if onlyLeader && s.Leader != r.NodeID {
		return nil, wire.NotLeaderOrFollower
	}
	return p, wire.None
}

// checkLeaderEpoch is PartitionState.CheckLeaderEpoch, and explains an epoch that is too high. All
// brokers share their metadata, so the client has got it from another cluster.
func checkLeaderEpoch(r *transport.Request, s *metadata.PartitionState, current int32) wire.Code {
	code := s.CheckLeaderEpoch(current)
	if code == wire.UnknownLeaderEpoch {
		r.Explain(code, fmt.Sprintf("it sends leader epoch %d, but the partition is at epoch %d", current, s.Epoch))
	}
	return code
}
