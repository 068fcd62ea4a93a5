package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Lasting makes the result of a check of a group fail while a restart or another call of the test has
// yet to act on the group's clients. The checks of this package include it.
func (c *Checker) Lasting(id string, ok bool, saw string) (bool, string) {
	if !ok || c.broker == nil {
		return ok, saw
	}
	if g, exists := c.group(id); exists {
		if pending := g.reasons(g.pendingChanges); len(pending) > 0 {
			return false, "that state, but it is about to change:" + textfmt.Lines(textfmt.Few(pending, "members"))
		}
	}
	return true, saw
}

// pendingChanges describes the restarts and the test's other calls that have yet to act on the group's clients.
func (g group) pendingChanges() []string {
	return slices.Compact(append(g.pendingRestarts(), g.pendingControls()...))
}

// pendingRestarts describes the members of an earlier incarnation that its instance has yet to replace.
func (g group) pendingRestarts() []string {
	if g.broker == nil {
		return nil
	}
	if replaced := g.replacedMembers(); len(replaced) > 0 {
		return replaced
	}
	return g.restartingMembers() // an instance has rejoined the group with its first member
}

// pendingControls describes the test's calls that have yet to act on the group's clients.
func (g group) pendingControls() []string {
	reasons := g.clients.Pending(time.Now(), g.State, g.ledger.Ownership, g.reactionLimit)
	g.noteLapses(pendingControl, reasons)
	pending := g.describe(reasons)
	for _, m := range g.Members {
		if m.InstanceID != "" && g.broker.Processes.IsUnreleased(g.ID, m.ID) {
			pending = append(pending, g.reasonText(members.Reason{Kind: members.Restarting, Member: m}))
		}
	}
	return pending
}

// describe returns a line for each reason, and has the wait evaluated again when one lapses.
func (g group) describe(reasons []members.Reason) (lines []string) {
	for _, r := range reasons {
		if !r.Until.IsZero() {
			g.wakeAt(r.Until)
		}
		lines = append(lines, g.reasonText(r))
	}
	return lines
}

func (g group) reasonText(r members.Reason) string {
	switch name := display.Name(g.numbers().Member(g.ID, r.Member).ClientID); r.Kind {
	case members.Fenced:
		return name + " was fenced and has sent no request since"
	case members.Disconnected:
		return name + " has lost its coordinator and has not found it again"
	case members.Removed:
		return name + " was removed and has sent no heartbeat since"
	case members.CheckingAssignment:
		return g.label(r.Member) + " has restarted as the leader, and may start a rebalance"
	case members.Restarting:
		return g.label(r.Member) + " belongs to an earlier incarnation, and the new one has not replaced it"
	case members.Leaving:
		return display.Name(r.Member.ClientID) + " is stopping, and only some of its members have left"
	}
	return g.notRejoined(r.Member)
}

func (g group) notRejoined(m groups.MemberState) string {
	return g.label(m) + " was fenced and has not rejoined"
}

// waiting returns the clients that lockstep keeps out of a group.
func (c *Checker) waiting(id string) []members.Waiting {
	if c.broker == nil {
		return nil
	}
	return c.broker.Groups.Clients(id).Waiting(time.Now())
}

// newcomers describes the clients that wait to join a group in lockstep and were never admitted.
// Without lockstep they would be members by now, so the test has most likely miscounted.
func (c *Checker) newcomers(id string) (all []string) {
	for _, w := range c.waiting(id) {
		if !w.Returns && !w.Excluded {
			all = append(all, fmt.Sprintf("%s waits to join and was never admitted", display.Name(w.Client)))
		}
	}
	return all
}

// departed describes the members of a group in lockstep whose clients have closed. A test that has
// replaced one would otherwise pass its wait before the replacement has asked to join.
func (g group) departed() (all []string) {
	for _, m := range g.Members {
		if g.broker != nil && g.clients.Departed(m) {
			all = append(all, g.label(m)+" has closed its connection and has not left")
		}
	}
	return all
}

// tooFewToAdmit returns a line for a group in lockstep that has room for more clients than wait.
func (c *Checker) tooFewToAdmit(id string, room int) string {
	if c.broker == nil || room <= 0 {
		return ""
	}
	clients := c.waiting(id)
	if names, unmatched := c.broker.Groups.Clients(id).Named(time.Now(), room); len(names) > 0 {
		named := len(slices.DeleteFunc(clients, func(w members.Waiting) bool { return w.Excluded }))
		text := fmt.Sprintf("\n    the group has room for %s, and %s allows only %s, with %s waiting",
			textfmt.Count(room, "member"), c.broker.Audience.Pick("Admit", "admit"), nameList(names), textfmt.Count(named, "client"))
		if len(unmatched) > 0 {
			text += "; it waits for " + nameList(unmatched)
		}
		return text
	}
	waiting := len(clients)
	if waiting == 0 || waiting >= room {
		return ""
	}
	return fmt.Sprintf("\n    lockstep admits the %d missing members together, and only %d asked to join", room, waiting)
}

func nameList(names []string) string {
	shown := make([]string, len(names))
	for i, name := range names {
		shown[i] = display.Name(name)
	}
	return textfmt.JoinFirst(shown, textfmt.MaxItems)
}

// starting returns the supervised processes that are starting, except those that lockstep keeps out.
func (c *Checker) starting() []process.Starting {
	return slices.DeleteFunc(c.broker.Processes.Starting(), func(p process.Starting) bool { return c.waitsForAdmission(p.Name) })
}

// waitsForAdmission reports whether lockstep keeps a client out of any group of the scope.
func (c *Checker) waitsForAdmission(client string) bool {
	return slices.ContainsFunc(c.broker.Groups.LockstepGroups(), func(id string) bool { return c.inScope(id) && c.keptOut(id, client) })
}

func (c *Checker) keptOut(id, client string) bool {
	return slices.ContainsFunc(c.waiting(id), func(w members.Waiting) bool { return w.Client == client })
}
