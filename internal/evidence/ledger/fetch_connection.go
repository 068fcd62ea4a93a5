package ledger

import "slices"

// HasFetchConnection reports whether a member still has a connection on which it has fetched one of
// the partitions that it owns. It ignores the connections of other consumers with the same client ID.
func (g *Group) HasFetchConnection(memberID string) bool {
	isMembers := func(r *reader) bool {
		// A late fetch of the previous owner makes its connection current.
		isOtherMembers := r.member != memberID && g.l.env.HasMember(g.id, r.member)
		if !r.current() || isOtherMembers || r.overlap.holds() {
			return false
		}
		hasOneGroup := len(r.src.readers) == 1
		return (hasOneGroup || r.a.p.hasConnectionPerOwner(r.src.sourceKey)) && r.src.conn.inUse()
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
