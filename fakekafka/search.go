package fakekafka

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// This file holds what a search of package explore needs beyond the public API.

// announce passes a new incarnation to the search, if there is one.
func (p *Process) announce() {
	if a := p.app; a.k.core.Options.Search != nil {
		a.k.core.Options.Search.Started(p, core.Controls{
			App: a, Stopping: p.in.TermEnded(), Running: a.s.Running, Crashed: p.in.Crashed,
			WaitLimit: a.k.core.Options.WaitLimit, Redeploy: p.in.Redeploy, Replicate: a.replicate,
			RestartAtExit: p.in.RestartAtExit, MissedStop: p.in.MissedStop, HasChild: p.in.HasChild,
		})
	}
}

// hasFaults reports whether the cluster belongs to a search's run with faults.
func (k *Cluster) hasFaults() bool {
	return k.core.Options.Search != nil && k.core.Options.Search.HasFaults()
}

// excused reports whether the search has taken partitions from the group although its scenario does
// not list that fault. The checks of members, owners and unsafe commits then pass.
func (g *Group) excused() bool {
	return g.k.core.Options.Search != nil && g.k.core.Options.Search.Excuses(g.id)
}

// awaitOwnMembers delays a read of an excused group's members or owners until the search's member has
// left. A test that polls, as with require.Eventually, makes no Await call that would wait for that.
// Other goroutines do not wait, because the rebalance may depend on them.
func (g *Group) awaitOwnMembers() {
	if g.excused() && g.k.waits.Disturbed() && g.k.core.Options.Search.CalledByTest() {
		g.k.waits.AwaitUndisturbed(context.Background()) // the fault has its own limit
	}
}

// hasExcusedMembers reports whether the group is excused, and stable with members of these names. A
// wait for their partitions then ends, because the assignor may have chosen others. It runs on the
// control loop.
func (g *Group) hasExcusedMembers(names ...string) bool {
	if !g.excused() {
		return false
	}
	s, _ := g.k.core.Backend.GroupState(g.id)
	return groupstate.Settled(s) && !slices.ContainsFunc(names, func(name string) bool { return !diagnose.HasMember(s, name) })
}

// replica is the second instance that a search adds to an application.
type replica struct {
	mu     sync.Mutex
	app    *App
	closed bool // no instance may be added
}

func (a *App) replicate() string {
	a.replica.mu.Lock()
	taken := a.replica.closed
	a.replica.closed = true
	a.replica.mu.Unlock()
	if taken {
		return ""
	}
	second := a.k.supervise("Go", a.name+".2", *a.run, nil)
	second.replica.mu.Lock()
	second.replica.closed = true
	second.replica.mu.Unlock()
	a.replica.mu.Lock()
	a.replica.app = second
	a.replica.mu.Unlock()
	select {
	case <-a.Process().in.TermEnded(): // a concurrent Stop may have missed it
		second.Crash()
		return ""
	default:
		return second.name
	}
}

// withReplica calls fn for the application and, at the same time, for its second instance.
func (a *App) withReplica(fn func(*App) error) error {
	a.replica.mu.Lock()
	second := a.replica.app
	a.replica.mu.Unlock()
	if second == nil {
		return fn(a)
	}
	result := make(chan error, 1)
	go func() { result <- second.withReplica(fn) }()
	return errors.Join(fn(a), <-result)
}
