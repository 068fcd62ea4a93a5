package share

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// results are the partitions of a ShareFetch response.
type results map[partitionKey]*result

type result struct {
	kmsg.ShareFetchResponseTopicPartition
	batches [][]byte
}

func (rs results) of(key partitionKey) *result {
	if rs[key] == nil {
		rs[key] = &result{}
	}
	return rs[key]
}

func (r *result) add(got sharepartition.Acquisition) {
	r.batches = got.Batches
	for _, a := range got.Ranges {
		r.AcquiredRecords = append(r.AcquiredRecords,
			kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{FirstOffset: a.First, LastOffset: a.Last, DeliveryCount: int16(a.Count)})
	}
}

func (rs results) response(s *session, r *transport.Request) *wire.ShareFetchResponse {
	resp := &wire.ShareFetchResponse{}
	var topics []kmsg.ShareFetchResponseTopic
	var hints leaderHints
	for _, key := range slices.SortedFunc(maps.Keys(rs), partitionKey.compare) {
		if len(topics) == 0 || topics[len(topics)-1].TopicID != key.topicID {
			topics = append(topics, kmsg.ShareFetchResponseTopic{TopicID: key.topicID})
		}
		topic, p := &topics[len(topics)-1], rs[key]
		p.Partition, p.CurrentLeader = key.index, hints.add(s.m, r, key, wire.Code(p.ErrorCode))
		topic.Partitions = append(topic.Partitions, p.ShareFetchResponseTopicPartition)
		resp.Records = append(resp.Records, p.batches)
	}
	resp.Head = kmsg.ShareFetchResponse{
		Version: r.Version, AcquisitionLockTimeoutMillis: concurrent.Load(&s.g.config).lockMillis(), Topics: topics, NodeEndpoints: hints,
	}
	return resp
}

// leaderHints are the brokers to which a response redirects the client (KIP-951).
type leaderHints []kmsg.ShareFetchResponseNodeEndpoint

// add returns the leader to report with a partition's error, and notes its address.
func (h *leaderHints) add(m *Manager, r *transport.Request, key partitionKey, code wire.Code) (leader kmsg.ShareFetchResponseTopicPartitionCurrentLeader) {
	if code != wire.NotLeaderOrFollower && code != wire.FencedLeaderEpoch {
		return leader
	}
	snapshot := m.Meta.Load()
	leader.LeaderID, leader.LeaderEpoch = -1, -1
	if p := snapshot.TopicByID(key.topicID).Partition(key.index); p != nil {
		state := p.State.Load()
		leader.LeaderID, leader.LeaderEpoch = state.Leader, state.Epoch
	}
	listed := slices.ContainsFunc(*h, func(n kmsg.ShareFetchResponseNodeEndpoint) bool { return n.NodeID == leader.LeaderID })
	if b := snapshot.Broker(leader.LeaderID); b != nil && b.Alive && !listed {
		host, port := r.BrokerAddr(b)
		*h = append(*h, kmsg.ShareFetchResponseNodeEndpoint{NodeID: b.ID, Host: host, Port: port, Rack: protocol.Optional(b.Rack)})
	}
	return leader
}
