package display

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// MembersNamed are the members that a name may mean: the one of this member id, or else those of this instance id or with this client id of who speaks for them.
func MembersNamed(s model.State, name string) (called []model.MemberState) {
	for _, m := range s.Members {
		switch {
		case m.ID == name:
			return []model.MemberState{m}
		case m.InstanceID == name && name != "", m.ClientID == name:
			called = append(called, m)
		}
	}
	return called
}

// NameCounts counts how many members each name fits: their client ids, instance ids and member ids.
func NameCounts(s model.State) map[string]int {
	called := map[string]int{}
	for _, m := range s.Members {
		called[m.ClientID]++
		if m.InstanceID != m.ClientID {
			called[m.InstanceID]++
		}
		if m.ID != m.ClientID && m.ID != m.InstanceID {
			called[m.ID]++ // in the consumer protocol it is the client's choice
		}
	}
	return called
}

// UnknownMember is NoMember with a hint if another client has replaced the named one.
func UnknownMember(s model.State, name string, n Numbers) error {
	err := NoMember(s, name, n)
	if heir, ok := Successor(s, name); ok {
		err = fmt.Errorf("%w; client %[2]q has taken the place of client %[3]q: name it %[2]q", err, heir.ClientID, name)
	}
	return err
}

// AmbiguousMember returns the error for a name that matches several members. It lists them.
func AmbiguousMember(group, name string, named []model.MemberState, advice string) error {
	return fmt.Errorf("group %q has %d members %q: %s: %s", group, len(named), name, advice, memberList(named, fullLabel))
}

// NoMember returns the error for a name that matches no member. It lists the members.
func NoMember(s model.State, name string, n Numbers) error {
	list := "it has none"
	if shown := n.Group(s); len(s.Members) > 0 {
		list = "it has " + memberList(shown.Members, MemberLabels(shown))
	}
	if n.IsLabel(s, name) {
		list += "; " + LabelAdvice
	}
	return fmt.Errorf("group %q has no member %q by client id, instance id or member id; %s", s.ID, name, list)
}

// memberList lists members; of many the first ones.
func memberList(members []model.MemberState, label func(model.MemberState) string) string {
	all := make([]string, len(members))
	for i, m := range members {
		all[i] = label(m)
	}
	sorted.Sort(all)
	all, more := First(all)
	return strings.Join(all, ", ") + more
}

// MemberLabels is how messages name a group's members in words by which the test may name them, too: the client id and the instance id or the start of the member id, as a timeline does; and
// of one whose name fits another, or that has none, the whole member id.
func MemberLabels(s model.State) func(model.MemberState) string {
	called := NameCounts(s)
	return func(m model.MemberState) string {
		switch {
		case m.ClientID == "" || called[m.ClientID] > 1 || m.InstanceID != "" && called[m.InstanceID] > 1:
			return fullLabel(m)
		case m.InstanceID != "" && m.InstanceID != m.ClientID:
			return fmt.Sprintf("%s (instance %s)", Name(m.ClientID), Name(m.InstanceID))
		case m.ID == m.ClientID:
			return Name(m.ClientID)
		}
		return fmt.Sprintf("%s (%s)", Name(m.ClientID), ShortID(m.ID, cmp.Or(m.DescribedClientID, m.ClientID)))
	}
}

// fullLabel is every name of a member.
func fullLabel(m model.MemberState) string {
	label := fmt.Sprintf("%s (client %q", Name(m.ID), Bounded(m.ClientID))
	if m.InstanceID != "" {
		label += fmt.Sprintf(", instance %q", Bounded(m.InstanceID))
	}
	return label + ")"
}

// Successor is the member whose place was that of a client of this name, as Kafka goes on to call it; ok is false where there is none.
func Successor(s model.State, name string) (heir model.MemberState, ok bool) {
	for _, m := range s.Members {
		if m.DescribedClientID == name && m.ClientID != name && name != "" {
			return m, true
		}
	}
	return model.MemberState{}, false
}
