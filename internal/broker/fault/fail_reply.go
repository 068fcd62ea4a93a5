package fault

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// failsAfterHandling reports whether a rule lets a request take effect before it fails it. For a
// Fetch, FailReply is Fail: its only effect is on its session, which must record the error, or the
// next incremental response would leave out what the client has not received.
func failsAfterHandling(a *Action, key wire.Key) bool {
	return a.Applied && key != wire.Fetch
}

// failReply puts a rule's error into the response to a request that has taken effect.
func (w *ruleRun) failReply(rule *Rule, result protocol.Response) (protocol.Response, error) {
	r, code := w.r, *rule.Action.Fail
	w.in.noteRule(rule, r, "handled, then failed with "+code.String())
	if wire.NoAcks(r.Body) {
		return nil, errNoAcksFailed
	}
	resp := protocol.MessageOf(result, r.Version)
	if resp == nil { // swallowed
		return result, nil
	}
	if !failsPart(rule, r) || failsDescription(rule, r) {
		return w.in.ErrorResponse(r, code), nil
	}
	resp = copyResponse(resp) // it may share memory with the broker
	codeOf := w.in.codesOf(r.Body, []*Rule{rule})
	if failsWithinTopic(rule, r.Body) {
		w.failPartitions(resp, codeOf)
		return resp, nil
	}
	var codes []wire.Code
	protocol.Filter(r.Body, false, func(e *protocol.Resource) bool {
		if c := codeOf(e); c != wire.None && !slices.Contains(codes, c) {
			codes = append(codes, c)
		}
		return false
	})
	for _, c := range codes {
		failed := *r
		failed.Body, _ = protocol.Filter(r.Body, false, func(e *protocol.Resource) bool { return codeOf(e) == c })
		protocol.Overlay(resp, protocol.MessageOf(w.in.ErrorResponse(&failed, c), r.Version))
	}
	return resp, nil
}

// failPartitions fails partitions in the response to a request that lists only topics.
func (w *ruleRun) failPartitions(resp kmsg.Response, codeOf protocol.ResourceError) {
	fail := func(topic [16]byte, name *string, partition int32, errorCode *int16, leader *int32) {
		if name == nil {
			return
		}
		code := codeOf(&protocol.Resource{OfTopic: true, Topic: *name, ID: topic, OfPartition: true, Partition: partition})
		if code != wire.None {
			*errorCode = int16(code)
		}
		if code != wire.None && code != wire.ReplicaNotAvailable {
			*leader = -1
		}
	}
	switch resp := resp.(type) {
	case *kmsg.MetadataResponse:
		for _, t := range resp.Topics {
			for i := range t.Partitions {
				p := &t.Partitions[i]
				fail(t.TopicID, t.Topic, p.Partition, &p.ErrorCode, &p.Leader)
			}
		}
	case *kmsg.DescribeTopicPartitionsResponse:
		for _, t := range resp.Topics {
			for i := range t.Partitions {
				p := &t.Partitions[i]
				fail(t.TopicID, t.Topic, p.Partition, &p.ErrorCode, &p.LeaderID)
			}
		}
	}
}

var errNoAcksFailed = transport.NoResponse("a Produce with acks=0 was failed by the test: Kafka closes the connection")
