package dataplane

import (
	"slices"

	"github.com/fakekafka/fakekafka/fetchsession"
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
func (h *Handler) SessionHas(broker, session int32, topic string, partition int32) bool {
	n := h.cache(broker)
	if n == nil {
		return false
	}
	sh := n.shardOf(session)
	if sh == nil {
		return false
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s := sh.cache.Session(session)
	if s == nil {
		return false
	}
	o := s.Holder.(*openSession)
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.ContainsFunc(s.Members(), func(m *fetchsession.Member) bool {
		return h.Meta.Load().IsTopic(m.Topic, m.TopicID, topic) && (partition < 0 || m.Partition.Partition == partition)
	})
}
