package admin

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func (h *Handler) metadata(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.MetadataRequest)
	m := h.Meta.Load()
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	if code := checkMetadataRequest(req); code != wire.None {
		return protocol.ErrorResponse(req, code), nil
	}
	h.describeBrokers(r, m, resp)
	resp.ClusterID = &h.Meta.ClusterID
	resp.AuthorizedOperations = protocol.NoOperations
	if req.IncludeClusterAuthorizedOperations {
		resp.AuthorizedOperations = protocol.ClusterOperations
	}
	if req.Topics == nil || r.Version == 0 && len(req.Topics) == 0 {
		h.Journal.ListedTopics.Add(r.Session.Scope(), r.ClientID, journal.AllTopics)
		for _, name := range m.TopicNames() {
			resp.Topics = append(resp.Topics, h.describeTopic(r, req, m.Topic(name)))
		}
		return resp, nil
	}
	var create, missing, existing []string
	if slices.ContainsFunc(req.Topics, func(t kmsg.MetadataRequestTopic) bool { return t.TopicID != [16]byte{} }) {
		h.metadataByID(r, m, req, resp)
		return resp, nil
	}
	seen := map[string]bool{}
	for _, t := range req.Topics {
		name := *t.Topic
		if seen[name] {
			continue
		}
		seen[name] = true
		if code := r.FailedTopic(name, [16]byte{}); code != wire.None {
			resp.Topics = append(resp.Topics, protocol.UnknownTopic(&name, [16]byte{}, code))
			continue
		}
		if known := m.Topic(name); known != nil {
			resp.Topics, existing = append(resp.Topics, h.describeTopic(r, req, known)), append(existing, known.Name)
			continue
		}
		code := wire.UnknownTopicOrPartition
		if protocol.ValidateTopicName(name) != nil {
			code = wire.InvalidTopicException
		} else if h.autoCreates(r, req) {
			create = append(create, name)
		} else {
			missing = append(missing, name)
		}
		t := protocol.UnknownTopic(&name, [16]byte{}, code)
		t.IsInternal = protocol.IsInternal(name)
		if req.IncludeTopicAuthorizedOperations {
			t.AuthorizedOperations = protocol.TopicOperations
		}
		resp.Topics = append(resp.Topics, t)
	}
	h.Journal.WantedTopics.Add(r.ClientID, missing, existing)
	if len(create) > 0 {
		h.autoCreateFor(r, req, resp, create)
	}
	h.noteFailedLookups(r, resp, missing, false)
	h.noteFailedLookups(r, resp, create, true)
	return resp, nil
}

// noteFailedLookups records the errors that a response has for some missing topics.
func (h *Handler) noteFailedLookups(r *transport.Request, resp *kmsg.MetadataResponse, names []string, creates bool) {
	for _, t := range resp.Topics {
		if len(names) == 0 {
			return
		}
		if *t.Topic != names[0] { // both are in request order
			continue
		}
		if t.ErrorCode != 0 {
			h.Journal.Discards.Add(journal.Discard{
				Kind: journal.LookupFailed, At: h.Clock.Now(), Topic: names[0], Client: r.ClientKey(), Code: wire.Code(t.ErrorCode), Creates: creates,
				Count: 1,
			})
		}
		names = names[1:]
	}
}

// checkMetadataRequest rejects topic IDs before v12, and entries with neither a name nor an ID.
func checkMetadataRequest(req *kmsg.MetadataRequest) wire.Code {
	nameless, byID := false, false
	for _, t := range req.Topics {
		byID = byID || t.TopicID != [16]byte{}
		nameless = nameless || t.Topic == nil
	}
	switch {
	case req.Version < 12 && (byID || nameless):
		return wire.InvalidRequest
	case nameless && !byID:
		return wire.UnknownServerError // Kafka fails with an unexpected exception
	}
	return wire.None
}

func (h *Handler) metadataByID(r *transport.Request, m *metadata.Snapshot, req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse) {
	seen := map[[16]byte]bool{}
	for _, t := range req.Topics {
		if t.TopicID == ([16]byte{}) || seen[t.TopicID] {
			continue // names are ignored if any topic is given by ID
		}
		seen[t.TopicID] = true
		if code := r.FailedTopic("", t.TopicID); code != wire.None {
			resp.Topics = append(resp.Topics, protocol.UnknownTopic(nil, t.TopicID, code))
		} else if known := m.TopicByID(t.TopicID); known != nil {
			resp.Topics = append(resp.Topics, h.describeTopic(r, req, known))
		} else {
			resp.Topics = append(resp.Topics, protocol.UnknownTopic(nil, t.TopicID, wire.UnknownTopicID))
		}
	}
}

func (h *Handler) describeBrokers(r *transport.Request, m *metadata.Snapshot, resp *kmsg.MetadataResponse) {
	// The only running broker can get a request while it stops or starts. It still lists itself,
	// because librdkafka forgets a broker that is not listed and would never reconnect.
	alone := !slices.ContainsFunc(m.Brokers, func(n *metadata.Broker) bool { return n.Alive })
	for _, n := range m.Brokers {
		if !n.Alive && (!alone || n.ID != r.NodeID) {
			continue
		}
		b := kmsg.NewMetadataResponseBroker()
		host, port := r.BrokerAddr(n)
		b.NodeID, b.Host, b.Port, b.Rack = n.ID, host, port, protocol.Optional(n.Rack)
		resp.Brokers = append(resp.Brokers, b)
	}
	resp.ControllerID = h.Meta.Controller(m)
}

func (h *Handler) describeTopic(r *transport.Request, req *kmsg.MetadataRequest, known *metadata.Topic) kmsg.MetadataResponseTopic {
	t := kmsg.NewMetadataResponseTopic()
	t.Topic, t.TopicID, t.IsInternal = &known.Name, known.ID, known.Internal
	t.AuthorizedOperations = protocol.NoOperations
	if req.IncludeTopicAuthorizedOperations {
		t.AuthorizedOperations = protocol.TopicOperations
	}
	t.Partitions = make([]kmsg.MetadataResponseTopicPartition, len(known.Partitions))
	for i, p := range known.Partitions {
		s := p.State.Load()
		out := &t.Partitions[i]
		*out = kmsg.NewMetadataResponseTopicPartition()
		out.Partition, out.Leader, out.LeaderEpoch = p.Index, s.Leader, s.Epoch
		out.Replicas, out.ISR, out.OfflineReplicas = s.Replicas, s.ISR, s.Offline
		if s.Leader < 0 {
			out.ErrorCode = int16(wire.LeaderNotAvailable)
		}
		if code := r.FailedPartition(known.Name, known.ID, p.Index); code != wire.None {
			out.ErrorCode, out.Leader = int16(code), leaderWith(code, s.Leader)
		}
		if r.Version == 0 && len(s.Offline) > 0 { // v0 omits offline replicas and reports an error
			out.Replicas = metadata.Without(s.Replicas, s.Offline)
			if out.ErrorCode == 0 {
				out.ErrorCode = int16(wire.ReplicaNotAvailable)
			}
		}
	}
	return t
}

// leaderWith returns the leader to report together with an injected partition error. It returns -1
// for the errors which mean that the leader is unknown or unreachable.
func leaderWith(code wire.Code, leader int32) int32 {
	if code == wire.ReplicaNotAvailable {
		return leader
	}
	return -1
}
