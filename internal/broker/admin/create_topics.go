package admin

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves CreateTopics. v5 adds the partition count, replication factor and effective
// configs to the response (KIP-525), v6 quota errors (KIP-599) and v7 topic IDs.

// maxPartitionsPerRequest limits the partitions that one request may create.
const maxPartitionsPerRequest = 10_000

// maxBatchRecords limits the metadata records that the controller writes for one request: one for
// each topic, config and partition.
const maxBatchRecords = 10_000

func (h *Handler) createTopics(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.CreateTopicsRequest)
	return eventloop.Call(h.Loop, func() protocol.Response { return h.createRequested(r, req) })
}

// createRequested validates each topic of a request independently, and creates the valid ones. It
// runs on the loop.
func (h *Handler) createRequested(r *transport.Request, req *kmsg.CreateTopicsRequest) protocol.Response {
	resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
	times := map[string]int{}
	for _, t := range req.Topics {
		times[t.Topic]++
	}
	forController := func(t kmsg.CreateTopicsRequestTopic) bool {
		return times[t.Topic] == 1 && t.Topic != protocol.ControllerTopic
	}
	if protocol.TimedOut(req.TimeoutMillis) && slices.ContainsFunc(req.Topics, forController) {
		return protocol.ErrorResponse(req, wire.RequestTimedOut)
	}
	if h.countRequested(req, times) > maxPartitionsPerRequest {
		return protocol.ErrorWithText(req, wire.PolicyViolation, "Excessively large number of partitions per request.")
	}
	m := h.Meta.Load()
	mutations := h.Quotas.Mutations(r, 6)
	var plans []*metadata.TopicPlan
	var room metadata.Room
	records := 0
	var duplicated, prohibited []kmsg.CreateTopicsResponseTopic // these come last in the response
	for _, t := range req.Topics {
		switch n := times[t.Topic]; {
		case n < 0:
			continue
		case n > 1:
			duplicated = append(duplicated, protocol.CreateTopicError(t.Topic, protocol.Reject(wire.InvalidRequest, "Duplicate topic name.")))
			times[t.Topic] = -1 // it gets only one result
			continue
		case t.Topic == protocol.ControllerTopic:
			prohibited = append(prohibited, protocol.CreateTopicError(t.Topic, metadata.ErrControllerTopic))
			continue
		}
		w := metadata.TopicRequest{Name: t.Topic, Partitions: t.NumPartitions, Replicas: t.ReplicationFactor, Assignments: t.ReplicaAssignment, Room: &room}
		for _, s := range t.Configs {
			w.Configs = append(w.Configs, config.Setting{Name: s.Name, Value: s.Value})
		}
		p, err := h.Meta.PlanTopic(m, w)
		if err == nil {
			err = mutations.Take(len(p.Assignments)) // even with validate_only
		}
		if err != nil {
			resp.Topics = append(resp.Topics, protocol.CreateTopicError(t.Topic, err))
			continue
		}
		if records += p.Records(); records > maxBatchRecords {
			return protocol.ErrorWithText(req, wire.PolicyViolation, "Unable to perform excessively large batch operation.")
		}
		p.ByApplication = r.Session.Owner != nil // any other client may be the test's
		plans = append(plans, p)
		resp.Topics = append(resp.Topics, h.createdTopic(r, p))
	}
	resp.Topics = slices.Concat(resp.Topics, duplicated, prohibited)
	if len(plans) > 0 && !req.ValidateOnly {
		h.Meta.CreateTopics(plans)
		for _, p := range plans {
			h.Journal.Discards.ForgetLookups(p.Name, r.ClientKey())
		}
	}
	mutations.End(resp)
	return resp
}

// countRequested returns the number of partitions that a request asks for. It skips the topics that
// a broker rejects before they reach the controller.
func (h *Handler) countRequested(req *kmsg.CreateTopicsRequest, times map[string]int) (sum int64) {
	for _, t := range req.Topics {
		switch {
		case times[t.Topic] > 1 || t.Topic == protocol.ControllerTopic:
		case len(t.ReplicaAssignment) > 0:
			sum += int64(len(t.ReplicaAssignment))
		case t.NumPartitions <= 0: // invalid values are rejected later; here they count as -1
			sum += h.Meta.ClusterValues().Int64("num.partitions")
		default:
			sum += int64(t.NumPartitions)
		}
	}
	return sum
}

func (h *Handler) createdTopic(r *transport.Request, p *metadata.TopicPlan) kmsg.CreateTopicsResponseTopic {
	t := kmsg.NewCreateTopicsResponseTopic()
	t.Topic, t.TopicID = p.Name, p.ID
	t.NumPartitions, t.ReplicationFactor = int32(len(p.Assignments)), int16(len(p.Assignments[0]))
	if r.Version < 5 {
		return t
	}
	for _, e := range h.Meta.Configs.NewTopicEntries(r.NodeID, p.Configs) {
		o := kmsg.NewCreateTopicsResponseTopicConfig()
		o.Name, o.Value, o.ReadOnly, o.Source, o.IsSensitive = e.Name, e.Value, e.ReadOnly, int8(e.Source), e.Sensitive
		t.Configs = append(t.Configs, o)
	}
	return t
}
