package consumer

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Tests and simulations use this file. The broker does not.

// DurableState returns all of the group's durable state as text. A replay must reproduce it.
func (g *Group) DurableState() string {
	var b strings.Builder
	text := func(s *string) string {
		if s == nil {
			return "null"
		}
		return strconv.Quote(*s)
	}
	fmt.Fprintf(&b, "  consumer epoch %d hash %d target %d at %d\n", g.groupEpoch, g.metadataHash, g.assignmentEpoch, g.assignedAt)
	for _, id := range g.order {
		m := g.members[id]
		fmt.Fprintf(&b, "  %s %s %s %s %s %v /%s/ %d %s", id, text(m.instanceID), text(m.rackID),
			m.clientID, m.clientHost, m.topics, m.regex, m.rebalanceTimeoutMs, text(m.assignor))
		if m.usesClassic() {
			fmt.Fprintf(&b, " classic %d %q", m.classic.SessionTimeoutMs, m.classic.Protocols)
		}
		fmt.Fprintf(&b, " epoch %d before %d %s assigned %v pending %v target %v\n",
			m.Epoch, m.Previous, m.State, m.Assigned, m.Pending, g.orderedTarget(id))
	}
	for _, regex := range sorted.Keys(g.regexes) {
		fmt.Fprintf(&b, "  /%s/ %+v\n", regex, *g.regexes[regex])
	}
	return b.String()
}

// Assignment returns a member's current assignment and its target. ok is false for an unknown member.
func (g *Group) Assignment(memberID string) (current reconcile.Assignment, target assignors.Partitions, ok bool) {
	if m := g.members[memberID]; m != nil {
		return m.Assignment, g.target[memberID], true
	}
	return current, nil, false
}

// CheckInvariants returns an error if a partition has two owners or an index is wrong.
func (g *Group) CheckInvariants() (err error) {
	want := g.newGroup(g.id)
	for regex, r := range g.regexes {
		want.setRegex(regex, r)
	}
	type partition struct {
		topic  assignors.TopicID
		number int32
	}
	owners := make(map[partition]string)
	for _, id := range g.order {
		m := g.members[id]
		want.setAttributes(id, m.attributes)
		want.setAssignment(want.members[id], m.Assignment)
		for _, set := range []reconcile.Ownership{m.Assigned, m.Pending} {
			set.Each(func(topic assignors.TopicID, p, _ int32) {
				if other, taken := owners[partition{topic, p}]; taken {
					err = fmt.Errorf("partition %x-%d has two owners, %s and %s", topic, p, other, id)
				}
				owners[partition{topic, p}] = id
			})
		}
	}
	static := maps.Clone(g.static) // it may also have the old instance IDs of members
	maps.DeleteFunc(static, func(instanceID, _ string) bool { _, ok := want.static[instanceID]; return !ok })
	for name, same := range map[string]bool{
		"order":            slices.Equal(g.order, want.order),
		"static":           maps.Equal(static, want.static),
		"owners":           maps.EqualFunc(g.owners, want.owners, maps.Equal),
		"topicUsers":       maps.Equal(g.topicUsers, want.topicUsers),
		"regexTopics":      maps.Equal(g.regexTopics, want.regexTopics),
		"regexUsers":       maps.Equal(g.regexUsers, want.regexUsers),
		"votes":            maps.Equal(g.votes, want.votes),
		"classicMembers":   g.classicMembers == want.classicMembers,
		"classicProtocols": maps.Equal(g.classicProtocols, want.classicProtocols),
		"stableAt":         maps.Equal(g.stableAt, want.stableAt),
	} {
		if !same {
			return fmt.Errorf("index %s of group %s is wrong: the indexes are %+v, and should be %+v", name, g.id, g.indexes, want.indexes)
		}
	}
	return err
}
