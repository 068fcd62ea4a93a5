package coordinator

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// This file keeps the members that a search has added out of a group's descriptions. Their partitions
// then seem to have no owner, so the group is described as rebalancing. The group protocol itself is
// unchanged: a leader must see every member.

type hiddenMembers struct {
	clients    []string
	rebalances int // the calls of HideMembers that have not ended
}

// HideMembers omits the members with these client IDs from the history and from the group's
// descriptions. Those report a rebalance until end is called and the members are gone. Both functions
// run on the loop.
func (co *Groups) HideMembers(group string, clients []string) (end func()) {
	if co.hidden == nil {
		co.hidden = map[string]*hiddenMembers{}
	}
	if co.hidden[group] == nil {
		co.hidden[group] = &hiddenMembers{}
	}
	h := co.hidden[group]
	h.clients = append(h.clients, clients...)
	for _, client := range clients {
		co.Journal.Hide(client)
	}
	h.rebalances++
	return func() { h.rebalances-- }
}

func (h *hiddenMembers) has(m groups.MemberState) bool { return slices.Contains(h.clients, m.ClientID) }

// visibleState returns the name to report for a group's state.
func (co *Groups) visibleState(group, state string) string {
	h := co.hidden[group]
	if h == nil || state != groupstate.Stable {
		return state
	}
	switch s, _ := co.State(group); {
	case h.rebalances == 0 && !slices.ContainsFunc(s.Members, h.has):
		return state
	case s.Protocol == groupstate.Classic:
		return groupstate.PreparingRebalance
	}
	return groupstate.Reconciling
}

// Visible returns a snapshot without its hidden members. It runs on the loop.
func (co *Groups) Visible(s groups.State) groups.State {
	h := co.hidden[s.ID]
	if h == nil {
		return s
	}
	isHiddenID := func(member string) bool { // a classic member's ID begins with its client ID
		return slices.ContainsFunc(h.clients, func(client string) bool { return strings.HasPrefix(member, client) })
	}
	s.State = co.visibleState(s.ID, s.State)
	s.Members = slices.DeleteFunc(slices.Clone(s.Members), h.has)
	s.PendingMembers = slices.DeleteFunc(slices.Clone(s.PendingMembers), isHiddenID)
	if isHiddenID(s.Leader) {
		s.Leader = ""
	}
	return s
}

func (co *Groups) hideInClassicGroup(g *kmsg.DescribeGroupsResponseGroup) {
	h := co.hidden[g.Group]
	if h == nil {
		return
	}
	g.Members = slices.DeleteFunc(g.Members, func(m kmsg.DescribeGroupsResponseGroupMember) bool {
		return slices.Contains(h.clients, m.ClientID)
	})
	if g.State = co.visibleState(g.Group, g.State); g.State != groupstate.Stable {
		g.Protocol = "" // Kafka reports the protocol and its metadata only for a stable group
		for i := range g.Members {
			g.Members[i].ProtocolMetadata = nil
		}
	}
}

func (co *Groups) hideInConsumerGroup(g *kmsg.ConsumerGroupDescribeResponseGroup) {
	if h := co.hidden[g.Group]; h != nil {
		g.State = co.visibleState(g.Group, g.State)
		g.Members = slices.DeleteFunc(g.Members, func(m kmsg.ConsumerGroupDescribeResponseGroupMember) bool {
			return slices.Contains(h.clients, m.ClientID)
		})
	}
}
