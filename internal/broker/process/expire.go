package process

import (
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Expire ends the incarnation's transactions, sessions and record locks as their timeouts would.
// Transactions come first, so that the next owner of a partition finds no pending offsets.
func (l *Link) Expire() {
	l.reg.abortTransactions(l.owns)
	l.Evict(nil)
	l.reg.Shares.ExpireLocks(l.owner)
}

func (reg *Registry) abortTransactions(of func(origin) bool) {
	var ids []string
	reg.mu.Lock()
	for id, from := range reg.transactions {
		if of(from) {
			ids = append(ids, id)
		}
	}
	reg.mu.Unlock()
	sorted.Sort(ids)
	for _, id := range ids {
		_ = reg.Txns.Abort(id) // fails if no transaction is open
	}
}

// Evict removes the incarnation's members from the groups, or from all if none is given, and
// returns how many it removed.
func (l *Link) Evict(ids []string) int {
	found := l.reg.membersOf(l.owns, ids, func(string, model.MemberState) bool { return false })
	return evict(found, l.reg.Controls.Evict)
}

const timeoutSkipped = "the test skipped its session timeout"

// membersOf returns the members of some incarnations by group, except those to keep. It calls keep with
// Registry.mu held.
func (reg *Registry) membersOf(of func(origin) bool, ids []string, keep func(group string, m model.MemberState) bool) map[string][]model.MemberState {
	co := reg.Groups
	found := map[string][]model.MemberState{}
	reg.Loop.Inspect(func() {
		if len(ids) == 0 {
			ids = co.IDs()
		}
		reg.mu.Lock()
		defer reg.mu.Unlock()
		for _, group := range ids {
			state, _ := co.State(group)
			for _, id := range state.PendingMembers {
				state.Members = append(state.Members, model.MemberState{ID: id})
			}
			for _, m := range state.Members {
				// The registry lacks a member whose first JoinGroup is still waiting.
				key := memberKey{group, m.ID}
				if (of(reg.members[key].origin) || of(originOf(co.OwnerOf(group, m.ID)))) && !keep(group, m) {
					found[group] = append(found[group], m)
				}
			}
		}
	})
	return found
}

type evictFunc = func(group, cause string, members ...string) (int, error)

// evict removes the members of each group in one step.
func evict(found map[string][]model.MemberState, remove evictFunc) (evicted int) {
	for _, group := range sorted.Keys(found) {
		var members []string
		for _, m := range found[group] {
			members = append(members, m.ID)
		}
		n, _ := remove(group, timeoutSkipped, members...) // some may have left meanwhile
		evicted += n
	}
	return evicted
}
