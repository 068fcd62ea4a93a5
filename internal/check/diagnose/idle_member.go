package diagnose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// idleReason explains why a member of a settled group has no partitions. In such a group, the
// coordinator's assignment is what the clients own. It returns "" if there was nothing to assign, or
// if a sole member has yet to notice a new topic.
func (g Group) idleReason(s groups.State, m groups.MemberState) string {
	if pattern := m.SubscribedRegex; pattern != "" {
		return fmt.Sprintf("its pattern /%s/ matches %s, and the group has %s",
			display.Name(pattern), textfmt.Count(g.matchingPartitions(pattern), "partition"), textfmt.Count(len(s.Members), "member"))
	}
	var partitions int
	var unowned []string
	allTooSmall := true // each topic has fewer partitions than readers
	readers := map[string]bool{}
	for _, name := range m.Subscribed {
		t := g.Broker.Meta.Load().Topic(name)
		if t == nil {
			continue
		}
		ids, missing := readersOf(s, name, len(t.Partitions))
		for _, id := range ids {
			readers[id] = true
		}
		if len(missing) > 0 {
			unowned = append(unowned, display.Name(name)+" "+textfmt.Ranges(missing))
		}
		partitions += len(t.Partitions)
		allTooSmall = allTooSmall && len(t.Partitions) < len(ids)
	}
	switch {
	case partitions == 0 || len(s.Members) == 1:
		return ""
	case len(unowned) > 0:
		return "the assignment gives " + strings.Join(textfmt.Few(unowned, "topics"), ", ") + " to no member"
	case partitions < len(readers):
		who := fmt.Sprintf("the group has %d members", len(readers))
		if len(readers) < len(s.Members) {
			who = fmt.Sprintf("%d members read its topics", len(readers))
		}
		return fmt.Sprintf("%s and the subscription has %s; add partitions or run fewer consumers", who, textfmt.Count(partitions, "partition"))
	case s.Assignor == "range" && allTooSmall:
		return "the assignor gave it none; the range assignor needs a topic with as many partitions as there are members"
	}
	return "the assignor gave its topics' partitions to other members"
}

// readersOf returns the members that subscribe to a topic or own part of it, and those of its n
// partitions that have no owner.
func readersOf(s groups.State, topic string, n int) (members []string, unowned []int32) {
	owned := map[int32]bool{}
	for _, m := range s.Members {
		for _, p := range m.Owned[topic] {
			owned[p] = true
		}
		if len(m.Owned[topic]) > 0 || slices.Contains(m.Subscribed, topic) {
			members = append(members, m.ID)
		}
	}
	for p := range int32(n) {
		if !owned[p] {
			unowned = append(unowned, p)
		}
	}
	return members, unowned
}
