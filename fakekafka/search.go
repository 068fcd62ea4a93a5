package fakekafka

import (
	"errors"
	"sync"

	"github.com/fakekafka/fakekafka/internal/core"
)

// This file holds what a search of package explore needs beyond the public API.

// announce passes a new incarnation to the search, if there is one.
func (p *Process) announce() {
	if a := p.app; a.k.core.Options.Search != nil {
		a.k.core.Options.Search.Started(p, core.Controls{
			App: a, Stopping: p.in.TermEnded(), Running: a.s.Running, Crashed: p.in.Crashed,
			WaitLimit: a.k.core.Options.WaitLimit, Redeploy: p.in.Redeploy, Replicate: a.replicate,
			RestartAtExit: p.in.RestartAtExit, MissedStop: p.in.MissedStop, HasChild: p.in.HasChild,
			JoinOutcomes: p.link.JoinOutcomes, ExpectNoJoin: p.link.ExpectNoJoin,
		})
	}
}

// hasFaults reports whether the cluster belongs to a search's run with faults.
func (k *Cluster) hasFaults() bool {
	return k.core.Options.Search != nil && k.core.Options.Search.HasFaults()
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
	_ = second.s.SetStopSignal(a.s.StopSignal()) // it is valid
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
