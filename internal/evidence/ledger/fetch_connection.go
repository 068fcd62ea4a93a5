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
		return r.provesFetching(Stamp{}) && r.src.conn.inUse()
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
