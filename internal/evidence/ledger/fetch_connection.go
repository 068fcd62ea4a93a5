package ledger

import (
	"slices"
	"time"
)

// HasFetchConnection reports whether a member still has a connection on which it has fetched one of
// the partitions that it owns. It ignores the connections of other consumers with the same client ID.
func (g *Group) HasFetchConnection(memberID string) bool {
	return g.hasReader(memberID, func(r *reader) bool {
		hasOneGroup := len(r.src.readers) == 1
		return r.current() && (hasOneGroup || r.a.p.hasConnectionPerOwner(r.src.sourceKey)) && r.src.conn.inUse()
	})
}

// FetchedUntilClose reports whether a member has closed a connection on which it was still fetching
// one of its partitions at or after a wall-clock time.
func (g *Group) FetchedUntilClose(memberID string, since time.Time) bool {
	return g.hasReader(memberID, func(r *reader) bool {
		activity := r.src.activity
		if !r.started || r.period != r.a.owner || r.src.conn.inUse() {
			return false
		}
		return activity.inFlight.Load() || activity.endedAt.Load() >= since.UnixNano()
	})
}

// UnfetchedSince returns the partitions that a member has owned since before a time on the broker's
// clock, and has not fetched since it got them.
func (g *Group) UnfetchedSince(memberID string, at time.Time) map[string][]int32 {
	unfetched := map[string][]int32{}
	for _, tp := range sortedPartitions(g.accounts) {
		if g.accounts[tp].isUnfetchedSince(memberID, at) {
			unfetched[tp.Topic] = append(unfetched[tp.Topic], tp.Partition)
		}
	}
	return unfetched
}

func (a *account) isUnfetchedSince(memberID string, at time.Time) bool {
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	o := a.owner
	return o != nil && o.member == memberID && !o.at.After(at) && *a.ownerStart == noStart && !a.onlyUnattributed()
}

// hasReader reports whether one of a member's readers matches.
func (g *Group) hasReader(memberID string, matches func(*reader) bool) bool {
	isMembers := func(r *reader) bool {
		// A late fetch of the previous owner makes its connection current.
		isOtherMembers := r.member != memberID && g.l.env.HasMember(g.id, r.member)
		return !isOtherMembers && matches(r) && !r.overlap.holds()
	}
	for _, a := range g.accounts {
		if a.ownerHasReader(memberID, isMembers) {
			return true
		}
	}
	return false
}

func (a *account) ownerHasReader(memberID string, matches func(*reader) bool) bool {
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	return a.owner != nil && a.owner.member == memberID && slices.ContainsFunc(a.readers, matches)
}

// hasConnectionPerOwner reports whether as many connections with a client ID fetch the partition from
// a broker as there are groups in which that ID owns it. It requires p.mu.
func (p *Partition) hasConnectionPerOwner(like sourceKey) bool {
	missing := len(p.owned[like.client])
	for key, src := range p.sources {
		isAlike := key.client == like.client && key.conn.Broker == like.conn.Broker
		if isAlike && key.conn.open() && !src.isDropped() {
			missing--
		}
	}
	return missing <= 0
}
