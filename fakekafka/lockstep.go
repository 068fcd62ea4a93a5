package fakekafka

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/fakekafka/fakekafka/internal/core"
)

// Lockstep makes the group grow only when the test waits for it. The assignment, and the numbers of
// rebalances, moves and interruptions, then depend on the test's calls and not on the clients'
// timing. Call it before the clients start. Give each instance of the application its own name with
// [Cluster.Go] or [Cluster.Exec], or give each client its own ID.
//
//	g.Lockstep()
//	// Start worker-1, worker-2 and worker-3.
//	g.AwaitStable(t, 3) // they enter together
//	g.Member("worker-2").Evict()
//	g.AwaitStable(t, 2) // worker-2 stays out
//	g.AwaitStable(t, 3) // worker-2 returns
//
// The join of a client that is not a member waits. [Group.AwaitStable], [Group.Stable] and
// [Group.ExpectMembers] admit waiting clients once the group has settled and enough of them wait to
// reach the given size. They enter in order of client ID and share one assignment. If more wait than
// fit, new clients precede those that were removed; see [Group.Admit]. A static member's replacement
// needs no admission. A leave or a removal starts a rebalance at once, so wait for the group after each.
// [Group.LeaveTogether] makes one step of the leaves of an instance.
//
// Lockstep lasts until the test ends, a failed wait or assertion on a group stops the test, or
// [Cluster.ReleaseAll] is called. It is an error for a share or streams group, and in a search of
// package explore. docs/reference/groups.md describes what each client sees while it waits.
func (g *Group) Lockstep() error {
	g.k.helper.Helper()
	controls := g.k.embedded().Controls
	err := g.checkID()
	if g.k.core.Options.Search != nil {
		err = errors.New("a search evicts and restarts members, and nothing would admit them again; use ExpectMembers")
	}
	if err == nil {
		err = controls.Lockstep(g.id, g.k.core.Options.ReactionLimit(), &lockstepTest{g: g})
	}
	if err == nil {
		g.k.lockstep.Store(true)
	}
	return g.k.reportError(g.k.pick("Lockstep of group ", "cannot start lockstep for group ")+g.id, err)
}

// Admit names the clients that enter at the next admission of a group in [Group.Lockstep]. That
// admission waits for each of them and includes no other. A name is that of a process, a client ID or a
// group.instance.id, and covers all clients that have it. A second call replaces the first.
//
//	g.Member("worker-1").Evict()
//	// Start worker-2.
//	g.Admit("worker-2")
//	g.AwaitStable(t, 1) // worker-1 stays out, however long worker-2 takes to start
//
// Without Admit, a returning client waits for the processes that were started since the last admission
// and have not joined a group, fetched or produced. It does so for at most half of the wait's limit.
// It waits 300 ms for any other new client. The timeline says when one of these limits has decided.
func (g *Group) Admit(names ...string) error {
	g.k.helper.Helper()
	controls := g.k.embedded().Controls
	err := g.checkID()
	switch {
	case err != nil:
	case len(names) == 0:
		err = errors.New("no client is named")
	case len(names) > maxAdmitted:
		err = fmt.Errorf("%d names: the limit is %d", len(names), maxAdmitted)
	case slices.Contains(names, ""):
		err = errors.New("a name is empty")
	default:
		err = controls.Admit(g.id, names)
	}
	return g.k.reportError(g.k.pick("Admit to group ", "cannot admit clients to group ")+g.id, err)
}

// maxAdmitted limits the names of Admit, which the control loop compares with each waiting client.
const maxAdmitted = 1000

// LeaveTogether makes the members of a stopping process leave the group in one step, in whichever order
// the process closes its clients. It applies to [App.Stop] and [App.Restart] until the test ends. With
// [Group.Lockstep], a process with several members then causes the same rebalance in every run.
//
// Each leave gets its response at once. The leaves take effect when the last member of the process has
// left or the process has exited. They take effect earlier if another rebalance begins, so wait for the
// group before each stop. A kafka-go leader can begin one itself, by rejoining while it closes. The
// leaves of other clients, and of a process that is not stopping, take effect at once.
//
// The leaves also take effect earlier if a client sends a group request after its own leave. Kafka
// would have removed its member by then, and the client must get the same error.
func (g *Group) LeaveTogether() error {
	g.k.helper.Helper()
	controls := g.k.embedded().Controls
	err := g.checkID()
	if err == nil {
		err = controls.LeaveTogether(g.id, true)
	}
	if err == nil && g.k.scope != nil { // a shared cluster outlives the test
		g.k.tb.Cleanup(func() { _ = controls.LeaveTogether(g.id, false) })
	}
	return g.k.reportError("LeaveTogether of group "+g.id, err)
}

// endLockstep ends lockstep for the groups of this scope, or for all of them outside a scope.
func (k *Cluster) endLockstep() {
	k.lockstep.Store(false)
	k.embedded().Controls.EndLockstep(k.owns)
}

// beforeFatal lets waiting clients close in the deferred calls of a test that is about to stop.
// A failure of a subtest, or one that is reported over HTTP, does not end the cluster's test.
func (k *Cluster) beforeFatal(tb testing.TB) {
	if !k.lockstep.Load() || k.tb == nil {
		return
	}
	if isLocal := core.RemoteOf(tb).Limit == nil; isLocal && tb.Name() == k.tb.Name() {
		k.endLockstep()
	}
}
