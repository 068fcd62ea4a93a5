package diagnose

import (
	"fmt"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Group diagnoses one consumer group.
type Group struct {
	Cluster
	id string
}

// Group returns the diagnoses of a group, which need not exist.
func (c Cluster) Group(id string) Group { return Group{c, id} }

// label names a member in a message.
func (g Group) label(m groups.MemberState) string {
	return MemberLabel(display.Numbers(g.Broker.Groups.MemberNumber).Member(g.id, m))
}

// library returns the library of one of the group's clients, or nil if that is not certain.
func (g Group) library(client string) *clientprofile.Library {
	return g.Broker.Journal.Clients.Library(g.id, client)
}

// UnknownMember reports whether the group has members, and none of them has or has replaced this name.
func (g Group) UnknownMember(name string) bool {
	f := g.facts(g.Broker.Journal.History(g.id))
	return len(f.state.Members) > 0 && !HasMember(f.state, name) && g.successor(f.state, name, f.departures()[display.Bounded(name)]) == ""
}

// UnmetExpectation describes an ExpectMembers that the group has not met. It returns "" for an empty
// group, which has a more basic problem.
func (g Group) UnmetExpectation() string {
	var s groups.State
	var e groupcontrol.Expectation
	g.Broker.Loop.Inspect(func() {
		s, _ = g.Broker.Groups.State(g.id)
		e = g.Broker.Groups.Expected(g.id)
	})
	switch n := len(s.Members); {
	case n >= e.N || n == 0:
		return ""
	case e.Missed == "":
		return fmt.Sprintf("ExpectMembers(%d) is still waiting, there %s", e.N, are(n, "member"))
	}
	return fmt.Sprintf("ExpectMembers(%d) was missed, %s", e.N, e.Missed)
}

func are(n int, thing string) string {
	if n == 1 {
		return "is 1 " + thing
	}
	return "are " + textfmt.Count(n, thing)
}
