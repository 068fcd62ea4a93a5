package fakekafka

import (
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
)

// This file logs what an option or a wait cannot check, and what delays a stop. None of it fails a test.

// logUnchecked logs a line, unless the cluster or scope has logged one for the same subject.
func (k *Cluster) logUnchecked(subject, format string, args ...any) {
	if _, logged := k.unchecked.LoadOrStore([2]string{subject, format}, true); logged || k.tb == nil || k.ended.Load() {
		return
	}
	k.tb.Helper()
	k.tb.Logf("fakekafka: "+format, args...)
}

// logUnknownStatus is called when a child's process group has exited.
func (p *Process) logUnknownStatus() {
	if k, reason := p.app.k, p.in.UnknownStatus(); reason != "" && k.errorsFail() {
		k.logUnchecked(p.Name(), "cannot check the exit status of process %q: %s", p.Name(), reason)
	}
}

func (a *App) logSlowCleanup(location string) {
	a.k.logUnchecked(a.name+" "+location, "the cleanup of process %q at %s is still running after %s; "+
		"Stop, Crash and a restart wait for it", a.name, location, supervisor.SlowCleanupTime)
}

// drain waits for the connections of an incarnation that has returned, and logs those that stay open.
func (p *Process) drain() {
	p.link.Drain()
	core.RunExitHooks(p)
	// A child cannot leak a client, and Process.Crash may have come before the return.
	if !p.app.k.core.Options.NoLeaks || p.in.HasChild() || p.in.Crashed() {
		return
	}
	if n := p.link.OpenConnections(); n > 0 {
		p.app.k.logUnchecked(p.Name(), "process %q has exited with %s still open; NoLeaks cannot check its clients, "+
			"because the exit disconnects them", p.Name(), count(n, "connection"))
	}
}
