package process

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// phase is how far a process has come since its latest start. An incarnation has begun once it has
// joined a group, fetched or produced.
type phase uint8

const (
	starting  phase = iota // its incarnation has not begun
	rejoining              // it has begun, but is in fewer groups than the incarnation before
	working                // it has begun, and is in as many groups as before
	stopped                // it is an instance of the HTTP API, and has not begun since its stop
	cutOff                 // its incarnation has ended, and the next one has yet to start
	ended                  // it neither runs nor will be restarted
)

// phase returns the phase of the incarnation's process. The caller holds Registry.mu.
func (l *Link) phase() phase {
	switch {
	case !l.Running():
		return ended
	case l.owner.CutOff.Load():
		return cutOff
	case !l.hasBegun() && l.beforeStop != nil:
		return stopped
	case !l.hasBegun():
		return starting
	case l.lacksGroups():
		return rejoining
	}
	return working
}

// state describes one process in a snapshot.
type state struct {
	*startup
	owner      *transport.Owner
	phase      phase
	hasBegun   bool // in the phase cutOff, this describes the incarnation that has ended
	isStopping bool // the test is stopping or restarting it

	finishedUnconnected bool
}

// snapshot is the input of the selections. It is valid while Registry.mu is held.
type snapshot struct {
	processes []state
	// The first call of isBlocked reads all connections, so a selection calls it last.
	isBlocked func(*transport.Owner) bool
}

// snapshot returns the state of all processes. The caller holds Registry.mu.
func (reg *Registry) snapshot() snapshot {
	s := snapshot{processes: make([]state, 0, len(reg.latest)), isBlocked: reg.blockedProcesses()}
	for owner, l := range reg.latest {
		phase := l.phase()
		s.processes = append(s.processes, state{
			startup: &l.startup, owner: owner,
			phase: phase, hasBegun: l.hasBegun(), isStopping: owner.IsStopping() || l.stopAnnounced.Load(),
			finishedUnconnected: phase == ended && l.finishedUnconnected(),
		})
	}
	return s
}

// blockedProcesses returns a function that reports whether the test has paused a process or holds one
// of its requests. It lists the connections only once.
func (reg *Registry) blockedProcesses() func(*transport.Owner) bool {
	var conns map[*transport.Owner][]*transport.Conn
	return func(owner *transport.Owner) bool {
		if conns == nil {
			conns = map[*transport.Owner][]*transport.Conn{}
			for _, c := range reg.Servers.Connections() {
				conns[c.Owner] = append(conns[c.Owner], c)
			}
		}
		return slices.ContainsFunc(conns[owner], func(c *transport.Conn) bool {
			return c.Blocked.Load() != 0 || reg.Faults.Paused(owner.FullName, "", c.NodeID(), wire.EndTxn)
		})
	}
}
