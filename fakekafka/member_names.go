package fakekafka

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// lookUp returns the members that a name stands for now.
func (g *Group) lookUp(name string) (found []MemberState, err error) {
	g.k.core.Backend.Look(func() {
		s, ok := g.k.core.Backend.GroupState(g.id)
		if !ok && !g.k.IsReal() && g.k.core.Backend.Unled(g.id) {
			err = fmt.Errorf("the coordinator of group %q is not running", g.id)
			return
		}
		if !ok && !g.k.IsReal() {
			err = fmt.Errorf("there is no group %q; %s", g.id, g.k.diagnose().ExistingGroups())
			return
		}
		found, err = g.resolve(g.withoutGuests(s), name)
		g.describeClients(found)
	})
	return found, err
}

// describeClients sets the DescribedClientID of each member of a supervised process to the ID that
// its client has sent. The coordinator has the name of the process there, which the messages about
// unknown members need. It runs on the control loop.
func (g *Group) describeClients(members []MemberState) {
	if g.k.IsReal() {
		return
	}
	for i, m := range members {
		if sent, ok := g.k.embedded().Processes.SentClientID(g.id, m.ID); ok {
			members[i].DescribedClientID = sent
		} else if g.processOf(m) != nil { // its first join has no response yet
			members[i].DescribedClientID = g.k.embedded().Groups.Clients(g.id).Client(m.ID).Within
		}
	}
}

// resolve returns the one member that has a name, or all members of the process that has it, in
// the order of their numbers. It runs on the control loop.
func (g *Group) resolve(s GroupState, name string) ([]MemberState, error) {
	named := diagnose.MembersNamed(s, name)
	switch len(named) {
	case 0:
		return nil, display.UnknownMember(s, name, g.k.numbers())
	case 1:
		return named, nil
	}
	var others, earlier int
	process := strings.TrimPrefix(name, g.k.core.Prefix)
	for _, m := range named {
		switch owner := g.processOf(m); {
		case g.isRestoredProcess(m, process):
			earlier++
		case owner == nil || (owner.Name != name && owner.Name != process):
			others++
		case isSuperseded(owner):
			earlier++
		}
	}
	advice := "give each client a client.id of its own, or use an instance ID or member ID"
	switch {
	case others+earlier == 0:
		number := g.k.numbers()
		sorted.Stable(named, func(a, b MemberState) int { return cmp.Compare(number(g.id, a.ID), number(g.id, b.ID)) })
		return named, nil
	case others == 0:
		advice = fmt.Sprintf("an earlier incarnation of the process still has %s; use a member ID, or %s to expire its sessions",
			count(earlier, "member"), g.k.pick("use FastForward", "fast-forward the clock"))
	case others < len(named):
		advice = "a process and a client outside it have this name; rename one of them, or use a member ID"
	}
	return nil, display.AmbiguousMember(g.id, name, named, advice)
}

// processOf returns the incarnation that a member belongs to, or nil. It runs on the control loop.
func (g *Group) processOf(m MemberState) *transport.Owner {
	if g.k.IsReal() {
		return nil
	}
	return g.k.embedded().Groups.OwnerOf(g.id, m.ID)
}

// isRestoredProcess reports whether a member has a process's name and is known only from a data
// directory. Its incarnation ended with the previous cluster. It runs on the control loop.
func (g *Group) isRestoredProcess(m MemberState, name string) bool {
	return m.ClientID == name && g.k.apps.has(name) && g.k.embedded().Groups.Clients(g.id).Client(m.ID) == nil
}

// isSuperseded reports whether a later incarnation has started under the same name.
func isSuperseded(owner *transport.Owner) bool {
	p, ok := owner.Handle.(*Process)
	return ok && p.app.k.apps.named(p.app.name).Process() != p
}

// numbers returns the numbers that tell the members of one process apart.
func (k *Cluster) numbers() display.Numbers { return progress.Numbers(k.core.Backend) }

// memberLabel names a member in a message.
func (g *Group) memberLabel(m MemberState) string {
	return diagnose.MemberLabel(g.k.numbers().Member(g.id, m))
}

// summary describes the group in a message, with one line for each member.
func (g *Group) summary(s GroupState) string { return diagnose.Summary(g.k.numbers().Group(s)) }
