package progress

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Busy describes the scope's groups that are not caught up, and its processes that have work in
// progress. It needs the embedded broker.
func (c *Checker) Busy() (busy []string) {
	var caughtUp []Lag
	for _, id := range c.groupIDs() {
		if g, ok := c.group(id); ok {
			g.forWait = true
			reasons, lag := g.busy()
			for _, reason := range reasons {
				busy = append(busy, "group "+display.Name(id)+" "+reason)
			}
			if len(reasons) > 0 && !c.inScope(id) {
				if holds := c.obstacle; holds != nil {
					c.unmetWhile(func() bool { return c.broker.Processes.GroupsOf(c.scope)[id] && holds() })
				}
				busy = append(busy, "that group is outside this scope: if other tests use it too, give this scope's process a group ID from Name")
			}
			if len(reasons) == 0 && lag.Partitions != nil {
				caughtUp = append(caughtUp, lag)
			}
		}
		if len(busy) > 0 && !c.Explains() {
			return busy
		}
	}
	for _, lag := range caughtUp { // a later group may have written to an earlier one
		if lag.addNewRecords(c.limit(0)); lag.Total > 0 {
			busy = append(busy, "group "+display.Name(lag.g.ID)+" has "+lag.String())
		}
	}
	return slices.Concat(busy, c.unloadedGroups(), c.unstartedGroups(), c.unfinishedJoins(c.inScope), c.reasons(c.busyProcesses))
}

// groupIDs returns the groups of the scope. They include a group without its prefix that one of its
// processes has joined, as a service with a fixed group ID does.
func (c *Checker) groupIDs() []string {
	ids := c.broker.Groups.IDs()
	if c.scope == "" {
		return ids
	}
	joined := c.broker.Processes.GroupsOf(c.scope)
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !c.inScope(id) && !joined[id] })
}

// busy describes why a group is not caught up. It also returns the lag, if it has measured that.
func (g group) busy() (reasons []string, lag Lag) {
	if len(g.PendingMembers) > 0 {
		reasons = append(reasons, g.awaitsJoin())
	}
	if len(g.Members) == 0 { // its lag counts only if a client can be expected to work it off
		if who, ok := g.absentClient(); ok {
			topics, _ := g.topics()
			if lag = g.lagIn(topics, g.limit(0)); lag.Total > 0 {
				g.unmetWhileLagExceeds(0, lag, func() bool {
					_, mayRejoin := g.absentClient()
					return mayRejoin
				})
				reasons = append(reasons, fmt.Sprintf("has %s, and %s may rejoin it", lag, who))
			}
		}
		return reasons, lag
	}
	if ok, saw := g.stable(); !ok {
		return append(reasons, "is not stable: "+saw), lag
	}
	lag = g.lag(g.limit(0))
	if lag.Total > 0 {
		g.unmetWhileLagExceeds(0, lag, always)
		var hints []string
		if g.Explains() {
			hints = lag.onlyHint("the cluster never becomes idle: wait for the group's lag instead, with %s")
		}
		return append(reasons, "has "+lag.String()+textfmt.Lines(hints)), lag
	}
	for _, t := range g.withholdingTransactions(lag.Partitions) {
		reasons = append(reasons, "waits for records: "+t)
	}
	return reasons, lag
}

// absentClient names a process or a removed client that may rejoin the empty group.
func (g group) absentClient() (who string, ok bool) {
	if name, ok := g.absentProcess(); ok {
		return fmt.Sprintf("process %q", name), true
	}
	name, since, ok := g.clients.Returning(time.Now())
	return fmt.Sprintf("the removed client %q", name), ok && g.mayStillReact(since)
}

// unstartedGroups describes the empty groups in lockstep whose first clients wait to be admitted. If
// they counted as idle, a test that forgets to admit them would pass without running its consumers.
func (c *Checker) unstartedGroups() (all []string) {
	for _, id := range c.broker.Groups.LockstepGroups() {
		if s, _ := c.b.GroupState(id); c.inScope(id) && len(s.Members) == 0 && len(c.newcomers(id)) > 0 {
			all = append(all, "group "+display.Name(id)+" has admitted none of its clients")
		}
	}
	return all
}

// unloadedGroups describes the groups that had members when their coordinator stopped.
func (c *Checker) unloadedGroups() (all []string) {
	l := c.broker.Groups.Ledger()
	for id := range l.Groups() {
		if c.inScope(id) && l.Ownership(id).Members() > 0 && c.b.Unled(id) {
			all = append(all, "group "+display.Name(id)+" is in an unknown state: its coordinator is not running")
		}
	}
	sorted.Sort(all)
	return all
}

// awaitsJoin describes the members that have only an ID so far.
func (g group) awaitsJoin() string {
	const uuid = len("-00000000-0000-0000-0000-000000000000")
	var names []string
	for _, id := range g.PendingMembers[:min(len(g.PendingMembers), textfmt.MaxItems)] {
		client := id[:max(0, len(id)-uuid)]
		names = append(names, fmt.Sprintf("%s (%s)", display.Name(client), display.ShortID(id, client)))
	}
	if more := len(g.PendingMembers) - textfmt.MaxItems; more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return fmt.Sprintf("waits for %s: it has a member ID but has not joined yet", strings.Join(names, ", "))
}
