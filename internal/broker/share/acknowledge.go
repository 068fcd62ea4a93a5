package share

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/sharepartition"
)

const closedByMember = "the member closed its share session"

// shareAcknowledge handles ShareAcknowledge (key 79).
func (m *Manager) shareAcknowledge(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ShareAcknowledgeRequest)
	key, valid := keyOf(r.NodeID, req.GroupID, req.MemberID)
	if !valid {
		return protocol.ErrorResponse(req, wire.InvalidRequest), nil
	}
	if req.ShareSessionEpoch == epochOpen {
		return protocol.ErrorResponse(req, wire.InvalidShareSessionEpoch), nil
	}
	s, code := m.resume(key, req.ShareSessionEpoch)
	if s == nil {
		return protocol.ErrorResponse(req, code), nil
	}
	defer s.mu.Unlock()
	resp := req.ResponseKind().(*kmsg.ShareAcknowledgeResponse)
	resp.AcquisitionLockTimeoutMillis = concurrent.Load(&s.g.config).lockMillis()
	var hints leaderHints
	for _, topic := range req.Topics {
		out := kmsg.ShareAcknowledgeResponseTopic{TopicID: topic.TopicID}
		for _, p := range topic.Partitions {
			key := partitionKey{topic.TopicID, p.Partition}
			code, message := s.acknowledge(r, key, acksOf(p.AcknowledgementBatches), req.IsRenewAck)
			out.Partitions = append(out.Partitions, kmsg.ShareAcknowledgeResponseTopicPartition{
				Partition: p.Partition, ErrorCode: int16(code), ErrorMessage: message,
				CurrentLeader: kmsg.ShareAcknowledgeResponseTopicPartitionCurrentLeader(hints.add(m, r, key, code)),
			})
		}
		resp.Topics = append(resp.Topics, out)
	}
	for _, n := range hints {
		resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.ShareAcknowledgeResponseNodeEndpoint(n))
	}
	if req.ShareSessionEpoch == epochClose {
		s.close(closedByMember)
	}
	return resp, nil
}

type wireAck = kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch

func acksOf[B wireAck | kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch](batches []B) []sharepartition.Ack {
	acks := make([]sharepartition.Ack, len(batches))
	for i := range batches {
		b := wireAck(batches[i])
		acks[i] = sharepartition.Ack{First: b.FirstOffset, Last: b.LastOffset, Types: b.AcknowledgeTypes}
	}
	return acks
}

// acknowledge applies the acknowledgements for one partition. It requires s.mu.
func (s *session) acknowledge(r *transport.Request, key partitionKey, acks []sharepartition.Ack, mayRenew bool) (wire.Code, *string) {
	renews := func(a sharepartition.Ack) bool { return slices.Contains(a.Types, sharepartition.AckRenew) }
	source, code := s.source(r, key)
	switch {
	case code != wire.None || len(acks) == 0:
		return code, nil
	case !mayRenew && slices.ContainsFunc(acks, renews):
		return wire.InvalidRequest, nil
	case s.m.storageFails():
		return wire.KafkaStorageError, nil
	}
	p, _ := s.lock(source)
	if p != nil {
		defer p.mu.Unlock()
	}
	if p == nil || p.state == nil { // Kafka uses this error after a leader change, too
		return wire.UnknownTopicOrPartition, protocol.Message("This broker has not loaded the share-partition.")
	}
	var err error
	p.change(s, "the member released them", func() (u sharepartition.Update) {
		u, err = p.state.Acknowledge(s.m.Clock.Now(), s.member, acks)
		p.recordAccepted(s, u.Ranges)
		return u
	})
	switch p.armTimer(); {
	case err != nil:
		return p.rejectAcks(s, acks, err)
	case s.m.storageFails():
		return wire.KafkaStorageError, nil
	}
	return wire.None, nil
}

// recordAccepted passes the records that a member has accepted to the ledger. It requires p.mu.
func (p *partition) recordAccepted(s *session, changed []sharepartition.Range) {
	var accepted []ledger.Span
	for _, r := range changed {
		if r.State == sharepartition.Acknowledged {
			accepted = append(accepted, spanOf(r))
		}
	}
	if accepted == nil {
		return
	}
	tp := ledger.TopicPartition{Topic: p.source.Topic, Partition: p.source.Index}
	p.source.WithLock(func(l metadata.Locked) {
		p.m.Groups.Ledger().Accepted(p.group.id, s.client, tp, &p.source.Deliveries, l.LedgerView(), accepted)
	})
}

func (p *partition) rejectAcks(s *session, acks []sharepartition.Ack, err error) (wire.Code, *string) {
	code, message := wire.InvalidRecordState, protocol.Message(err.Error())
	if errors.Is(err, sharepartition.ErrMalformed) {
		code, message = wire.InvalidRequest, nil
	} else if errors.Is(err, sharepartition.ErrBeyondWindow) {
		code = wire.InvalidRequest
	}
	offsets := offsetsText(sharepartition.Range{First: acks[0].First, Last: acks[len(acks)-1].Last})
	p.post(s, journal.EventRejected, fmt.Sprintf("the acknowledgement of %s failed with %s: %v", offsets, code, err))
	return code, message
}
