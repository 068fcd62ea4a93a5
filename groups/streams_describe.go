package groups

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/streams"
)

// streamsGroupDescribe handles StreamsGroupDescribe (key 89).
func (s *Shard) streamsGroupDescribe(c Command, req *kmsg.StreamsGroupDescribeRequest) {
	resp := Refuse(req, errNone).(*kmsg.StreamsGroupDescribeResponse)
	for i := range resp.Groups {
		out := &resp.Groups[i]
		g, err := s.streamsGroup(out.Group)
		if err != nil {
			out.ErrorCode, out.ErrorMessage = err.wire()
			continue
		}
		out.State, out.Epoch, out.AssignmentEpoch, out.Topology = g.stateName(), g.groupEpoch, g.assignmentEpoch, g.describeTopology(s)
		if req.IncludeAuthorizedOperations {
			out.AuthorizedOperations = groupOperations
		}
		for _, m := range g.ordered() {
			out.Members = append(out.Members, m.describe())
		}
	}
	s.reply(c.Ticket, resp)
}

func (g *streamsGroup) describeTopology(s *Shard) *kmsg.StreamsGroupDescribeResponseGroupTopology {
	out := &kmsg.StreamsGroupDescribeResponseGroupTopology{
		Epoch: g.topology.Epoch, Subtopologies: []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{},
	}
	for _, sub := range g.topology.Subtopologies {
		if l := g.layout(s); l.Ready() && g.stored.ValidatedTopology == g.topology.Epoch {
			sub.StateChangelogTopics, sub.RepartitionSourceTopics = l.Sized(sub.StateChangelogTopics), l.Sized(sub.RepartitionSourceTopics)
		}
		out.Subtopologies = append(out.Subtopologies, kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{
			SubtopologyID: sub.SubtopologyID, SourceTopics: sub.SourceTopics, RepartitionSinkTopics: sub.RepartitionSinkTopics,
			StateChangelogTopics: sub.StateChangelogTopics, RepartitionSourceTopics: sub.RepartitionSourceTopics,
		})
	}
	return out
}

func (m *streamsMember) describe() kmsg.StreamsGroupDescribeResponseGroupMember {
	a := m.attributes
	out := kmsg.StreamsGroupDescribeResponseGroupMember{
		MemberID: m.id, MemberEpoch: m.epoch, RackID: a.RackID, ClientID: a.ClientID, ClientHost: a.ClientHost,
		TopologyEpoch: a.TopologyEpoch, ProcessID: a.ProcessID,
		Assignment: describeTasks(m.current.Assigned), TargetAssignment: describeTasks(m.target),
	}
	if a.Endpoint != nil {
		out.UserEndpoint = &kmsg.StreamsGroupDescribeResponseGroupMemberUserEndpoint{Host: a.Endpoint.Host, Port: a.Endpoint.Port}
	}
	for _, t := range a.Tags {
		out.ClientTags = append(out.ClientTags, kmsg.StreamsGroupDescribeResponseGroupMemberClientTag{Key: t.Key, Value: t.Value})
	}
	return out
}

func describeTasks(t streams.Tasks) kmsg.StreamsAssignment {
	return kmsg.StreamsAssignment{ActiveTasks: t[streams.Active].Wire(), StandbyTasks: t[streams.Standby].Wire(), WarmupTasks: []kmsg.TaskIDs{}}
}

// endpoints lists the partitions behind each member's endpoint, for interactive queries.
func (g *streamsGroup) endpoints(s *Shard) []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint {
	list, layout := []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{}, g.layout(s)
	for _, m := range g.ordered() {
		if m.attributes.Endpoint == nil {
			continue
		}
		e := kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{UserEndpoint: *m.attributes.Endpoint}
		active, standby := layout.PartitionsOf(m.current.Assigned[streams.Active]), layout.PartitionsOf(m.current.Assigned[streams.Standby])
		for _, topic := range sortedNames(active) {
			e.ActivePartitions = append(e.ActivePartitions,
				kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointActivePartition{Topic: topic, Partitions: active[topic]})
		}
		for _, topic := range sortedNames(standby) {
			e.StandbyPartitions = append(e.StandbyPartitions,
				kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointStandbyPartition{Topic: topic, Partitions: standby[topic]})
		}
		list = append(list, e)
	}
	return list
}

func (g *streamsGroup) snapshot(s *Shard, _ *group) State {
	state, layout := g.state(g.stateName(), streamsTaskAssignor), g.layout(s)
	topics, stale := sortedNames(layout.Readers), g.basis(s) != g.stored
	for _, m := range g.ordered() {
		ms := g.memberState(m.base())
		ms.Subscribed, ms.Target = topics, layout.PartitionsOf(m.target[streams.Active])
		ms.Owned, ms.Revoking = layout.PartitionsOf(m.current.Assigned[streams.Active]), layout.PartitionsOf(m.current.Revoking[streams.Active])
		ms.ProcessID = m.attributes.ProcessID
		ms.ActiveTasks, ms.StandbyTasks = taskNames(m.current.Assigned[streams.Active]), taskNames(m.current.Assigned[streams.Standby])
		switch {
		case m.current.Phase == streams.Unrevoked:
			ms.State = "UnrevokedTasks"
		case m.current.Phase == streams.Unreleased:
			ms.State = "UnreleasedTasks"
		case stale:
			ms.State = "Syncing"
		}
		state.Members = append(state.Members, ms)
	}
	return state
}

// taskNames returns the tasks as Kafka Streams prints them.
func taskNames(tasks streams.Set) (names []string) {
	for _, t := range tasks.Sorted() {
		names = append(names, fmt.Sprintf("%s_%d", t.Subtopology, t.Partition))
	}
	return names
}
