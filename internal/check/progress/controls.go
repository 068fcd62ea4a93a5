package progress

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// PendingControls describes the test's calls that have yet to act on a group's clients. Until they
// have, the group's state is about to change.
func (c *Checker) PendingControls(id string) []string {
	if g, ok := c.group(id); ok && c.broker != nil {
		return g.pendingControls()
	}
	return nil
}

func (g group) pendingControls() (pending []string) {
	for _, u := range g.broker.Groups.Unaware(g.State) {
		name := display.Name(u.Client)
		switch {
		case u.Of == coordinator.Fenced:
			pending = append(pending, name+" was fenced and has sent no request since")
		case !g.mayStillReact(u.Since): // the application may have closed the client
		case u.Of == coordinator.Removed:
			pending = append(pending, name+" was removed and has sent no heartbeat since")
		default:
			pending = append(pending, name+" has lost its coordinator and has not found it again")
		}
	}
	for _, m := range g.Members {
		if g.rejoinsAfterFence(m) {
			pending = append(pending, diagnose.MemberLabel(m)+" was fenced and has not rejoined")
		}
	}
	return pending
}

// rejoinsAfterFence reports whether a KIP-848 member has been told that it is fenced, and is about
// to rejoin. For a static member, the error is fatal.
func (g group) rejoinsAfterFence(m groups.MemberState) bool {
	return g.ledger.Ownership.MustRejoin(m.ID) && m.InstanceID == "" && !g.broker.Groups.Silent(g.ID, m.ID)
}

// MayAdmit reports whether a group in lockstep has finished its last change. Unlike Stable, it does
// not wait for new partitions, which the rebalance of a join assigns anyway.
func (c *Checker) MayAdmit(id string) bool {
	g, ok := c.group(id)
	return !ok || (len(g.Members) == 0 || diagnose.Settled(g.State)) && len(g.pendingControls()) == 0
}

// newcomers describes the clients that wait to join a group in lockstep and were never admitted.
// Without lockstep they would be members by now, so the test has most likely miscounted.
func (c *Checker) newcomers(id string) (all []string) {
	if c.broker == nil {
		return nil
	}
	for _, w := range c.broker.Groups.WaitingToJoin(id) {
		if !w.Returns {
			all = append(all, fmt.Sprintf("%s waits to join and was never admitted", display.Name(w.Client)))
		}
	}
	return all
}

// departed describes the members of a group in lockstep whose clients have closed. A test that has
// replaced one would otherwise pass its wait before the replacement has asked to join.
func (g group) departed() (all []string) {
	for _, m := range g.Members {
		if g.broker != nil && g.broker.Groups.Departed(g.ID, m) {
			all = append(all, diagnose.MemberLabel(m)+" has closed its connection and has not left")
		}
	}
	return all
}

// tooFewToAdmit returns a line for a group in lockstep that has room for more clients than wait.
func (c *Checker) tooFewToAdmit(id string, room int) string {
	if c.broker == nil {
		return ""
	}
	waiting := len(c.broker.Groups.WaitingToJoin(id))
	if waiting == 0 || waiting >= room {
		return ""
	}
	return fmt.Sprintf("\n    lockstep admits the %d missing members together, and only %d asked to join", room, waiting)
}

// starting returns the supervised processes that are starting, except those that lockstep keeps out.
func (c *Checker) starting() []process.Starting {
	return slices.DeleteFunc(c.broker.Processes.Starting(), func(p process.Starting) bool {
		return slices.ContainsFunc(c.broker.Groups.LockstepGroups(), func(id string) bool {
			return c.inScope(id) && c.keptOut(id, p.Name)
		})
	})
}

func (c *Checker) keptOut(id, client string) bool {
	return slices.ContainsFunc(c.broker.Groups.WaitingToJoin(id), func(w coordinator.Waiting) bool { return w.Client == client })
}
