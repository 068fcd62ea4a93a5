package core

import (
	"sync"
	"time"
)

// exitHooks holds the functions of [BeforeExit].
type exitHooks struct {
	mu  sync.Mutex
	all []func()
}

// BeforeExit registers fn to run when the function or command of a process has returned, before the
// context of the process ends. After a crash, fn need not run, and must return at once if it does.
func BeforeExit(p processHolder, fn func()) {
	h := p.coreProcess().exit
	h.mu.Lock()
	defer h.mu.Unlock()
	h.all = append(h.all, fn)
}

// RunExitHooks calls the functions of [BeforeExit] at the same time, and waits for them.
func RunExitHooks(p processHolder) {
	h := p.coreProcess().exit
	h.mu.Lock()
	all := h.all
	h.all = nil
	h.mu.Unlock()
	var wg sync.WaitGroup
	for _, fn := range all {
		wg.Go(fn)
	}
	wg.Wait()
}

// ReactionLimit returns [Options.ReactionLimit] for the cluster of a process. A function of [BeforeExit]
// that takes no longer leaves a stop time to succeed.
func ReactionLimit(p processHolder) time.Duration {
	return p.coreProcess().cluster.Options.ReactionLimit()
}
