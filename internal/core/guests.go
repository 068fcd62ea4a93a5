package core

import (
	"context"
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/scripted"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// This file connects package search/guests to the broker. That package makes all decisions.

// GuestSpec configures a guest.
type GuestSpec = scripted.Spec

// Guests controls the scripted members that a search adds to one group.
type Guests struct {
	Group string

	b            *broker.Cluster
	members      []*scripted.Member
	endRebalance func() // nil unless the guests are hidden
}

// GroupFacts is a snapshot of a group and its guests.
type GroupFacts struct {
	model.State
	// Topics has the number of partitions of each topic that the group reads, or 0 if the topic does
	// not exist. Unlike the assignment, it does not change during a rebalance.
	Topics         map[string]int
	Guests         []scripted.State
	Processes      []any // the *fakekafka.Process of each member that has one
	KnownAssignor  bool  // a guest could lead a classic group with this assignor
	ExpectsMembers bool  // ExpectMembers delays the next assignment
	HoldsRequests  bool  // the test withholds requests, of any client
}

// Guests returns the controls for a group, which has no guests yet.
func (c *Cluster) Guests(group string) *Guests { return &Guests{Group: group, b: c.Embedded()} }

// Hide keeps the guests with these client IDs out of the history and the group's descriptions. Those
// report a rebalance until Close.
func (g *Guests) Hide(clients ...string) {
	// Do fails only if the cluster has closed.
	_ = g.b.Loop.Do(func() { g.endRebalance = g.b.Groups.HideMembers(g.Group, clients) })
}

// Close lets descriptions report the group as stable again. Call it once.
func (g *Guests) Close() {
	if g.endRebalance != nil {
		_ = g.b.Loop.Do(g.endRebalance)
	}
}

// RevealGuests restores the events of hidden guests, for the report of a run that has ended. It uses
// Inspect because the cluster may be closed by then.
func (c *Cluster) RevealGuests() { c.Embedded().Loop.Inspect(c.Embedded().Journal.Reveal) }

// Join adds the guests to the group.
func (g *Guests) Join(specs []GuestSpec) (err error) {
	g.members, err = g.b.Scripts.Add(g.Group, specs)
	return err
}

// Leave makes the guests leave at once.
func (g *Guests) Leave() {
	for _, m := range g.members {
		_ = m.Do((*scripted.Member).Dismiss) // it fails only if the cluster has closed
	}
}

// Facts returns the current facts.
func (g *Guests) Facts() (f GroupFacts) {
	g.b.Loop.Inspect(func() { f = g.facts() })
	return f
}

// Await waits until a condition holds or ctx ends. The condition runs on the control loop.
func (g *Guests) Await(ctx context.Context, cond func(GroupFacts) bool) {
	_ = g.b.Loop.Await(ctx, func() bool { return cond(g.facts()) })
}

func (g *Guests) facts() GroupFacts {
	s, _ := g.b.Groups.State(g.Group)
	f := GroupFacts{
		State: s, Topics: map[string]int{}, KnownAssignor: scripted.AdmitsGuest(s.Assignor),
		ExpectsMembers: g.b.Groups.Expected(g.Group).Waits(), HoldsRequests: len(g.b.Faults.Withholding()) > 0,
	}
	for _, m := range s.Members {
		for _, name := range slices.Concat(m.Subscribed, sorted.Keys(m.Target)) { // a regex has no names
			f.Topics[name] = 0
			if t := g.b.Meta.Load().Topic(name); t != nil {
				f.Topics[name] = len(t.Partitions)
			}
		}
		if owner := g.b.Groups.OwnerOf(g.Group, m.ID); owner != nil {
			f.Processes = append(f.Processes, owner.Handle)
		}
	}
	for _, m := range g.members {
		f.Guests = append(f.Guests, m.StateNow())
	}
	return f
}
