package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// returningProcesses describes the supervised processes that are about to rejoin the group. Any
// starting process in the scope may be the first member of an empty group.
func (g group) returningProcesses() (all []string) {
	if g.broker == nil {
		return nil
	}
	for _, p := range g.starting() {
		if slices.Contains(p.Groups, g.ID) || len(p.Groups) == 0 && len(g.Members) == 0 && g.inScope(p.Scope) {
			all = append(all, p.String())
		}
	}
	return append(all, g.unfinishedJoins(func(id string) bool { return id == g.ID })...)
}

// unfinishedJoins describes the processes that have no member, and are about to continue their first join.
func (c *Checker) unfinishedJoins(ofGroup func(id string) bool) (all []string) {
	withMember := map[string]map[string]bool{} // by group
	for _, j := range c.broker.Processes.UnfinishedJoins(ofGroup) {
		if withMember[j.Group] == nil {
			g, _ := c.members(j.Group)
			withMember[j.Group] = g.memberProcesses()
		}
		switch {
		case withMember[j.Group][j.FullName], c.keptOut(j.Group, j.Name):
		case c.mayStillReact(j.Since):
			all = append(all, j.String())
		default:
			c.broker.Processes.Abandon(j, c.reactionLimit)
		}
	}
	return all
}

// absentProcess returns a running process that may rejoin the empty group. One that has left it may
// be about to fail and restart, and one that was removed may not know that yet.
func (g group) absentProcess() (name string, ok bool) {
	for _, p := range g.broker.Processes.Consumers(g.ID) {
		if g.keptOut(g.ID, p.Name) {
			continue
		}
		if !p.HasJoined || g.mayStillReact(time.Unix(0, g.ledger.Ownership.EmptySince().Wall)) {
			return p.Name, true
		}
	}
	return "", false
}

// Quits describes the groups with lag and no members, one of whose processes has finished unexpectedly.
func (c *Checker) Quits() (all []string) {
	for _, id := range c.groupIDs() {
		name, ok := c.broker.Processes.Quitter(id)
		if !ok {
			continue
		}
		g, ok := c.group(id)
		if !ok || len(g.Members) > 0 {
			continue
		}
		topics, _ := g.topics()
		if lag := g.lagIn(topics, c.limit(0)); lag.Total > 0 {
			all = append(all, fmt.Sprintf("group %s has no members, and process %q has finished by itself; if that is expected, call AwaitExit first; the group has %s",
				display.Name(g.ID), display.Bounded(name), lag))
		}
	}
	return all
}

// replacedMembers describes the members that a restarting process has left behind.
func (g group) replacedMembers() (all []string) {
	for _, p := range g.broker.Processes.Starting() {
		if !slices.Contains(p.Groups, g.ID) {
			continue
		}
		for _, m := range g.Members {
			if o := g.broker.Groups.OwnerOf(g.ID, m.ID); o != nil && o.Name == p.Name && o.CutOff.Load() {
				all = append(all, fmt.Sprintf("%s belongs to an earlier incarnation: %s", g.label(m), p))
			}
		}
	}
	return all
}

// withholdingTransactions describes the active transactions that keep records from the group.
func (g group) withholdingTransactions(partitions []Partition) (all []string) {
	blocked := map[transactions.TopicPartition]bool{}
	for _, p := range partitions {
		if p.withheld {
			blocked[transactions.TopicPartition{Topic: p.Topic, Partition: p.Partition}] = true
		}
	}
	if len(blocked) == 0 {
		return nil
	}
	for _, t := range g.broker.Processes.ActiveTransactions() {
		if slices.ContainsFunc(t.Partitions, func(tp transactions.TopicPartition) bool { return blocked[tp] }) {
			all = append(all, t.String())
		}
	}
	return all
}

// busyProcesses describes the scope's processes that are starting or in a transaction.
func (c *Checker) busyProcesses() (all []string) {
	for _, p := range c.starting() {
		if c.inScope(p.Scope) || slices.ContainsFunc(p.Groups, c.inScope) {
			all = append(all, p.String())
		}
	}
	for _, t := range c.broker.Processes.ActiveTransactions() {
		if c.inScope(t.Scope) {
			all = append(all, t.String())
		}
	}
	return all
}
