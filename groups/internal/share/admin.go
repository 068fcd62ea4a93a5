package share

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
)

// Describe handles ShareGroupDescribe (key 77).
func (co *Coordinator) Describe(c model.Command, req *kmsg.ShareGroupDescribeRequest) {
	resp := response.Reject(req, errcode.None).(*kmsg.ShareGroupDescribeResponse)
	for i := range resp.Groups {
		out := &resp.Groups[i]
		g, err := find(co, out.GroupID)
		if err != nil {
			out.ErrorCode, out.ErrorMessage = err.Wire()
			continue
		}
		out.GroupState, out.GroupEpoch, out.AssignmentEpoch, out.Assignor = g.Listing().State, g.GroupEpoch, g.AssignmentEpoch, assignorName
		if req.IncludeAuthorizedOperations {
			out.AuthorizedOperations = response.AllGroupOperations
		}
		for _, m := range g.Ordered() {
			out.Members = append(out.Members, g.describeMember(m))
		}
	}
	co.Ctx.Reply(c.Ticket, resp)
}

func (g *group) describeMember(m *member) kmsg.ShareGroupDescribeResponseGroupMember {
	out := kmsg.ShareGroupDescribeResponseGroupMember{
		MemberID: m.ID, RackID: m.attributes.RackID, MemberEpoch: m.Epoch, ClientID: m.ClientID, ClientHost: m.ClientHost,
		SubscribedTopicNames: m.attributes.Topics,
	}
	for _, tp := range m.assigned {
		if t, ok := g.Ctx.Metadata.TopicByID(tp.TopicID); ok {
			out.Assignment.TopicPartitions = append(out.Assignment.TopicPartitions,
				kmsg.ShareGroupDescribeResponseGroupMemberAssignmentTopicPartition{TopicID: t.ID, Topic: t.Name, Partitions: tp.Partitions})
		}
	}
	return out
}

// editTopics changes the initialized partitions of an empty share group.
func editTopics(co *Coordinator, id string, find func(*Coordinator, string) (*group, *effects.Error), edit func(map[[16]byte]records.ShareTopic)) *effects.Error {
	if id == "" || len(id) > membership.MaxNameBytes {
		return effects.Errorf(errcode.InvalidGroupID, "The group ID is invalid.")
	}
	g, err := find(co, id)
	if err != nil {
		return err
	}
	if !g.Empty() {
		return effects.Errorf(errcode.NonEmptyGroup, "The group is not empty.")
	}
	topics := maps.Collect(maps.All(g.initialized))
	edit(topics)
	return co.Ctx.TryWrite(g.topicsRecord(topics))
}

// AlterOffsets handles AlterShareGroupOffsets (key 91). The response has the order of the
// request. The driver then sets the start offsets of the partitions that have no error.
func (co *Coordinator) AlterOffsets(c model.Command, req *kmsg.AlterShareGroupOffsetsRequest) {
	resp := req.ResponseKind().(*kmsg.AlterShareGroupOffsetsResponse)
	err := editTopics(co, req.GroupID, ensureGroup, func(topics map[[16]byte]records.ShareTopic) {
		added := map[[16]byte][]int32{}
		for _, rt := range req.Topics {
			t, _ := co.Ctx.Metadata.Topic(rt.Topic)
			out := kmsg.AlterShareGroupOffsetsResponseTopic{Topic: rt.Topic, TopicID: t.ID}
			for _, rp := range rt.Partitions {
				p := kmsg.AlterShareGroupOffsetsResponseTopicPartition{Partition: rp.Partition}
				if rp.Partition < 0 || rp.Partition >= t.Partitions {
					p.ErrorCode, p.ErrorMessage = effects.Errorf(errcode.UnknownTopicOrPartition, "The partition does not exist.").Wire()
				} else {
					added[t.ID] = append(added[t.ID], rp.Partition)
				}
				out.Partitions = append(out.Partitions, p)
			}
			resp.Topics = append(resp.Topics, out)
		}
		for id, partitions := range added {
			all := append(partitions, topics[id].Partitions...)
			sorted.Sort(all)
			t, _ := co.Ctx.Metadata.TopicByID(id)
			topics[id] = records.ShareTopic{ID: id, Name: t.Name, Partitions: slices.Compact(all)}
		}
	})
	if err != nil {
		resp.Topics = nil
		resp.ErrorCode, resp.ErrorMessage = err.Wire()
	}
	co.Ctx.Reply(c.Ticket, resp)
}

// DeleteOffsets handles DeleteShareGroupOffsets (key 92). The driver then deletes the
// state of the topics that have no error.
func (co *Coordinator) DeleteOffsets(c model.Command, req *kmsg.DeleteShareGroupOffsetsRequest) {
	resp := req.ResponseKind().(*kmsg.DeleteShareGroupOffsetsResponse)
	err := editTopics(co, req.GroupID, find, func(topics map[[16]byte]records.ShareTopic) {
		for _, rt := range req.Topics {
			out := kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: rt.Topic}
			if t, _ := co.Ctx.Metadata.Topic(rt.Topic); len(topics[t.ID].Partitions) > 0 {
				out.TopicID = t.ID
				delete(topics, t.ID)
			} else {
				out.ErrorCode, out.ErrorMessage = effects.Errorf(errcode.UnknownTopicOrPartition, "The group has no offsets for this topic.").Wire()
			}
			resp.Topics = append(resp.Topics, out)
		}
	})
	if err != nil {
		resp.Topics = nil
		resp.ErrorCode, resp.ErrorMessage = err.Wire()
	}
	co.Ctx.Reply(c.Ticket, resp)
}
