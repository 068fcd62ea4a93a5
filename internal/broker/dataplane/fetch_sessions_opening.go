package dataplane

import (
	"slices"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// A session opens with the response to a full fetch, which may wait for records. A test that sees
// the client fetching expects to evict that session. This file tracks such fetches, so that their
// sessions can be evicted as they open. To the client, that is an eviction just after the response.

// opening is a full fetch in flight that asks for a session. It does not change.
type opening struct {
	holder     *openSession
	client     string
	used       uint64
	conn       ledger.Conn
	partitions []topicPartition
}

type topicPartition struct {
	topic string
	index int32
}

// announce lists a full fetch as an opening until done is called. Call it before the first read,
// from which on the client counts as fetching.
func (f *fetchOp) announce(o *openSession, list []fetchsession.Partition) (done func()) {
	if f.sessions.slots < fetchsession.NumShards || len(list) == 0 { // no session will open
		return func() {}
	}
	op := &opening{o, f.r.ClientID, o.used, ledgerConn(f.r), make([]topicPartition, len(list))}
	for i := range list {
		op.partitions[i] = topicPartition{list[i].Topic, list[i].Partition}
	}
	sh := f.sessions.shard(int(f.r.Session.ID % fetchsession.NumShards))
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.openings = append(sh.openings, op)
	return func() {
		sh.mu.Lock()
		defer sh.mu.Unlock()
		sh.openings = slices.DeleteFunc(sh.openings, func(other *opening) bool { return other == op })
	}
}

// sessionsAndOpenings returns the open sessions, followed by the openings that match, still have a
// client and have not been evicted yet.
func (h *Handler) sessionsAndOpenings(match func(FetchSession) bool) []sessionUse {
	// In this order, a session that opens meanwhile is in at least one of the lists.
	var openings []sessionUse
	for _, cache := range h.allCaches() {
		cache.eachShard(func(sh *sessionShard) {
			for _, op := range sh.openings {
				if !op.evicted() {
					openings = append(openings, op.snapshot(cache.broker))
				}
			}
		})
	}
	all := h.sessionsInOrder()
	isOpen := make(map[*openSession]bool, len(all))
	for _, s := range all {
		isOpen[s.holder] = true
	}
	return append(all, slices.DeleteFunc(openings, func(s sessionUse) bool {
		return isOpen[s.holder] || !match(s.FetchSession) || s.disconnected()
	})...)
}

func (op *opening) evicted() bool {
	op.holder.mu.Lock()
	defer op.holder.mu.Unlock()
	return op.holder.evictOnOpen
}

func (op *opening) snapshot(broker int32) sessionUse {
	info := fetchsession.Info{ClientID: op.client, Partitions: make([]fetchsession.MemberInfo, len(op.partitions))}
	for i, p := range op.partitions {
		info.Partitions[i].Partition = fetchsession.Partition{Topic: p.topic, Partition: p.index}
	}
	return sessionUse{FetchSession{broker, info}, op.holder, op.used, true, op.conn}
}

// evictNowOrOnOpen evicts a session or an opening. It reports whether that was still to be done.
func (h *Handler) evictNowOrOnOpen(s sessionUse) bool {
	o := s.holder
	o.mu.Lock()
	opened, marked := o.s, o.evictOnOpen
	o.evictOnOpen = true
	o.mu.Unlock()
	if opened == nil {
		return !marked
	}
	return h.cache(s.Broker).evict(opened.ID(), whyEvictedByTest)
}
