package dataplane

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// deleteRecords handles DeleteRecords. The low watermark is the smallest log start offset of the
// replicas. They share one log here, so the response never waits.

func (h *Handler) deleteRecords(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DeleteRecordsRequest)
	resp := req.ResponseKind().(*kmsg.DeleteRecordsResponse)
	// A duplicated partition gets one result, for its last offset. A topic without partitions is
	// omitted from the response.
	last := map[protocol.TopicPartition]int64{}
	for i := range req.Topics {
		for _, p := range req.Topics[i].Partitions {
			last[protocol.TopicPartition{Topic: req.Topics[i].Topic, Partition: p.Partition}] = p.Offset
		}
	}
	var named protocol.PartitionIndex
	for i := range req.Topics {
		t := &req.Topics[i]
		for _, p := range t.Partitions {
			at, _, first := named.Place(t.Topic, p.Partition)
			if !first {
				continue
			}
			if at == len(resp.Topics) {
				resp.Topics = append(resp.Topics, kmsg.NewDeleteRecordsResponseTopic())
				resp.Topics[at].Topic = t.Topic
			}
			rp := kmsg.NewDeleteRecordsResponseTopicPartition()
			rp.Partition = p.Partition
			low, code := h.deleteUpTo(r, t.Topic, p.Partition, last[protocol.TopicPartition{Topic: t.Topic, Partition: p.Partition}])
			rp.LowWatermark, rp.ErrorCode = low, int16(code)
			resp.Topics[at].Partitions = append(resp.Topics[at].Partitions, rp)
		}
	}
	return resp, nil
}

func (h *Handler) deleteUpTo(r *transport.Request, topic string, index int32, offset int64) (int64, wire.Code) {
	p := h.Meta.Load().Partition(topic, index)
	switch {
	case p == nil:
		return -1, wire.UnknownTopicOrPartition
	case protocol.IsInternal(topic):
		return -1, wire.InvalidTopicException
	case p.State.Load().Leader != r.NodeID:
		return -1, wire.NotLeaderOrFollower
	}
	low := int64(-1)
	by := metadata.Deleter{
		Name:   fmt.Sprintf("a DeleteRecords request of client %q", display.Bounded(r.ClientID)),
		IsTest: r.Session.Owner == nil, // a client outside every instance cannot be told from the test's
	}
	code := p.UpdateStart(by, func(l *partitionlog.Log) wire.Code {
		var code int16
		low, code = l.DeleteRecords(offset)
		return wire.Code(code)
	})
	return low, code
}
