package classic

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
)

// Describe handles DescribeGroups (key 15). A group that is missing or of another type is Dead.
func (co *Coordinator) Describe(c model.Command, req *kmsg.DescribeGroupsRequest) {
	resp := req.ResponseKind().(*kmsg.DescribeGroupsResponse)
	for _, id := range req.Groups {
		resp.Groups = append(resp.Groups, co.describe(id, req))
	}
	co.ctx.Reply(c.Ticket, resp)
}

func (co *Coordinator) describe(id string, req *kmsg.DescribeGroupsRequest) kmsg.DescribeGroupsResponseGroup {
	out := kmsg.NewDescribeGroupsResponseGroup()
	out.Group, out.State = id, string(stateDead)
	visible, g := co.groups.ForRead(id) != nil, co.Group(id)
	switch {
	case visible && g != nil:
		g.describe(&out)
	case req.Version < 6:
	case visible:
		out.ErrorCode, out.ErrorMessage = membership.WrongGroupType(id, "classic").Wire()
	default:
		out.ErrorCode, out.ErrorMessage = membership.GroupNotFound(id).Wire()
	}
	if req.IncludeAuthorizedOperations && out.ErrorCode == errcode.None {
		out.AuthorizedOperations = response.AllGroupOperations
	}
	return out
}

func (g *Group) describe(out *kmsg.DescribeGroupsResponseGroup) {
	stable := g.state == stateStable
	out.State, out.ProtocolType = string(g.state), g.protocolType
	if stable {
		out.Protocol = names.OrEmpty(g.protocol)
	}
	for _, m := range g.order {
		rm := kmsg.NewDescribeGroupsResponseGroupMember()
		rm.MemberID, rm.InstanceID, rm.ClientID, rm.ClientHost = m.id, m.instanceID, m.clientID, m.clientHost
		rm.MemberAssignment = m.assignment
		if stable {
			rm.ProtocolMetadata = m.metadata(g.protocol)
		}
		out.Members = append(out.Members, rm)
	}
}

// Listing returns what ListGroups reports.
func (g *Group) Listing() directory.Listing {
	return directory.Listing{GroupType: "classic", ProtocolType: g.protocolType, State: string(g.state)}
}

// Epoch returns the generation.
func (g *Group) Epoch() int32 { return g.generation }

// Empty reports whether the group is in the state Empty.
func (g *Group) Empty() bool { return g.state == stateEmpty }

// HasMember reports whether a member has this ID. A pending ID does not count.
func (g *Group) HasMember(id string) bool { return g.members[id] != nil }

// Snapshot returns the group's part of a State.
func (g *Group) Snapshot() model.State {
	s := model.State{
		Protocol: "classic", Type: g.protocolType, State: string(g.state), Epoch: g.generation,
		Assignor: names.OrEmpty(g.protocol), Leader: g.leader,
		PendingMembers: sorted.Keys(g.pending),
	}
	for _, m := range g.order {
		s.Members = append(s.Members, g.memberState(m))
	}
	return s
}

func (g *Group) memberState(m *member) model.MemberState {
	s := model.MemberState{
		ID: m.id, ClientID: m.clientID, DescribedClientID: m.clientID, Host: m.clientHost,
		InstanceID: names.OrEmpty(m.instanceID), State: "Joined", Protocol: "classic", Epoch: g.generation,
		Assignment: m.assignment, LastHeartbeat: m.lastHeartbeat,
	}
	if m.session.Running() {
		s.SessionDeadline = m.session.At()
	}
	switch {
	case m.join != nil:
		s.ParkedIn, s.State = "join", "Joining"
	case m.sync != nil:
		s.ParkedIn, s.State = "sync", "Syncing"
	}
	if m.syncing && m.join == nil && g.state != statePreparing {
		s.State = "Syncing" // even if the leader's assignment is stored, the member has not received it
	}
	if g.protocolType == subscription.ProtocolType {
		g.decodePartitions(&s, m)
	}
	return s
}

// decodePartitions reads a consumer's subscription and assignment into its state.
func (g *Group) decodePartitions(s *model.MemberState, m *member) {
	s.Owned, _ = subscription.AssignedPartitions(m.assignment)
	s.Target = s.Owned
	metadata := m.metadata(g.protocol)
	if g.protocol == nil && len(m.protocols) > 0 {
		metadata = m.protocols[0].Metadata
	}
	if topics, err := subscription.Topics(metadata); err == nil {
		sorted.Sort(topics)
		s.Subscribed = topics
	}
	if !m.revokes {
		return
	}
	for topic, partitions := range subscription.OwnedPartitions(metadata) {
		for _, p := range partitions {
			if !slices.Contains(s.Owned[topic], p) {
				if s.Revoking == nil {
					s.Revoking = make(map[string][]int32)
				}
				s.Revoking[topic] = append(s.Revoking[topic], p)
			}
		}
	}
}
