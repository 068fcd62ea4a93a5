package fakekafka

import (
	"context"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// A search takes partitions from a group with members of its own, called guests. A test that does not
// list that fault must not fail because of them. Only this file asks the search about its guests, and
// TestEveryCheckOfGroupToleratesGuests in clienttests/search needs a row for each method of Group.

// hidesGuests reports whether the group has, or has had, guests that the test does not expect.
func (g *Group) hidesGuests() bool {
	return g.k.core.Options.Search != nil && g.k.core.Options.Search.HidesGuests(g.id)
}

// unlessGuests returns the error or the findings of a check of members, owners or unsafe commits.
// After hidden guests it returns nil, because they may be the cause.
func unlessGuests[T any](g *Group, check func() T) (none T) {
	if g.hidesGuests() {
		return none
	}
	return check()
}

// checkMembersNow is checkNow for a condition on members or owners.
func (g *Group) checkMembersNow(wanted string, check func() (ok bool, got string)) error {
	return unlessGuests(g, func() error { return g.k.checkNow(wanted, check) })
}

// involvesGuest reports whether one of the client IDs is that of a hidden guest.
func (g *Group) involvesGuest(clients ...string) bool {
	return g.hidesGuests() && slices.ContainsFunc(clients, g.k.core.Options.Search.IsGuest)
}

// withoutGuests removes hidden guests from a snapshot, which then shows a rebalance. It runs on the
// control loop.
func (g *Group) withoutGuests(s GroupState) GroupState {
	if g.k.IsReal() {
		return s
	}
	return g.k.embedded().Groups.Visible(s)
}

// awaitOwnMembers delays a read of members or owners until the group has recovered from hidden guests.
// A test that polls, as with require.Eventually, makes no Await call that would wait for that.
// Other goroutines do not wait, because the rebalance may depend on them.
func (g *Group) awaitOwnMembers() {
	if g.hidesGuests() && g.k.waits.Disturbed() && g.k.core.Options.Search.CalledByTest() {
		g.k.waits.AwaitUndisturbed(context.Background()) // the fault has its own limit
	}
}

// settledAfterGuests reports whether the group has had hidden guests, and is stable with members of
// these names. A wait for their partitions then ends, because the assignor may have chosen others. It
// runs on the control loop.
func (g *Group) settledAfterGuests(names ...string) bool {
	if !g.hidesGuests() {
		return false
	}
	s, _ := g.k.core.Backend.GroupState(g.id)
	return groupstate.Settled(s) && !slices.ContainsFunc(names, func(name string) bool { return !diagnose.HasMember(s, name) })
}
