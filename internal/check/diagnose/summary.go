package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// MaxMembers is how many members of a group a message lists.
const MaxMembers = 40

// Summary describes a group, one line per member. In a large group, unsettled members come first.
func Summary(s groups.State) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s protocol, epoch %d, %s%s", s.State, s.Protocol, s.Epoch, textfmt.Count(len(s.Members), "member"), Held(s))
	if s.State == groupstate.PreparingRebalance && !groupstate.ShowsJoins(s) {
		b.WriteString("; a real cluster does not show for which of them the rebalance waits")
	}
	listed := s.Members
	if len(listed) > MaxMembers {
		listed = slices.Clone(listed)
		sorted.Stable(listed, func(x, y groups.MemberState) int { return -cmp.Compare(urgency(x), urgency(y)) })
		listed = listed[:MaxMembers]
	}
	for _, m := range listed {
		fmt.Fprintf(&b, "\n    %s: epoch %d, %s", MemberLabel(m), m.Epoch, Owns(s, m))
		if groupstate.SamePartitions(m.Owned, nil) && len(m.Subscribed) > 0 {
			fmt.Fprintf(&b, ", subscribes to %s", subscribedText(m.Subscribed))
		}
		if patternUnmatched(m) {
			fmt.Fprintf(&b, ", subscribes to /%s/", display.Name(m.SubscribedRegex))
		}
		if len(m.Revoking) > 0 {
			fmt.Fprintf(&b, ", must revoke %s", timeline.Partitions(m.Revoking))
		}
		if m.Protocol != groupstate.Classic && !groupstate.SamePartitions(m.Owned, m.Target) {
			fmt.Fprintf(&b, ", target %s", timeline.Partitions(m.Target))
		}
		b.WriteString(Waiting(s, m))
	}
	if more := len(s.Members) - len(listed); more > 0 {
		fmt.Fprintf(&b, "\n    … and %d more", more)
	}
	return b.String()
}

// patternUnmatched reports whether a member subscribes by pattern and has nothing to read.
func patternUnmatched(m groups.MemberState) bool {
	return m.SubscribedRegex != "" && groupstate.SamePartitions(m.Owned, nil) && groupstate.SamePartitions(m.Target, nil)
}

// Owns describes a member's partitions. Protocol types other than "consumer" are opaque.
func Owns(s groups.State, m groups.MemberState) string {
	if m.Protocol == groupstate.Classic && s.Type != "consumer" && len(m.Assignment) > 0 {
		return fmt.Sprintf("was assigned %d bytes, of the protocol type %q: no partitions are known", len(m.Assignment), s.Type)
	}
	return "owns " + timeline.Partitions(m.Owned)
}

func subscribedText(topics []string) string {
	var names []string
	for _, topic := range topics[:min(len(topics), textfmt.MaxItems)] {
		names = append(names, display.Name(topic))
	}
	if more := len(topics) - textfmt.MaxItems; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), more)
	}
	return strings.Join(names, ", ")
}

// Held returns a clause about the holds that block the group, or "".
func Held(s groups.State) string {
	if len(s.HeldAt) == 0 {
		return ""
	}
	return fmt.Sprintf(", blocked at the test's hold of %v", s.HeldAt)
}

// Waiting returns a clause about what a member waits for or keeps others waiting for, or "".
func Waiting(s groups.State, m groups.MemberState) string {
	switch {
	case m.ParkedIn != "":
		return ", waits in " + m.ParkedIn
	case !groupstate.ShowsJoins(s):
	case s.State == groupstate.PreparingRebalance:
		return ", has not rejoined: the others are waiting for it"
	case s.State == groupstate.CompletingRebalance && m.ID == s.Leader:
		return ", is the leader and has not sent the assignment: the others are waiting for it"
	}
	return ""
}

func urgency(m groups.MemberState) int {
	if groupstate.Unsettled(m) {
		return 1
	}
	return 0
}

// MemberLabel names a member by its client ID and, if it has one, its instance ID.
func MemberLabel(m groups.MemberState) string {
	name := m.ClientID
	if name == "" {
		name = m.ID
	}
	label := display.Name(name)
	if m.InstanceID != "" && m.InstanceID != name {
		label += " (instance " + display.Name(m.InstanceID) + ")"
	}
	return label
}

// HasMember reports whether a client ID, instance ID or member ID belongs to a member.
func HasMember(s groups.State, name string) bool { return len(MembersNamed(s, name)) > 0 }

// MembersNamed is display.MembersNamed, and tries the other form of a client's name in a scope.
func MembersNamed(s groups.State, name string) []groups.MemberState {
	named, scope := display.MembersNamed(s, name), journal.ScopeOf(s.ID)
	if len(named) > 0 || scope == "" {
		return named
	}
	other := display.OtherName(scope, name)
	return slices.DeleteFunc(display.MembersNamed(s, other), func(m groups.MemberState) bool { return m.ClientID != other })
}
