package core

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// This file keeps the clock of the build tag faketime from outrunning a server in another process.

type namedProcess interface {
	processHolder
	Name() string
}

// AwaitServer paces the clock while a process waits for the next bytes from the named server.
func AwaitServer(p namedProcess, name string) (end func()) {
	return faketime.Pace(faketime.PaceLimit, func() {
		p.coreProcess().cluster.notePaceLimit(fmt.Sprintf("process %q still waits for %.100q", p.Name(), name))
	})
}

// AwaitCalls paces the clock during a user's function, which describe names.
func (c *Cluster) AwaitCalls(describe func() string) (end func()) {
	return faketime.PaceCalls(func() { c.notePaceLimit(describe() + " has not returned") })
}

func (c *Cluster) notePaceLimit(although string) {
	c.Embedded().Journal.NoteTimeLimitIn(c.Prefix, "the virtual clock stops following real time", faketime.PaceLimit, although)
}
