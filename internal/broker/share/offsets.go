package share

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// alterOffsets handles AlterShareGroupOffsets (key 91).
func (m *Manager) alterOffsets(r *transport.Request) (protocol.Response, error) {
	return eventloop.Call(m.Loop, func() protocol.Response { return m.alter(r) })
}

func (m *Manager) alter(r *transport.Request) *kmsg.AlterShareGroupOffsetsResponse {
	req := r.Body.(*kmsg.AlterShareGroupOffsetsRequest)
	resp := m.Groups.Ask(r, req.GroupID).(*kmsg.AlterShareGroupOffsetsResponse)
	for i, topic := range resp.Topics {
		for j, result := range topic.Partitions {
			if start := req.Topics[i].Partitions[j].StartOffset; result.ErrorCode == 0 {
				p := m.ensurePartition(req.GroupID, m.Meta.Load().Partition(topic.Topic, result.Partition))
				p.reset(start)
				m.ownershipOf(req.GroupID).OffsetsSet(topic.Topic)
				p.post(nil, journal.EventStartOffsetSet, fmt.Sprint("offset ", start))
			}
		}
	}
	return resp
}

// SetStartOffsets is AlterShareGroupOffsets without a client. It does nothing and returns false
// unless the group is a share group.
func (m *Manager) SetStartOffsets(group, topic string, offsets map[int32]int64) (code wire.Code, isShare bool) {
	t := kmsg.AlterShareGroupOffsetsRequestTopic{Topic: topic}
	for _, p := range sorted.Keys(offsets) {
		t.Partitions = append(t.Partitions, kmsg.AlterShareGroupOffsetsRequestTopicPartition{Partition: p, StartOffset: offsets[p]})
	}
	req := &kmsg.AlterShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{t}}
	m.Loop.Do(func() {
		node, loaded := m.Groups.NodeOf(group)
		if isShare = loaded && m.Groups.ShardOf(group).IsShareGroup(group); isShare {
			code = wire.Code(m.alter(&transport.Request{NodeID: node, Body: req, Session: &transport.Session{}}).ErrorCode)
		}
	})
	return code, isShare
}

// deleteOffsets handles DeleteShareGroupOffsets (key 92).
func (m *Manager) deleteOffsets(r *transport.Request) (protocol.Response, error) {
	id := r.Body.(*kmsg.DeleteShareGroupOffsetsRequest).GroupID
	return eventloop.Call(m.Loop, func() protocol.Response {
		resp := m.Groups.Ask(r, id)
		m.dropUninitialized(id)
		for _, topic := range resp.(*kmsg.DeleteShareGroupOffsetsResponse).Topics {
			if topic.ErrorCode == 0 {
				m.ownershipOf(id).OffsetsDeleted(topic.Topic)
			}
		}
		return resp
	})
}

// describeOffsets handles DescribeShareGroupOffsets (key 90).
func (m *Manager) describeOffsets(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeShareGroupOffsetsRequest)
	return eventloop.Call(m.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
		for _, g := range req.Groups {
			out := kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: g.GroupID}
			switch node, ok := m.Groups.NodeOf(g.GroupID); {
			case g.Topics != nil:
				for _, t := range g.Topics {
					out.Topics = append(out.Topics, m.describeTopic(g.GroupID, t.Topic, t.Partitions))
				}
			case !ok || node != r.NodeID:
				out.ErrorCode = int16(wire.NotCoordinator)
			default:
				all := m.Groups.ShardOf(g.GroupID).SharePartitions(g.GroupID)
				for _, name := range sorted.Keys(all) {
					out.Topics = append(out.Topics, m.describeTopic(g.GroupID, name, all[name]))
				}
			}
			resp.Groups = append(resp.Groups, out)
		}
		return resp
	})
}

// describeTopic reports the stored state. As in Kafka, its start offset trails the last write.
func (m *Manager) describeTopic(group, name string, partitions []int32) kmsg.DescribeShareGroupOffsetsResponseGroupTopic {
	out, topic := kmsg.DescribeShareGroupOffsetsResponseGroupTopic{Topic: name}, m.Meta.Load().Topic(name)
	if topic != nil {
		out.TopicID = topic.ID
	}
	for _, index := range partitions {
		d := kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{Partition: index, StartOffset: -1, Lag: -1}
		m.inspect(group, name, index, func(p *partition, l metadata.Locked) {
			if s := p.stored; s.exists {
				d.StartOffset, d.LeaderEpoch, d.Lag = s.start, s.leaderEpoch, l.Log().HighWatermark()-s.start-s.complete
			}
		})
		out.Partitions = append(out.Partitions, d)
	}
	return out
}
