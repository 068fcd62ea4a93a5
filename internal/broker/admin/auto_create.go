package admin

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func (h *Handler) autoCreates(r *transport.Request, req *kmsg.MetadataRequest) bool {
	return (r.Version < 4 || req.AllowAutoTopicCreation) && h.Meta.Values(r.NodeID).Bool("auto.create.topics.enable")
}

// autoCreateFor creates the missing topics of a Metadata request, for which resp has the error
// UNKNOWN_TOPIC_OR_PARTITION. In KRaft mode, Kafka sends that response before the topics exist. With
// ZooKeeper, it returns LEADER_NOT_AVAILABLE, or the reason why a topic cannot be created.
func (h *Handler) autoCreateFor(r *transport.Request, req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse, names []string) {
	scope := r.Session.Scope()
	if !h.ImmediateAutoCreate && !h.ZooKeeper {
		h.Loop.Post(func() { h.autoCreate(scope, r.ClientID, names) })
		return
	}
	var failed map[string]wire.Code
	if !h.Loop.Do(func() { failed = h.autoCreate(scope, r.ClientID, names) }) {
		return
	}
	m := h.Meta.Load()
	for i, t := range resp.Topics {
		if len(names) == 0 || *t.Topic != names[0] { // both are in request order
			continue
		}
		switch known := m.Topic(names[0]); {
		case known != nil && h.ImmediateAutoCreate:
			resp.Topics[i] = h.describeTopic(r, req, known)
		case h.ZooKeeper && failed[names[0]] != wire.None:
			resp.Topics[i].ErrorCode = int16(failed[names[0]])
		case h.ZooKeeper:
			resp.Topics[i].ErrorCode = int16(wire.LeaderNotAvailable)
		}
		names = names[1:]
	}
}

// autoCreate creates topics with the broker's defaults, and returns the errors of those that cannot
// be created. It runs on the loop.
func (h *Handler) autoCreate(scope, client string, names []string) map[string]wire.Code {
	m, failed := h.Meta.Load(), map[string]wire.Code{}
	var plans []*metadata.TopicPlan
	var room metadata.Room
	for _, name := range names {
		if protocol.IsInternal(name) {
			h.Meta.CreateInternal(name)
			continue
		}
		p, err := h.Meta.PlanTopic(m, metadata.TopicRequest{Name: name, Partitions: -1, Replicas: -1, Room: &room})
		if err == nil {
			p.ByApplication = true
			plans = append(plans, p)
			h.Journal.AutoCreated.Add(scope, client, name)
		} else if err.Code != wire.TopicAlreadyExists { // it may have been created since the request
			failed[name] = err.Code
			if h.Journal.Retries.IsNew(name + " " + err.Text) { // clients ask again until their timeout
				h.Log.Warn("a topic can't be created automatically", "topic", name, "reason", err.Text)
			}
		}
	}
	if len(plans) > 0 {
		h.Meta.CreateTopics(plans)
	}
	return failed
}
