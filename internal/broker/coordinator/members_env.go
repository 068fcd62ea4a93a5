package coordinator

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// Processes reports which supervised processes are starting. Its methods run on the loop.
type Processes interface {
	// Newcomers returns those that may be about to join a group for the first time.
	Newcomers(group string) []*transport.Owner
	// Restarts is as in members.Env.
	Restarts() map[string]time.Time
}

// AttachProcesses must be called before the loop runs.
func (co *Groups) AttachProcesses(p Processes) { co.processes = p }

// membersEnv implements members.Env.
type membersEnv struct{ co *Groups }

func (e membersEnv) Starting(group string) (all []members.Process) {
	for _, owner := range e.co.processes.Newcomers(group) {
		all = append(all, processOf(owner))
	}
	return all
}

func (e membersEnv) Restarts() map[string]time.Time { return e.co.processes.Restarts() }

func (e membersEnv) RunningWait(group string) (began time.Time, limit time.Duration) {
	return e.co.lockstep[group].test.RunningWait()
}

func (e membersEnv) HasFetched(group, member string) bool {
	deliveries, _ := e.co.ledger.Group(group)
	return deliveries.HasFetchConnection(member)
}

func (e membersEnv) HasClosedAll(group, member string) bool {
	clients := e.co.clients.Group(group)
	if clients.Status(time.Now(), member) == members.Reconnecting {
		return false
	}
	return !slices.ContainsFunc(clients.Connections(member), e.mayBeRunning) && !e.HasFetched(group, member)
}

// mayBeRunning reports whether a client that has had time to reconnect may still be running.
func (e membersEnv) mayBeRunning(client *members.Client) bool {
	c := connected(client)
	if c == nil || (c.conn.IsOpen() && !c.Abandoned()) || c.Link().Paused {
		return true
	}
	if e.co.hadFaultSinceRequest(c) { // the fault may keep it from its coordinator
		return c.conn.WasCutOff() || e.co.Journal.Clients.IsConnected(c.conn.ClientKey())
	}
	hasTimedOut := c.conn.WasCutOff() && c.conn.DroppedAt().IsZero()
	return hasTimedOut
}
