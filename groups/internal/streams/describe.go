package streams

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
)

// descriptionNotStored is the status of every topology description in a Kafka without a plug-in
// that stores them (KIP-1331).
const descriptionNotStored = 1

// Describe handles StreamsGroupDescribe (key 89).
func (co *Coordinator) Describe(c model.Command, req *kmsg.StreamsGroupDescribeRequest) {
	resp := response.Reject(req, errcode.None).(*kmsg.StreamsGroupDescribeResponse)
	for i := range resp.Groups {
		out := &resp.Groups[i]
		g, err := find(co, out.Group)
		if err != nil {
			out.ErrorCode, out.ErrorMessage = err.Wire()
			continue
		}
		out.State, out.Epoch, out.AssignmentEpoch, out.Topology = g.stateName(), g.GroupEpoch, g.AssignmentEpoch, g.describeTopology()
		if req.Version >= 1 {
			out.AssignorName = kmsg.StringPtr("sticky")
		}
		if req.IncludeTopologyDescription {
			out.TopologyDescriptionStatus = descriptionNotStored
		}
		if req.IncludeAuthorizedOperations {
			out.AuthorizedOperations = response.AllGroupOperations
		}
		for _, m := range g.Ordered() {
			out.Members = append(out.Members, m.describe())
		}
	}
	co.Ctx.Reply(c.Ticket, resp)
}

func (g *group) describeTopology() *kmsg.StreamsGroupDescribeResponseGroupTopology {
	out := &kmsg.StreamsGroupDescribeResponseGroupTopology{
		Epoch: g.topology.Epoch, Subtopologies: []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{},
	}
	for _, sub := range g.topology.Subtopologies {
		if l := g.layout(); l.Ready() && g.stored.ValidatedTopology == g.topology.Epoch {
			sub.StateChangelogTopics, sub.RepartitionSourceTopics = l.Sized(sub.StateChangelogTopics), l.Sized(sub.RepartitionSourceTopics)
		}
		out.Subtopologies = append(out.Subtopologies, kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{
			SubtopologyID: sub.SubtopologyID, SourceTopics: sub.SourceTopics, RepartitionSinkTopics: sub.RepartitionSinkTopics,
			StateChangelogTopics: sub.StateChangelogTopics, RepartitionSourceTopics: sub.RepartitionSourceTopics,
		})
	}
	return out
}

func (m *member) describe() kmsg.StreamsGroupDescribeResponseGroupMember {
	a := m.attributes
	out := kmsg.StreamsGroupDescribeResponseGroupMember{
		MemberID: m.ID, MemberEpoch: m.Epoch, RackID: a.RackID, ClientID: a.ClientID, ClientHost: a.ClientHost,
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

func describeTasks(t Tasks) kmsg.StreamsAssignment {
	return kmsg.StreamsAssignment{ActiveTasks: t[Active].Wire(), StandbyTasks: t[Standby].Wire(), WarmupTasks: []kmsg.TaskIDs{}}
}

// endpoints lists the partitions behind each member's endpoint, for interactive queries.
func (g *group) endpoints() []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint {
	list, layout := []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{}, g.layout()
	for _, m := range g.Ordered() {
		if m.attributes.Endpoint == nil {
			continue
		}
		e := kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{UserEndpoint: *m.attributes.Endpoint}
		active, standby := layout.PartitionsOf(m.current.Assigned[Active]), layout.PartitionsOf(m.current.Assigned[Standby])
		for _, topic := range sorted.Keys(active) {
			e.ActivePartitions = append(e.ActivePartitions,
				kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointActivePartition{Topic: topic, Partitions: active[topic]})
		}
		for _, topic := range sorted.Keys(standby) {
			e.StandbyPartitions = append(e.StandbyPartitions,
				kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointStandbyPartition{Topic: topic, Partitions: standby[topic]})
		}
		list = append(list, e)
	}
	return list
}

func (g *group) Snapshot() model.State {
	state, layout := g.State(g.stateName(), assignorName), g.layout()
	topics, stale := sorted.Keys(layout.Readers), g.basis() != g.stored
	for _, m := range g.Ordered() {
		ms := g.MemberState(m)
		ms.Subscribed, ms.Target = topics, layout.PartitionsOf(m.target[Active])
		ms.Owned, ms.Revoking = layout.PartitionsOf(m.current.Assigned[Active]), layout.PartitionsOf(m.current.Revoking[Active])
		ms.ProcessID = m.attributes.ProcessID
		ms.ActiveTasks, ms.StandbyTasks = taskNames(m.current.Assigned[Active]), taskNames(m.current.Assigned[Standby])
		switch {
		case m.current.Phase == Unrevoked:
			ms.State = "UnrevokedTasks"
		case m.current.Phase == Unreleased:
			ms.State = "UnreleasedTasks"
		case stale:
			ms.State = "Syncing"
		}
		state.Members = append(state.Members, ms)
	}
	return state
}

// taskNames returns the tasks as Kafka Streams prints them.
func taskNames(tasks Set) (list []string) {
	for _, t := range tasks.Sorted() {
		list = append(list, fmt.Sprintf("%s_%d", t.Subtopology, t.Partition))
	}
	return list
}
