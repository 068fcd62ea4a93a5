package dataplane

import (
	"slices"

	"github.com/fakekafka/fakekafka/fetchsession"
)

// What a test sees of the fetch sessions of all brokers, and how it ends them.

// FetchSession is a session and the broker that has it.
type FetchSession struct {
	Broker int32
	fetchsession.Info
}

// FetchSessions lists the open sessions, by broker and id.
func (h *Handler) FetchSessions() []FetchSession {
	var all []FetchSession
	for _, n := range h.allCaches() {
		for _, info := range n.list() {
			all = append(all, FetchSession{n.broker, info})
		}
	}
	return all
}

// FetchSessionStats sums up all brokers.
func (h *Handler) FetchSessionStats() (sum fetchsession.Stats) {
	for _, n := range h.allCaches() {
		n.addTo(&sum)
	}
	return sum
}

// EvictAllFetchSessions ends all sessions behind their clients' backs and says how many there were.
func (h *Handler) EvictAllFetchSessions() int {
	total := 0
	for _, n := range h.allCaches() {
		total += n.evictAll("evicted by the test")
	}
	return total
}

// EvictBrokerSessions ends the sessions of one broker.
func (h *Handler) EvictBrokerSessions(broker int32, why string) { h.cache(broker).evictAll(why) }

// SessionHas reports whether a fetch session of a broker is about a topic and partition.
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
	s := sh.Session(session)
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
