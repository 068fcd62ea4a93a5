package dataplane

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// Evictions evicts fetch sessions and tracks which of them their clients have yet to replace.
// The zero value is ready to use.
type Evictions struct {
	mu      sync.Mutex
	pending []eviction
	known   map[sessionKey]bool // sessions that are older than the last eviction, or replace one
	any     bool                // there is, or was, something to wait for since the last Evict
}

type sessionKey struct{ broker, id int32 }

type eviction struct {
	FetchSession
	connected bool // the connection that used it last was open
}

// Evict removes the sessions that match, and returns their number.
func (e *Evictions) Evict(h *Handler, match func(FetchSession) bool) (n int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	open := h.FetchSessions()
	e.dropReplaced(open)
	e.known = map[sessionKey]bool{}
	for _, s := range open {
		if !match(s) {
			e.known[sessionKey{s.Broker, s.ID}] = true
			continue
		}
		cache := h.cache(s.Broker)
		if cache == nil {
			continue
		}
		if connected := cache.connected(s.ID); cache.evict(s.ID, "evicted by the test") {
			e.pending = append(e.pending, eviction{s, connected})
			n++
		}
	}
	// A crashed client leaves its session behind and will not replace it. If all sessions lack a
	// connection, the test has just dropped the connections and expects the clients to return.
	if slices.ContainsFunc(e.pending, func(v eviction) bool { return v.connected }) {
		e.pending = slices.DeleteFunc(e.pending, func(v eviction) bool { return !v.connected })
	}
	e.any = len(e.pending) > 0
	return n
}

// Any reports whether the last Evict left a session to wait for.
func (e *Evictions) Any() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.any
}

// Unreplaced returns the evicted sessions that no open session has replaced yet.
func (e *Evictions) Unreplaced(h *Handler) (sessions []FetchSession) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.dropReplaced(h.FetchSessions())
	for _, v := range e.pending {
		sessions = append(sessions, v.FetchSession)
	}
	return sessions
}

// dropReplaced forgets the evictions that a new session replaces. Clients may share an ID, so each
// new session replaces at most one: the one with which it has the most partitions in common.
func (e *Evictions) dropReplaced(open []FetchSession) {
	for _, s := range open {
		key := sessionKey{s.Broker, s.ID}
		if e.known[key] {
			continue
		}
		best, maxCommon := -1, 0
		for i, v := range e.pending {
			if v.ClientID != s.ClientID {
				continue
			}
			if n := commonPartitions(v.Partitions, s.Partitions); n > maxCommon {
				best, maxCommon = i, n
			}
		}
		if best >= 0 {
			e.pending, e.known[key] = slices.Delete(e.pending, best, best+1), true
		}
	}
}

func commonPartitions(a, b []fetchsession.MemberInfo) (n int) {
	type partition struct {
		topic string
		index int32
	}
	inA := make(map[partition]bool, len(a))
	for _, m := range a {
		inA[partition{m.Topic, m.Partition.Partition}] = true
	}
	for _, m := range b {
		if inA[partition{m.Topic, m.Partition.Partition}] {
			n++
		}
	}
	return n
}

// connected reports whether the connection that last used a session is open.
func (f *fetchSessions) connected(id int32) bool {
	sh := f.shardOf(id)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s := sh.Session(id)
	if s == nil {
		return false
	}
	o := s.Holder.(*openSession)
	o.mu.Lock()
	defer o.mu.Unlock()
	return !concurrent.Closed(o.disconnected)
}
