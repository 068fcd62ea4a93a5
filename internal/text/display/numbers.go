package display

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Numbers returns a member's number among the members of its supervised process, which all have the
// process's name. It returns 0 for a member that needs no number.
type Numbers func(group, member string) int

// NoNumbers is the Numbers of a cluster without processes.
func NoNumbers(string, string) int { return 0 }

// Label adds a member's number to its name, as in "worker#2".
func (n Numbers) Label(group, member, name string) string {
	if number := n(group, member); number > 0 && name != "" {
		return fmt.Sprintf("%s#%d", name, number)
	}
	return name
}

// Member returns a member with its label as its ClientID. The result is only for display.
func (n Numbers) Member(group string, m model.MemberState) model.MemberState {
	m.ClientID = n.Label(group, m.ID, m.ClientID)
	return m
}

// Group applies Member to a copy of a group's members. If any has a number, it sorts them by name
// and number, because the order of their member IDs may be random.
func (n Numbers) Group(s model.State) model.State {
	if !slices.ContainsFunc(s.Members, func(m model.MemberState) bool { return n(s.ID, m.ID) > 0 }) {
		return s
	}
	s.Members = sorted.CopyFunc(s.Members, func(a, b model.MemberState) int {
		return cmp.Or(cmp.Compare(a.ClientID, b.ClientID), cmp.Compare(n(s.ID, a.ID), n(s.ID, b.ID)), cmp.Compare(a.ID, b.ID))
	})
	for i, m := range s.Members {
		s.Members[i] = n.Member(s.ID, m)
	}
	return s
}

// LabelAdvice is for a test that has copied a label from a message and uses it as a name.
const LabelAdvice = "a number only labels a member: use the name of its process, or its member ID"

// IsLabel reports whether a name is the label of a member that has a number.
func (n Numbers) IsLabel(s model.State, name string) bool {
	return slices.ContainsFunc(s.Members, func(m model.MemberState) bool {
		return m.ClientID != name && n.Label(s.ID, m.ID, m.ClientID) == name
	})
}
