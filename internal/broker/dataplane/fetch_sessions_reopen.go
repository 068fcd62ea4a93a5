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

	checkedAt changes // when Unreplaced last read the sessions
}

// changes counts all that can end an eviction.
type changes struct {
	sessions, owners uint64
	metadata         int64
}

type eviction struct {
	sessionUse
	// wanted lists the partitions that the client was still to read in the session, as far as its
	// connection and its group show.
	wanted []fetchsession.MemberInfo
	reads  []read // one for each partition of the session

	clientReads []read // those of all sessions of the client, shared between its evictions
	gained      []read // see gainedReads; each check updates it
}

// Evict removes the sessions that match, and returns their number. They include those that a
// fetch in flight is about to open.
func (e *Evictions) Evict(h *Handler, match func(FetchSession) bool) (n int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	inFlight, refused := h.openings()
	open := h.sessionsAnd(inFlight, match)
	latest := latestUses(open)
	byClient := h.readsByClient(open, latest, match)
	e.updateGained(h, open, refused)
	e.dropReplaced(h, open, refused) // a client that is already reopening a session needs only one more
	e.known = map[*openSession]bool{}
	for _, s := range slices.Concat(inFlight, refused) {
		// The session that a pending client is opening must still count when it opens, or is refused.
		e.known[s.holder] = !slices.ContainsFunc(e.pending, func(v eviction) bool { return v.conn.Done == s.conn.Done })
	}
	for _, s := range open {
		e.known[s.holder] = !match(s.FetchSession)
		if e.known[s.holder] {
			continue
		}
		v := eviction{sessionUse: s, wanted: h.wantedPartitions(s), reads: h.readsOf(s), clientReads: byClient[s.ClientID]}
		if v.gained = h.gainedReads(v, open); h.evictNowOrOnOpen(s) {
			e.pending = append(e.pending, v)
			n++
		}
	}
	// A client does not replace a session that it no longer uses. If that is true of all sessions,
	// the test has just dropped the connections or started a rebalance, and expects the clients to
	// return.
	unused := func(v eviction) bool { return len(v.wanted) == 0 || latest.supersede(v) }
	if slices.ContainsFunc(e.pending, func(v eviction) bool { return !unused(v) }) {
		e.pending = slices.DeleteFunc(e.pending, unused)
	}
	e.any, e.checkedAt = len(e.pending) > 0, changes{}
	return n
}

// Any reports whether the last Evict left a session to wait for.
func (e *Evictions) Any() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.any
}

// Unreplaced returns the evicted sessions that their clients still need and have not replaced. It runs on
// the loop.
func (e *Evictions) Unreplaced(h *Handler) (sessions []FetchSession) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if now := (changes{h.sessionUses.Load(), h.Ledger.OwnerChanges(""), h.Meta.Load().Version}); now != e.checkedAt {
		_, refused := h.openings()
		open := h.sessionsInOrder()
		e.updateGained(h, open, refused)
		for i := range e.pending {
			e.pending[i].gained = slices.DeleteFunc(e.pending[i].gained, h.isHandedOver)
		}
		e.dropReplaced(h, open, refused)
		latest := latestUses(open)
		e.pending, e.checkedAt = slices.DeleteFunc(e.pending, func(v eviction) bool { return !h.isNeeded(v, latest) }), now
	}
	for _, v := range e.pending {
		sessions = append(sessions, v.FetchSession)
	}
	return sessions
}

// IsReopening reports whether a full fetch is in flight whose session may replace an evicted one.
func (e *Evictions) IsReopening(h *Handler) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	inFlight, _ := h.openings()
	return slices.ContainsFunc(inFlight, func(s sessionUse) bool { return !e.known[s.holder] && e.replacedBy(h, s) >= 0 })
}

func (e *Evictions) updateGained(h *Handler, open, refused []sessionUse) {
	sessions := slices.Concat(open, refused)
	for i, v := range e.pending {
		e.pending[i].gained = h.gainedReads(v, sessions)
	}
}

// dropReplaced forgets the evictions that a new session replaces. A client that was refused one has
// recovered too: it continues without a session.
func (e *Evictions) dropReplaced(h *Handler, open, refused []sessionUse) {
	if len(e.pending) == 0 {
		return
	}
	for _, s := range slices.Concat(open, refused) {
		if e.known[s.holder] {
			continue
		}
		if i := e.replacedBy(h, s); i >= 0 {
			e.pending, e.known[s.holder] = slices.Delete(e.pending, i, i+1), true
		}
	}
	// The client may have been about to move a session's partitions to its other sessions.
	e.pending = slices.DeleteFunc(e.pending, latestUses(open).supersede)
}

// replacedBy returns the index of the eviction that a new session replaces, or -1. Clients may share an
// ID, so that is the one of the same connection, or else the one with the most partitions in common.
// One of the same broker goes first, because the new session may also have the partitions of a former leader.
func (e *Evictions) replacedBy(h *Handler, s sessionUse) int {
	best, bestScore := -1, 0
	for i, v := range e.pending {
		needsItsOwnBroker := len(v.gained) > 0 && v.Broker != s.Broker
		if v.ClientID != s.ClientID || needsItsOwnBroker {
			continue
		}
		n := commonPartitions(v.Partitions, s.Partitions)
		if n > 0 && v.conn.Done == s.conn.Done {
			return i
		}
		if n > 0 && v.Broker == s.Broker {
			n += len(s.Partitions)
		}
		// A client keeps its connection to a broker for as long as it reads from that broker.
		if n > bestScore && (v.Broker != s.Broker || len(h.wantedPartitions(v.sessionUse)) == 0) {
			best, bestScore = i, n
		}
	}
	return best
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
