package dataplane

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/fetchsession"
)

// Evictions evicts fetch sessions and tracks which of them their clients have yet to replace.
// The zero value is ready to use.
type Evictions struct {
	mu      sync.Mutex
	pending []eviction
	known   map[*openSession]bool // sessions that are older than the last eviction, or replace one
	any     bool                  // there is, or was, something to wait for since the last Evict
}

type eviction struct {
	sessionUse
	// wanted lists the partitions that the client was still to read in the session, as far as its
	// connection and its group show.
	wanted []fetchsession.MemberInfo
}

// Evict removes the sessions that match, and returns their number. They include those that a
// fetch in flight is about to open.
func (e *Evictions) Evict(h *Handler, match func(FetchSession) bool) (n int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	open := h.sessionsAndOpenings(match)
	e.dropReplaced(open) // a client that is already reopening a session needs only one more
	e.known = map[*openSession]bool{}
	for _, s := range open {
		if !match(s.FetchSession) {
			e.known[s.holder] = true
			continue
		}
		if wanted := h.wantedPartitions(s); h.evictNowOrOnOpen(s) {
			e.pending = append(e.pending, eviction{s, wanted})
			n++
		}
	}
	// A client does not replace a session that it no longer uses. If that is true of all sessions,
	// the test has just dropped the connections or started a rebalance, and expects the clients to
	// return.
	latest := latestUses(open)
	unused := func(v eviction) bool { return len(v.wanted) == 0 || latest.supersede(v) }
	if slices.ContainsFunc(e.pending, func(v eviction) bool { return !unused(v) }) {
		e.pending = slices.DeleteFunc(e.pending, unused)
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

// Unreplaced returns the evicted sessions that were in use and have not been replaced yet.
func (e *Evictions) Unreplaced(h *Handler) (sessions []FetchSession) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.dropReplaced(h.sessionsInOrder())
	for _, v := range e.pending {
		sessions = append(sessions, v.FetchSession)
	}
	return sessions
}

// dropReplaced forgets the evictions that a new session replaces. Clients may share an ID, so each
// new session replaces at most one: the one with which it has the most partitions in common.
func (e *Evictions) dropReplaced(open []sessionUse) {
	if len(e.pending) == 0 {
		return
	}
	for _, s := range open {
		if e.known[s.holder] {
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
			e.pending, e.known[s.holder] = slices.Delete(e.pending, best, best+1), true
		}
	}
	// The client may have been about to move a session's partitions to its other sessions.
	e.pending = slices.DeleteFunc(e.pending, latestUses(open).supersede)
}

func commonPartitions(a, b []fetchsession.MemberInfo) (n int) {
	inA := make(map[topicPartition]bool, len(a))
	for _, m := range a {
		inA[topicPartition{m.Topic, m.Partition.Partition}] = true
	}
	for _, m := range b {
		if inA[topicPartition{m.Topic, m.Partition.Partition}] {
			n++
		}
	}
	return n
}
