package groups

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/records"
)

// shareGroupDescribe handles ShareGroupDescribe (key 77).
func (s *Shard) shareGroupDescribe(c Command, req *kmsg.ShareGroupDescribeRequest) {
	resp := Refuse(req, errNone).(*kmsg.ShareGroupDescribeResponse)
	for i := range resp.Groups {
		out := &resp.Groups[i]
		g, err := s.shareGroup(out.GroupID)
		if err != nil {
			out.ErrorCode, out.ErrorMessage = err.wire()
			continue
		}
		out.GroupState, out.GroupEpoch, out.AssignmentEpoch, out.Assignor = g.listing().state, g.groupEpoch, g.assignmentEpoch, shareAssignor
		if req.IncludeAuthorizedOperations {
			out.AuthorizedOperations = groupOperations
		}
		for _, m := range g.ordered() {
			out.Members = append(out.Members, m.describe(s))
		}
	}
	s.reply(c.Ticket, resp)
}

func (m *shareMember) describe(s *Shard) kmsg.ShareGroupDescribeResponseGroupMember {
	out := kmsg.ShareGroupDescribeResponseGroupMember{
		MemberID: m.id, RackID: m.attributes.RackID, MemberEpoch: m.epoch, ClientID: m.clientID, ClientHost: m.clientHost,
		SubscribedTopicNames: m.attributes.Topics,
	}
	for _, tp := range m.assigned {
		if t, ok := s.meta.TopicByID(tp.TopicID); ok {
			out.Assignment.TopicPartitions = append(out.Assignment.TopicPartitions,
				kmsg.ShareGroupDescribeResponseGroupMemberAssignmentTopicPartition{TopicID: t.ID, Topic: t.Name, Partitions: tp.Partitions})
		}
	}
	return out
}

// editShareTopics changes the initialized partitions of an empty share group.
func (s *Shard) editShareTopics(id string, find func(string) (*shareGroup, *apiError), edit func(map[[16]byte]records.ShareTopic)) *apiError {
	if id == "" || len(id) > maxKeyString {
		return reject(errInvalidGroupID, "The group ID is invalid.")
	}
	g, err := find(id)
	if err != nil {
		return err
	}
	if !g.empty() {
		return reject(errNonEmptyGroup, "The group is not empty.")
	}
	topics := maps.Collect(maps.All(g.initialized))
	edit(topics)
	return s.store(g.topicsRecord(s, topics))
}

// alterShareGroupOffsets handles AlterShareGroupOffsets (key 91). The response has the order of the
// request. The driver then sets the start offsets of the partitions that have no error.
func (s *Shard) alterShareGroupOffsets(c Command, req *kmsg.AlterShareGroupOffsetsRequest) {
	resp := req.ResponseKind().(*kmsg.AlterShareGroupOffsetsResponse)
	err := s.editShareTopics(req.GroupID, s.ensureShareGroup, func(topics map[[16]byte]records.ShareTopic) {
		added := map[[16]byte][]int32{}
		for _, rt := range req.Topics {
			t, _ := s.meta.Topic(rt.Topic)
			out := kmsg.AlterShareGroupOffsetsResponseTopic{Topic: rt.Topic, TopicID: t.ID}
			for _, rp := range rt.Partitions {
				p := kmsg.AlterShareGroupOffsetsResponseTopicPartition{Partition: rp.Partition}
				if rp.Partition < 0 || rp.Partition >= t.Partitions {
					p.ErrorCode, p.ErrorMessage = reject(errUnknownTopicOrPartition, "The partition does not exist.").wire()
				} else {
					added[t.ID] = append(added[t.ID], rp.Partition)
				}
				out.Partitions = append(out.Partitions, p)
			}
			resp.Topics = append(resp.Topics, out)
		}
		for id, partitions := range added {
			all := append(partitions, topics[id].Partitions...)
			slices.Sort(all)
			topics[id] = records.ShareTopic{ID: id, Name: s.topicName(id), Partitions: slices.Compact(all)}
		}
	})
	if err != nil {
		resp.Topics = nil
		resp.ErrorCode, resp.ErrorMessage = err.wire()
	}
	s.reply(c.Ticket, resp)
}

// deleteShareGroupOffsets handles DeleteShareGroupOffsets (key 92). The driver then deletes the
// state of the topics that have no error.
func (s *Shard) deleteShareGroupOffsets(c Command, req *kmsg.DeleteShareGroupOffsetsRequest) {
	resp := req.ResponseKind().(*kmsg.DeleteShareGroupOffsetsResponse)
	err := s.editShareTopics(req.GroupID, s.shareGroup, func(topics map[[16]byte]records.ShareTopic) {
		for _, rt := range req.Topics {
			out := kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: rt.Topic}
			if t, _ := s.meta.Topic(rt.Topic); len(topics[t.ID].Partitions) > 0 {
				out.TopicID = t.ID
				delete(topics, t.ID)
			} else {
				out.ErrorCode, out.ErrorMessage = reject(errUnknownTopicOrPartition, "The group has no offsets for this topic.").wire()
			}
			resp.Topics = append(resp.Topics, out)
		}
	})
	if err != nil {
		resp.Topics = nil
		resp.ErrorCode, resp.ErrorMessage = err.wire()
	}
	s.reply(c.Ticket, resp)
}
