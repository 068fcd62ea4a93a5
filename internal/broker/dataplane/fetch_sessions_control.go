package dataplane

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// This file lets a test inspect and evict the fetch sessions of all brokers.

const whyEvictedByTest = "evicted by the test"

// FetchSession is a session and the broker that has it. Its ID is fetchsession.NoSession while the
// fetch that opens it has no response.
type FetchSession struct {
	Broker int32
	fetchsession.Info
}

// FetchSessions returns the open sessions of the running brokers, ordered by broker and ID.
func (h *Handler) FetchSessions() []FetchSession {
	var all []FetchSession
	meta := h.Meta.Load()
	for _, s := range h.sessionsInOrder() {
		if meta.IsAlive(s.Broker) {
			all = append(all, s.FetchSession)
		}
	}
	return all
}

// FetchSessionStats returns the sum of all brokers' statistics.
func (h *Handler) FetchSessionStats() (sum fetchsession.Stats) {
	for _, n := range h.allCaches() {
		n.addTo(&sum)
	}
	return sum
}

// EvictBrokerSessions evicts the sessions of one broker.
func (h *Handler) EvictBrokerSessions(broker int32, why string) { h.cache(broker).evictAll(why) }

// SessionHas reports whether a broker's fetch session contains a partition. An empty topic or a
// negative partition matches any.
func (h *Handler) SessionHas(broker, session int32, topic string, partition int32) (found bool) {
	h.inspectSession(broker, session, func(s *fetchsession.Session) {
		found = slices.ContainsFunc(s.Members(), func(m *fetchsession.Member) bool {
			return h.Meta.Load().IsTopic(m.Topic, m.TopicID, topic) && (partition < 0 || m.Partition.Partition == partition)
		})
	})
	return found
}

// SessionPartitions returns the partitions that an incremental fetch keeps in its session. isValid is
// false if the session would reject the request.
func (h *Handler) SessionPartitions(broker int32, req *kmsg.FetchRequest) (kept []protocol.Resource, isValid bool) {
	byID := req.Version >= 13
	resourceOf := func(p *fetchsession.Partition) protocol.Resource {
		if byID {
			return protocol.Resource{OfTopic: true, ID: p.TopicID, OfPartition: true, Partition: p.Partition}
		}
		return protocol.Resource{OfTopic: true, Topic: p.Topic, OfPartition: true, Partition: p.Partition}
	}
	isForgotten := map[protocol.Resource]bool{}
	for _, p := range forgotten(req) {
		isForgotten[resourceOf(&p)] = true
	}
	h.inspectSession(broker, req.SessionID, func(s *fetchsession.Session) {
		isValid = s.Epoch() == req.SessionEpoch && s.ByTopicID() == byID
		for _, m := range s.Members() {
			if e := resourceOf(&m.Partition); !isForgotten[e] {
				kept = append(kept, e)
			}
		}
	})
	return kept, isValid
}

// inspectSession calls fn with a locked session, if it exists.
func (h *Handler) inspectSession(broker, session int32, fn func(*fetchsession.Session)) {
	n := h.cache(broker)
	if n == nil {
		return
	}
	sh := n.shardOf(session)
	if sh == nil {
		return
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s := sh.cache.Session(session)
	if s == nil {
		return
	}
	o := s.Holder.(*openSession)
	o.mu.Lock()
	defer o.mu.Unlock()
	fn(s)
}
