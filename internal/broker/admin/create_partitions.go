package admin

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// CreatePartitions, key 37, versions 0-3 (KIP-195).
//   v2: flexible; v3: quota errors (KIP-599).

func (h *Handler) createPartitions(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.CreatePartitionsRequest)
	return eventloop.Call(h.Loop, func() protocol.Response { return h.growWanted(r, req) })
}

// growWanted gives the topics of a request more partitions, each for itself. On the loop.
func (h *Handler) growWanted(r *transport.Request, req *kmsg.CreatePartitionsRequest) protocol.Response {
	m := h.Meta.Load()
	resp := req.ResponseKind().(*kmsg.CreatePartitionsResponse)
	times := map[string]int{}
	for _, t := range req.Topics {
		times[t.Topic]++
	}
	if protocol.TimedOut(req.TimeoutMillis) && slices.ContainsFunc(req.Topics, func(t kmsg.CreatePartitionsRequestTopic) bool { return times[t.Topic] == 1 }) {
		return protocol.ErrorResponse(req, wire.RequestTimedOut)
	}
	room := int64(maxPartitionsPerRequest) // counted over the topics, as they come
	mutations := h.Quotas.Mutations(r, 3)
	var growths []metadata.TopicGrowth
	for _, t := range req.Topics {
		out := kmsg.NewCreatePartitionsResponseTopic()
		out.Topic = t.Topic
		if times[t.Topic] > 1 {
			out.ErrorCode, out.ErrorMessage = int16(wire.InvalidRequest), kmsg.StringPtr("Duplicate topic name.")
			times[t.Topic] = 0 // answered once
		} else if times[t.Topic] == 0 {
			continue
		} else if known := m.Topic(t.Topic); known == nil {
			out.ErrorCode = int16(wire.UnknownTopicOrPartition)
		} else {
			assignments, err := metadata.PlanGrowth(m, known, t, room)
			room -= int64(len(assignments))
			if err == nil {
				err = mutations.Take(len(assignments)) // also with validate_only
			}
			if err != nil {
				out.ErrorCode, out.ErrorMessage = int16(err.Code), protocol.Message(err.Text)
			}
			if err == nil || err == metadata.ErrTooManyPartitions && len(assignments) > 0 {
				growths = append(growths, metadata.TopicGrowth{Topic: known, Assignments: assignments})
			}
		}
		resp.Topics = append(resp.Topics, out)
	}
	if len(growths) > 0 && !req.ValidateOnly {
		h.Meta.AddPartitions(growths)
	}
	mutations.End(resp)
	return resp
}
