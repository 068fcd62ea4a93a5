package main

import (
	"encoding/binary"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// brokerState is what one broker's responses have revealed so far in a sequence. Brokers with
// equivalent responses have states of the same shape: the nth member of a group has a different ID on
// each, but is the same member. One generator (gen) therefore makes the same request for both.
type brokerState struct {
	prefix    string // of every name in the sequence
	topics    []string
	ids       map[string][16]byte  // of topics
	members   map[string][]*member // by group
	producers map[string]*producer // by transactional ID, or "idempotent" for a producer without one
	session   struct{ id, epoch int32 }
	created   map[string]bool // the keys are the topics that may have been created
	deleted   map[string]bool // topics
	// minSession is the shortest session timeout that a classic member may have, in milliseconds.
	minSession int32
}

type producer struct {
	id    int64
	epoch int16
	next  map[partition]int32 // sequence numbers
}

type partition struct {
	topic string
	index int32
}

func newBrokerState(prefix string) *brokerState {
	return &brokerState{
		prefix:    prefix,
		ids:       map[string][16]byte{},
		members:   map[string][]*member{},
		producers: map[string]*producer{},
		created:   map[string]bool{},
		deleted:   map[string]bool{},
	}
}

// update stores the parts of a response that later requests are generated from.
func (s *brokerState) update(request kmsg.Request, response kmsg.Response) {
	switch resp := response.(type) {
	case *kmsg.CreateTopicsResponse:
		s.afterCreateTopics(resp)
	case *kmsg.MetadataResponse:
		s.afterMetadata(resp)
	case *kmsg.DeleteTopicsResponse:
		s.afterDeleteTopics(resp)
	case *kmsg.JoinGroupResponse:
		s.afterJoinGroup(request.(*kmsg.JoinGroupRequest), resp)
	case *kmsg.SyncGroupResponse:
		s.afterSyncGroup(request.(*kmsg.SyncGroupRequest), resp)
	case *kmsg.HeartbeatResponse:
		req := request.(*kmsg.HeartbeatRequest)
		s.applyGroupError(req.Group, req.MemberID, resp.ErrorCode)
	case *kmsg.LeaveGroupResponse:
		s.afterLeaveGroup(request.(*kmsg.LeaveGroupRequest), resp)
	case *kmsg.ConsumerGroupHeartbeatResponse:
		s.afterConsumerHeartbeat(request.(*kmsg.ConsumerGroupHeartbeatRequest), resp)
	case *kmsg.InitProducerIDResponse:
		s.afterInitProducerID(request.(*kmsg.InitProducerIDRequest), resp)
	case *kmsg.EndTxnResponse:
		s.afterEndTxn(request.(*kmsg.EndTxnRequest), resp)
	case *kmsg.ProduceResponse:
		s.afterProduce(request.(*kmsg.ProduceRequest), resp)
	case *kmsg.FetchResponse:
		s.afterFetch(request.(*kmsg.FetchRequest), resp)
	}
}

func (s *brokerState) afterCreateTopics(resp *kmsg.CreateTopicsResponse) {
	for _, t := range resp.Topics {
		s.created[t.Topic] = s.created[t.Topic] || t.ErrorCode == 0
		if t.ErrorCode == 0 && t.TopicID != [16]byte{} {
			s.ids[t.Topic] = t.TopicID
		}
	}
}

func (s *brokerState) afterMetadata(resp *kmsg.MetadataResponse) {
	for _, t := range resp.Topics {
		if t.Topic == nil {
			continue
		}
		if t.ErrorCode == 0 && t.TopicID != [16]byte{} {
			s.ids[*t.Topic] = t.TopicID
		}
		if strings.HasPrefix(*t.Topic, s.prefix) { // despite an error, the broker may be creating it
			s.created[*t.Topic] = true
		}
	}
}

func (s *brokerState) afterDeleteTopics(resp *kmsg.DeleteTopicsResponse) {
	for _, t := range resp.Topics {
		if t.ErrorCode == 0 && t.Topic != nil {
			s.deleted[*t.Topic] = true
		}
	}
}

func (s *brokerState) afterInitProducerID(req *kmsg.InitProducerIDRequest, resp *kmsg.InitProducerIDResponse) {
	if resp.ErrorCode != 0 {
		return
	}
	name := "idempotent"
	if req.TransactionalID != nil {
		name = *req.TransactionalID
	}
	s.producers[name] = &producer{resp.ProducerID, resp.ProducerEpoch, map[partition]int32{}}
}

// afterEndTxn stores the producer's new epoch. From v5 on, every transaction has its own.
func (s *brokerState) afterEndTxn(req *kmsg.EndTxnRequest, resp *kmsg.EndTxnResponse) {
	hasNewEpoch := resp.ErrorCode == 0 && resp.Version >= 5 && resp.ProducerID >= 0
	if hasNewEpoch && s.producers[req.TransactionalID] != nil {
		s.producers[req.TransactionalID] = &producer{resp.ProducerID, resp.ProducerEpoch, map[partition]int32{}}
	}
}

// afterProduce advances the sequence numbers of the producers whose batches were stored.
func (s *brokerState) afterProduce(req *kmsg.ProduceRequest, resp *kmsg.ProduceResponse) {
	stored := map[partition]bool{} // the response may have another order than the request
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			stored[partition{s.topicName(t.Topic, t.TopicID), p.Partition}] = p.ErrorCode == 0
		}
	}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			target := partition{s.topicName(t.Topic, t.TopicID), p.Partition}
			if stored[target] && len(p.Records) >= batchHeader {
				s.advanceSequence(target, p.Records)
			}
		}
	}
}

// advanceSequence sets the next sequence number of the producer of a stored batch.
func (s *brokerState) advanceSequence(target partition, batch []byte) {
	producerID := int64(binary.BigEndian.Uint64(batch[atProducerID:]))
	sequence := int32(binary.BigEndian.Uint32(batch[atSequence:]))
	lastDelta := int32(binary.BigEndian.Uint32(batch[atLastDelta:]))
	for _, p := range s.producers {
		if p.id == producerID && sequence >= 0 {
			p.next[target] = sequence + 1 + lastDelta
		}
	}
}

// afterFetch tracks the fetch session. Sessions exist from v7 on.
func (s *brokerState) afterFetch(req *kmsg.FetchRequest, resp *kmsg.FetchResponse) {
	if resp.ErrorCode != 0 || resp.Version < 7 {
		return
	}
	switch {
	case req.SessionEpoch == 0:
		s.session.id, s.session.epoch = resp.SessionID, 1
	case req.SessionEpoch > 0 && req.SessionID == s.session.id:
		s.session.epoch = req.SessionEpoch + 1
	}
}

// topicName returns the name of a topic that a message identifies by name or by ID.
func (s *brokerState) topicName(name string, id [16]byte) string {
	for known, knownID := range s.ids {
		if knownID == id {
			return known
		}
	}
	return name
}
