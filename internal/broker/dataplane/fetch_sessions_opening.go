package dataplane

import (
	"slices"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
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
	op, sh := f.newOpening(o, list)
	if op == nil {
		return func() {}
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.openings = append(sh.openings, op)
	return func() {
		sh.mu.Lock()
		defer sh.mu.Unlock()
		sh.openings = slices.DeleteFunc(sh.openings, func(other *opening) bool { return other == op })
	}
}

// noteRefused records that a full fetch has asked for a session and got none, because there is no room.
func (f *fetchOp) noteRefused(o *openSession, list []fetchsession.Partition) {
	op, sh := f.newOpening(o, list)
	if op == nil {
		return
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	isOutdated := func(old *opening) bool { return old.conn.Done == op.conn.Done || concurrent.Closed(old.conn.Done) }
	sh.refused = append(slices.DeleteFunc(sh.refused, isOutdated), op)
}

// newOpening also returns the shard that lists it. It returns nil if no session can ever open.
func (f *fetchOp) newOpening(o *openSession, list []fetchsession.Partition) (*opening, *sessionShard) {
	if f.sessions.slots < fetchsession.NumShards || len(list) == 0 {
		return nil, nil
	}
	op := &opening{o, f.r.ClientID, o.used, ledgerConn(f.r), make([]topicPartition, len(list))}
	for i := range list {
		op.partitions[i] = topicPartition{list[i].Topic, list[i].Partition}
	}
	return op, f.sessions.shard(int(f.r.Session.ID % fetchsession.NumShards))
}

// openings returns the openings in flight, and those that were refused.
func (h *Handler) openings() (inFlight, refused []sessionUse) {
	for _, cache := range h.allCaches() {
		cache.eachShard(func(sh *sessionShard) {
			for _, op := range sh.openings {
				inFlight = append(inFlight, op.snapshot(cache.broker))
			}
			for _, op := range sh.refused {
				refused = append(refused, op.snapshot(cache.broker))
			}
		})
	}
	return inFlight, refused
}

// sessionsAnd returns the open sessions, followed by those of the openings that match, still have a
// client and have not been evicted yet. A session that has opened since the openings were read is
// listed once.
func (h *Handler) sessionsAnd(openings []sessionUse, match func(FetchSession) bool) []sessionUse {
	all := h.sessionsInOrder()
	isOpen := make(map[*openSession]bool, len(all))
	for _, s := range all {
		isOpen[s.holder] = true
	}
	return append(all, slices.DeleteFunc(slices.Clone(openings), func(s sessionUse) bool {
		return isOpen[s.holder] || s.holder.isEvictedByTest() || !match(s.FetchSession) || s.disconnected()
	})...)
}

func (o *openSession) isEvictedByTest() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.evictOnOpen
}

func (op *opening) snapshot(broker int32) sessionUse {
	info := fetchsession.Info{ClientID: op.client, Partitions: make([]fetchsession.MemberInfo, len(op.partitions))}
	for i, p := range op.partitions {
		info.Partitions[i].Partition = fetchsession.Partition{Topic: p.topic, Partition: p.index, CurrentLeaderEpoch: -1}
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
	return h.cache(s.Broker).evict(opened.ID(), h.whyEvicted())
}
