package fault

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file lets a Fail rule fail only the resources that it selects.

// failsPart reports whether a Fail rule fails only the resources that it selects, while the rest of
// the request is served.
func failsPart(rule *Rule, r *transport.Request) bool {
	switch {
	case failsRequest(rule, r):
		return false
	case hasSession(r.Key), rule.Topic != "", rule.Partition >= 0:
		return true
	}
	return rule.Group != "" && hasGroupEntries(r)
}

// hidesEntries reports whether a Fail rule's error is at a level of the response above its entries.
// Clients then ignore the errors of those entries.
func hidesEntries(rule *Rule, r *transport.Request) bool {
	if failsDescription(rule, r) {
		return true
	}
	switch code := *rule.Action.Fail; r.Key {
	case wire.Metadata:
		return r.Version >= 13 && !failsPart(rule, r)
	case wire.OffsetFetch, wire.DescribeShareGroupOffsets:
		return protocol.SiblingError(r.Body, &protocol.Resource{}, code) == code
	default:
		return failsRequest(rule, r)
	}
}

// failsRequest reports whether a Fail rule's error applies only to a whole request.
func failsRequest(rule *Rule, r *transport.Request) bool {
	return protocol.FailsRequest(r.Body, *rule.Action.Fail) && !failsPartitionsAsKfake(rule, r.Key)
}

// failsDescription reports whether a rule's error fails a whole request for metadata. Kafka's response then
// describes nothing, not even the brokers.
func failsDescription(rule *Rule, r *transport.Request) bool {
	return listsOnlyTopics(r.Body) && !rule.Forced && protocol.FailsAllEntries(r.Body, *rule.Action.Fail)
}

// narrow returns the rule that decides which entries of a request fail: for Rule.Choose a rule with
// that partition, and otherwise the rule itself.
func (in *Injector) narrow(rule *Rule, req kmsg.Request) *Rule {
	if rule.Choose == nil {
		return rule
	}
	var selected []int32
	protocol.Filter(req, false, func(e *protocol.Resource) bool {
		if e.OfPartition && in.matchesResource(rule, e) {
			selected = append(selected, e.Partition)
		}
		return false
	})
	if len(selected) == 0 {
		return rule
	}
	return &Rule{Topic: rule.Topic, Partition: rule.Choose(selected), Group: rule.Group, Action: rule.Action}
}

// failsWithinTopic reports whether a Fail rule fails one partition in the response to a request
// that lists only topics. Kafka reports such errors per partition.
func failsWithinTopic(rule *Rule, req kmsg.Request) bool {
	return rule.Partition >= 0 && rule.Action.Fail != nil && protocol.AboutLeader(*rule.Action.Fail) && listsOnlyTopics(req)
}

// listsOnlyTopics reports whether the response has results for partitions that the request does not list.
func listsOnlyTopics(req kmsg.Request) bool {
	switch req.(type) {
	case *kmsg.MetadataRequest, *kmsg.DescribeTopicPartitionsRequest:
		return true
	}
	return false
}

// alreadyFailedWithinTopic reports whether earlier rules have already failed every partition that
// rule would fail within a topic.
func alreadyFailedWithinTopic(before []*Rule, rule *Rule, req kmsg.Request) bool {
	return failsWithinTopic(rule, req) && slices.ContainsFunc(before, func(o *Rule) bool {
		return failsWithinTopic(o, req) && o.Partition == rule.Partition && (o.Topic == "" || o.Topic == rule.Topic)
	})
}

// hasGroupEntries reports whether a request has a separate entry for each of several groups.
func hasGroupEntries(r *transport.Request) bool {
	switch r.Key {
	case wire.DescribeGroups, wire.DeleteGroups, wire.ConsumerGroupDescribe,
		wire.ShareGroupDescribe, wire.StreamsGroupDescribe, wire.DescribeShareGroupOffsets:
		return true
	case wire.OffsetFetch:
		return r.Version >= 8
	case wire.FindCoordinator:
		return r.Version >= 4
	}
	return false
}

// codesOf returns a function that gives the rules' error for each entry of a request. If several
// rules reach an entry, the first one wins.
func (in *Injector) codesOf(req kmsg.Request, rules []*Rule) protocol.ResourceError {
	return codesIn(req, rules, in.reachedBy)
}

// codesIn is codesOf, with a function that returns each rule's entries.
func codesIn(req kmsg.Request, rules []*Rule, entriesOf func(*Rule, kmsg.Request) entrySet) protocol.ResourceError {
	sets := make([]entrySet, len(rules))
	for i, rule := range rules {
		sets[i] = entriesOf(rule, req)
	}
	siblingError := map[int]wire.Code{} // the error for a failed entry's siblings, by parent
	cause := map[int]int{}              // the index of the first rule that has caused one
	protocol.Filter(req, false, func(e *protocol.Resource) bool {
		for i, rule := range rules {
			code := protocol.SiblingError(req, e, *rule.Action.Fail)
			first, exists := cause[e.Parent]
			if code != wire.None && (!exists || i < first) && sets[i](e) {
				siblingError[e.Parent], cause[e.Parent] = code, i
			}
		}
		return false
	})
	return func(e *protocol.Resource) wire.Code {
		ofParent := siblingError[e.Parent]
		if ofParent != wire.None && ofParent != wire.OperationNotAttempted {
			return ofParent // the response has no entries beside it
		}
		for i, contains := range sets {
			if contains(e) {
				return *rules[i].Action.Fail
			}
		}
		return ofParent
	}
}

// remainder returns the part of a request that the failing rules leave, or nil. An incremental
// fetch stays whole, because it also reads partitions of its session that it does not list.
func (in *Injector) remainder(r *transport.Request, failing []*Rule) kmsg.Request {
	if incremental(r.Body) {
		if last := failing[len(failing)-1]; last.Topic == "" && last.Partition < 0 {
			return nil
		}
		return r.Body
	}
	// The entries that an error only reaches stay, because later rules may give them the same error.
	codeOf := codesIn(r.Body, failing, in.selectedBy)
	if rest, n := protocol.Filter(r.Body, true, func(e *protocol.Resource) bool { return codeOf(e) == wire.None }); n > 0 {
		return rest
	}
	return nil
}

// FailsItself reports whether an API's handler applies partial errors itself. That is necessary
// where the response depends on more than the listed resources: on a session's partitions, on
// cluster metadata, or on where a page ends.
func FailsItself(key wire.Key) bool {
	return hasSession(key) || key == wire.Metadata || key == wire.DescribeTopicPartitions
}

// handlePartly handles a request of which rules fail a part. It removes the failed entries, handles
// the rest as a request of its own, and merges the errors into the response in request order.
// serving means that fn is the broker's handler.
func (in *Injector) handlePartly(r *transport.Request, fn transport.Handler, serving bool, failing []*Rule) (protocol.Response, error) {
	whole := slices.IndexFunc(failing, func(rule *Rule) bool { return failsDescription(rule, r) })
	switch {
	case whole >= 0:
		return in.ErrorResponse(r, *failing[whole].Action.Fail), nil
	case serving && FailsItself(r.Key):
		r.ResourceError = in.codesOf(r.Body, failing)
		return r.Guard(in.Runner, fn)
	case hasSession(r.Key): // a later rule supplies the whole response
		return r.Guard(in.Runner, fn)
	}
	codeOf := in.codesOf(r.Body, failing)
	var codes []wire.Code // the distinct errors, in request order
	rest := *r
	var left int
	rest.Body, left = protocol.Filter(r.Body, true, func(e *protocol.Resource) bool {
		code := codeOf(e)
		if code != wire.None && !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
		return code == wire.None
	})
	switch {
	case len(codes) == 0: // the selected resources no longer exist
		return r.Guard(in.Runner, fn)
	case left == 0 && len(codes) == 1:
		return in.ErrorResponse(r, codes[0]), nil
	}
	resp := r.Body.ResponseKind()
	if left > 0 {
		result, err := rest.Guard(in.Runner, fn)
		r.Throttle = rest.Throttle
		if err != nil {
			return nil, err
		}
		served, ok := result.(kmsg.Response)
		if !ok {
			return result, nil // a Produce with acks=0
		}
		resp = served
	}
	for _, code := range codes {
		failed := *r
		failed.Body, _ = protocol.Filter(r.Body, false, func(e *protocol.Resource) bool { return codeOf(e) == code })
		protocol.Merge(resp, in.ErrorResponse(&failed, code).(kmsg.Response), in.ErrorResponse(r, code).(kmsg.Response))
	}
	return resp, nil
}

// hasSession reports whether an API's requests advance a session, even if all partitions fail.
func hasSession(key wire.Key) bool {
	return key == wire.Fetch || key == wire.ShareFetch || key == wire.ShareAcknowledge
}

// incremental reports whether a request also reads partitions that it does not list.
func incremental(req kmsg.Request) bool {
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		return req.SessionEpoch > 0
	case *kmsg.ShareFetchRequest:
		return req.ShareSessionEpoch > 0
	}
	return false
}
