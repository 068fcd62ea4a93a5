package dataplane

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// maxRepeatsV0 is how often a ListOffsets v0 request may list one partition. Each result can be as
// long as the list of segments, so repeats would let a small request take much memory.
const maxRepeatsV0 = 10

// listOffsetsV0 serves ListOffsets v0, which Kafka 4.0 removed. It returns a list of segment
// boundaries instead of one record's offset.
func (h *Handler) listOffsetsV0(r *transport.Request, req *kmsg.ListOffsetsRequest) protocol.Response {
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	repeats := map[protocol.TopicPartition]int{}
	for _, t := range req.Topics {
		rt := kmsg.NewListOffsetsResponseTopic()
		rt.Topic = t.Topic
		for i := range t.Partitions {
			p := &t.Partitions[i]
			rp, code := kmsg.NewListOffsetsResponseTopicPartition(), wire.InvalidRequest
			tp := protocol.TopicPartition{Topic: t.Topic, Partition: p.Partition}
			if repeats[tp]++; repeats[tp] <= maxRepeatsV0 {
				rp.OldStyleOffsets, code = h.listBoundaries(r, req.ReplicaID, t.Topic, p)
			}
			rp.Partition, rp.ErrorCode = p.Partition, int16(code)
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}

func (h *Handler) listBoundaries(r *transport.Request, replicaID int32, topic string, p *kmsg.ListOffsetsRequestTopicPartition) (offsets []int64, code wire.Code) {
	if !partitionlog.ListOffsetsAllows(p.Timestamp, r.Version) {
		return nil, wire.UnsupportedVersion
	}
	part, code := h.replica(r, topic, p.Partition, -1, replicaID != debuggingReplica)
	switch {
	case code != wire.None:
		return nil, code
	case p.MaxNumOffsets < 0:
		return nil, wire.UnknownServerError
	}
	code = part.Inspect(func(l *partitionlog.Log) wire.Code {
		if p.Timestamp == partitionlog.TimestampLatest {
			part.Deliveries.Listed(ledgerConn(r), ledgerClient(r), l.HighWatermark())
		}
		offsets = boundariesBefore(l, p.Timestamp, h.Clock.RecordTime().UnixMilli())
		offsets = offsets[:min(len(offsets), int(p.MaxNumOffsets))]
		if hw := l.HighWatermark(); replicaID == -1 && len(offsets) > 0 && offsets[0] > hw {
			offsets = slices.Insert(slices.DeleteFunc(offsets, func(o int64) bool { return o > hw }), 0, hw)
		}
		return wire.None
	})
	return offsets, code
}

// boundariesBefore returns, newest first, the start offsets of the segments up to the last one that
// was written at or before timestamp. The log end offset counts as a segment that is written now.
func boundariesBefore(l *partitionlog.Log, timestamp, now int64) []int64 {
	if timestamp == partitionlog.TimestampEarliest {
		return []int64{l.LogStart()}
	}
	var offsets []int64
	add := func(offset, written int64) {
		if len(offsets) > 0 || timestamp == partitionlog.TimestampLatest || written <= timestamp {
			offsets = append(offsets, max(offset, l.LogStart()))
		}
	}
	segments := l.Segments()
	if segments[len(segments)-1].Info().Base < l.End() {
		add(l.End(), now)
	}
	for _, s := range slices.Backward(segments) {
		add(s.Info().Base, s.Info().Modified)
	}
	return offsets
}
