package dataplane

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file lets a test inspect and evict the fetch sessions of all brokers.

func (h *Handler) whyEvicted() string { return "evicted " + h.Audience.Requested() }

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

// BreakSession makes an incremental fetch's session reject the request's repeats, as it would after an error.
func (h *Handler) BreakSession(r *transport.Request, code wire.Code) {
	req, sessions := r.Body.(*kmsg.FetchRequest), h.cache(r.NodeID)
	sh := sessions.shardOf(req.SessionID)
	if sh == nil {
		return
	}
	var closed *fetchsession.Session
	sh.withSession(req.SessionID, func(s *fetchsession.Session) {
		closed = sh.cache.Reject(s, r.ClientID, req.SessionEpoch, fetchsession.Code(code))
	})
	sessions.removed(closed, "a fault rule has returned "+code.String())
}

// SessionHas reports whether a broker's fetch session contains a partition. An empty topic or a
// negative partition matches any. The client still fetches the partitions of an evicted session, so that
// session counts for the connection that has used it last. Only that connection's request may call it.
func (h *Handler) SessionHas(conn *transport.Session, broker, session int32, topic string, partition int32) (found bool) {
	search := func(s *fetchsession.Session) {
		found = slices.ContainsFunc(s.Members(), func(m *fetchsession.Member) bool {
			return h.Meta.Load().IsTopic(m.Topic, m.TopicID, topic) && (partition < 0 || m.Partition.Partition == partition)
		})
	}
	if o := transport.Slot[fetchOp](conn).latest; o != nil && o.s.ID() == session {
		o.mu.Lock()
		defer o.mu.Unlock()
		search(o.s)
		return found
	}
	h.inspectSession(broker, session, search)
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
	sh.withSession(session, func(s *fetchsession.Session) {
		if s != nil {
			fn(s)
		}
	})
}

// withSession calls fn with the shard and its session locked. s is nil if there is no such session.
func (sh *sessionShard) withSession(id int32, fn func(s *fetchsession.Session)) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s := sh.cache.Session(id)
	if s != nil {
		o := s.Holder.(*openSession)
		o.mu.Lock()
		defer o.mu.Unlock()
	}
	fn(s)
}
