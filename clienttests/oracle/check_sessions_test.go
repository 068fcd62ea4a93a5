//go:build long

package oracle

import (
	"maps"
	"slices"
)

// checkSessions compares the list of fetch sessions with the clients' requests and callbacks.
func (w *world) checkSessions() {
	w.eventually(func(r *report) {
		list := w.k.FetchSessions().List()
		w.rec.locked(func() {
			inSession := map[partition][]string{}
			for _, got := range list {
				want := w.rec.sessions[sessionID{int(got.Broker), got.ID}]
				if want == nil || want.clientID != got.ClientID {
					r.differ("FetchSessions.List", "no client opened %+v", got)
					continue
				}
				listed := map[partition]bool{}
				for _, m := range got.Partitions {
					listed[partition{m.Topic, m.Partition.Partition}] = true
				}
				// A request that the broker rejected, on a canceled connection, changes only want.
				if w.sameExisting(listed, want.partitions) {
					for p := range listed {
						inSession[p] = append(inSession[p], got.ClientID)
					}
				}
			}
			for p, owner := range w.rec.owners {
				if m := w.member(owner); w.lib.sessions && !m.silent && !slices.Contains(inSession[p], m.clientID) {
					r.differ("FetchSessions.List", "lacks the session in which %s fetches %s: %+v", owner, p, list)
				}
			}
		})
		if len(list) > 0 {
			r.covered = append(r.covered, "FetchSessions.List: not empty")
		}
	})
}

// sameExisting compares two sets apart from deleted partitions. It needs the record's lock.
func (w *world) sameExisting(a, b map[partition]bool) bool {
	existing := func(set map[partition]bool) []partition {
		return slices.DeleteFunc(sorted(set), func(p partition) bool { return !w.rec.exists(p) })
	}
	return slices.Equal(existing(a), existing(b))
}

// openedSession reports whether a member has a session besides the given ones.
func (w *world) openedSession(m *member, old map[sessionID]*session) (opened bool) {
	w.rec.locked(func() {
		for id, s := range w.rec.sessions {
			opened = opened || old[id] == nil && s.clientID == m.clientID
		}
	})
	return opened
}

// evictSessions evicts all sessions. AwaitReopened must wait for those in use, and for no other.
func (w *world) evictSessions() {
	w.readerOfA()
	sessions := w.k.FetchSessions()
	var paused *member
	if w.random.IntN(3) == 0 && w.lib.sessions {
		paused = w.ownerOf(a0)
		w.pauseMember(paused)
	}
	var evicted map[sessionID]*session
	w.do(func() { evicted = maps.Clone(w.rec.sessions) }, "evict the fetch sessions")
	r := &report{w: w}
	defer r.publish()
	// A consumer without a group may have left a session behind, whatever the members use.
	if n := sessions.EvictAll(); n == 0 && w.lib.sessions || n > len(evicted) && !w.lib.sessions {
		r.differ("EvictAll", "evicted %d sessions, and the clients have opened %d", n, len(evicted))
	}
	if !w.lib.sessions {
		r.assertBlocks("AwaitReopened", "no running client uses a session", sessions.Reopened)
		return
	}
	if paused != nil {
		early := &report{w: w}
		early.assertBlocks("AwaitReopened", paused.name+" is paused", sessions.Reopened)
		if !w.openedSession(paused, evicted) { // its full fetch may have been waiting already
			early.publish()
		}
		w.resume(paused)
	}
	if !w.mustPass("AwaitReopened", sessions.Reopened) {
		return
	}
	w.deliver()
	w.rec.locked(func() {
		for p := range w.rec.owners {
			e := w.rec.entry(p, w.rec.end(p)-1)
			if e != nil && e.received && !slices.ContainsFunc(e.sentIn, func(id sessionID) bool { return evicted[id] == nil }) {
				r.differ("AwaitReopened is early", "the next record of %s was sent only in the evicted sessions %v", p, e.sentIn)
			}
		}
	})
	w.commitAll()
	w.checkCaughtUp()
}
