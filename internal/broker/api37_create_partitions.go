package broker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// CreatePartitions, key 37, versions 0-3 (KIP-195).
//   v2: flexible; v3: quota errors (KIP-599).

func (h *adminHandler) createPartitions(r *request) (protocol.Response, error) {
	req := r.body.(*kmsg.CreatePartitionsRequest)
	return eventloop.Call(h.Loop, func() protocol.Response { return h.growWanted(r, req) })
}

// growth is a topic that gets more partitions.
type growth struct {
	topic       *topic
	assignments [][]int32
}

// growWanted gives the topics of a request more partitions, each for itself. On the loop.
func (h *adminHandler) growWanted(r *request, req *kmsg.CreatePartitionsRequest) protocol.Response {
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
	mutations := h.Quotas.mutations(r, 3)
	var growths []growth
	for _, t := range req.Topics {
		out := kmsg.NewCreatePartitionsResponseTopic()
		out.Topic = t.Topic
		if times[t.Topic] > 1 {
			out.ErrorCode, out.ErrorMessage = int16(wire.InvalidRequest), kmsg.StringPtr("Duplicate topic name.")
			times[t.Topic] = 0 // answered once
		} else if times[t.Topic] == 0 {
			continue
		} else if known := m.topic(t.Topic); known == nil {
			out.ErrorCode = int16(wire.UnknownTopicOrPartition)
		} else {
			assignments, err := planGrowth(m, known, t, room)
			room -= int64(len(assignments))
			if err == nil {
				err = mutations.take(len(assignments)) // also with validate_only
			}
			if err != nil {
				out.ErrorCode, out.ErrorMessage = int16(err.Code), protocol.Message(err.Text)
			}
			if err == nil || err == errTooManyPartitions && len(assignments) > 0 {
				growths = append(growths, growth{topic: known, assignments: assignments})
			}
		}
		resp.Topics = append(resp.Topics, out)
	}
	if len(growths) > 0 && !req.ValidateOnly {
		h.Meta.addPartitions(growths)
	}
	mutations.end(resp)
	return resp
}

// errTooManyPartitions is the answer for a topic whose partitions are too many for the request: Kafka's controller has no code for it, and no text. Those for
// which there is room are made all the same: the controller has written their records when it comes to the limit.
var errTooManyPartitions = &protocol.APIError{Code: wire.UnknownServerError}

// planGrowth decides where the new partitions of a topic go, of which there is room for so many; these come with errTooManyPartitions, too.
func planGrowth(m *metadata, t *topic, w kmsg.CreatePartitionsRequestTopic, room int64) ([][]int32, *protocol.APIError) {
	has := int32(len(t.partitions))
	switch {
	case w.Count == has:
		return nil, protocol.Reject(wire.InvalidPartitions, "Topic already has %d partition(s).", has)
	case w.Count < has:
		return nil, protocol.Reject(wire.InvalidPartitions, "The topic %s currently has %d partition(s); %d would not be an increase.", t.name, has, w.Count)
	}
	copies := len(t.partitions[0].state.Load().replicas)
	if w.Assignment == nil {
		wanted := int64(w.Count) - int64(has)
		assignments, err := place(m, has, int32(min(wanted, room)), int16(copies))
		if err == nil && wanted > room {
			err = errTooManyPartitions
		}
		return assignments, err
	}
	if int32(len(w.Assignment)) != w.Count-has {
		return nil, protocol.Reject(wire.InvalidReplicaAssignment, "Attempted to add %d additional partition(s), but only %d assignment(s) were specified.", w.Count-has, len(w.Assignment))
	}
	var all [][]int32
	for i, a := range w.Assignment {
		if err := checkReplicas(m, a.Replicas, copies); err != nil {
			return nil, err
		}
		if !anyAlive(m, a.Replicas) {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "All brokers specified in the manual partition assignment for partition %d are fenced or in controlled shutdown.", int(has)+i)
		}
		all = append(all, a.Replicas)
	}
	if int64(len(all)) > room {
		return all[:room], errTooManyPartitions
	}
	return all, nil
}
