package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/check/instances"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// keptOutOfGroups describes the clients that lockstep keeps out of the scope's groups.
func (c Cluster) keptOutOfGroups(w Wait) []string {
	return c.ofLockstepGroups(func(g Group) string {
		text, waiting, size := g.keptOut()
		if waiting == 0 {
			return ""
		}
		if w.Group == g.id && w.ExactSize && w.Size == size { // it already asks for them
			return text
		}
		wait := fmt.Sprintf(c.Broker.Audience.Pick("call AwaitStable(t, %d)", "wait for a stable group of %d"), size)
		return fmt.Sprintf("%s; to admit %s, %s", text, textfmt.Count(waiting, "client"), wait)
	})
}

// BlockedJoins returns [Group.BlockedJoin] for the scope's groups.
func (c Cluster) BlockedJoins() []string {
	return c.ofLockstepGroups(Group.BlockedJoin)
}

// ofLockstepGroups returns the texts that describe returns, on the loop, for the groups in lockstep.
func (c Cluster) ofLockstepGroups(describe func(Group) string) (texts []string) {
	c.Broker.Loop.Inspect(func() {
		for _, id := range c.Broker.Groups.LockstepGroups() {
			if !strings.HasPrefix(id, c.Scope) {
				continue
			}
			if text := describe(c.Group(id)); text != "" {
				texts = append(texts, text)
			}
		}
	})
	return texts
}

// BlockedJoin advises a test that may be blocked by a client that lockstep keeps out. It returns "" if
// there is no such client. It runs on the loop.
func (g Group) BlockedJoin() string {
	text, waiting, size := g.keptOut()
	if waiting == 0 {
		return ""
	}
	advice := g.Broker.Audience.Pick("call ExpectMembers(%d) before it", "call expect_members(%d) or POST expect-members before it")
	return text + "; if the test is blocked in a call that starts or closes a client, " + fmt.Sprintf(advice, size)
}

// keptOut names the waiting clients, and returns their number and the size of the group with them.
func (g Group) keptOut() (text string, waiting, size int) {
	var names []string
	for _, w := range g.Broker.Groups.Clients(g.id).Waiting(time.Now()) {
		names = append(names, display.Name(w.Client))
	}
	s, _ := g.Broker.Groups.State(g.id)
	waiting = len(names)
	text = fmt.Sprintf("lockstep keeps %s out of group %s", textfmt.JoinFirst(slices.Compact(names), textfmt.MaxItems), display.Name(g.id))
	return text, waiting, len(s.Members) + waiting
}

// Races describes the changes of the group whose order can differ in the next run.
func (g Group) Races() (hints []string) {
	if g.Searching {
		return nil
	}
	var races members.Races
	g.Broker.Loop.Inspect(func() { races = g.Broker.Groups.Clients(g.id).Races() })
	// No order of joins would end a rebalance that the clients keep starting.
	if races.Refills > 1 && instances.Repeats(g.Broker.Journal.HistoryAround(g.id), g.id) {
		return nil
	}
	describe := func(c members.Change) string {
		return fmt.Sprintf("%s at %s", c.Kind, g.timeOf(c.At))
	}
	lockstep := g.Broker.Audience.Pick("call Lockstep on the group", "put the group in lockstep")
	if r := races.Return; r.Join.Kind != "" {
		hints = append(hints, fmt.Sprintf("a race: %s was %s and re%s; %s to keep a removed member out until the test waits for it",
			display.Name(r.Join.Client), describe(r.Earlier), describe(r.Join), lockstep))
	}
	if r := races.Overlap; r.Join.Kind != "" {
		hints = append(hints, fmt.Sprintf("a race: %s %s and %s %s, with no wait for the group between them; %s to get the same assignment in every run",
			display.Name(r.Earlier.Client), describe(r.Earlier), display.Name(r.Join.Client), describe(r.Join), lockstep))
	}
	if races.Leaver != "" {
		hints = append(hints, fmt.Sprintf("a race: the members of %s left one by one; %s to make them leave in one step",
			display.Name(races.Leaver), g.Broker.Audience.Pick("call LeaveTogether on the group", "mark the instance as stopping while its clients close")))
	}
	return hints
}
