package fault

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// How a Fail rule fails only what it names.

// failsPart reports whether a Fail rule fails only what it names, while the rest of the request is served.
func failsPart(rule *Rule, r *transport.Request) bool {
	switch {
	case protocol.FailsRequest(r.Body, *rule.Action.Fail):
		return false
	case hasSession(r.Key), rule.Topic != "", rule.Partition >= 0:
		return true
	}
	return rule.Group != "" && groupsApart(r)
}

// failsInside reports whether a Fail rule fails a partition of a request that names only topics, since Kafka has its error at each partition of the response.
func failsInside(rule *Rule, req kmsg.Request) bool {
	if rule.Partition < 0 || rule.Action.Fail == nil || !protocol.AboutLeader(*rule.Action.Fail) {
		return false
	}
	switch req.(type) {
	case *kmsg.MetadataRequest, *kmsg.DescribeTopicPartitionsRequest:
		return true
	}
	return false
}

// failedInside reports whether rules before this one fail all that it fails inside of a topic.
func failedInside(before []*Rule, rule *Rule, req kmsg.Request) bool {
	return failsInside(rule, req) && slices.ContainsFunc(before, func(o *Rule) bool {
		return failsInside(o, req) && o.Partition == rule.Partition && (o.Topic == "" || o.Topic == rule.Topic)
	})
}

// groupsApart reports whether a request has an entry for each of several groups.
func groupsApart(r *transport.Request) bool {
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

// codesOf is what rules make of the entries of a request; of several that name the same the first one counts.
func (in *Injector) codesOf(req kmsg.Request, rules []*Rule) protocol.ResourceError {
	named := func(e *protocol.Resource) wire.Code {
		for _, rule := range rules {
			if in.matchesResource(rule, e) && (e.OfPartition || !failsInside(rule, req)) {
				return *rule.Action.Fail
			}
		}
		return wire.None
	}
	beside := map[int]wire.Code{} // by parent
	protocol.Filter(req, false, func(e *protocol.Resource) bool {
		if code := named(e); code != wire.None && beside[e.Parent] == wire.None {
			beside[e.Parent] = protocol.SiblingError(req, e, code)
		}
		return false
	})
	return func(e *protocol.Resource) wire.Code {
		if code := named(e); code != wire.None {
			return code
		}
		return beside[e.Parent]
	}
}

// leftBy is what rules that fail parts leave of a request, nil for nothing. An incremental Fetch stays whole, since it is also about partitions of its
// session that it doesn't name.
func (in *Injector) leftBy(r *transport.Request, failing []*Rule) kmsg.Request {
	if incremental(r.Body) {
		if last := failing[len(failing)-1]; last.Topic == "" && last.Partition < 0 {
			return nil
		}
		return r.Body
	}
	codeOf := in.codesOf(r.Body, failing)
	if rest, n := protocol.Filter(r.Body, true, func(e *protocol.Resource) bool { return codeOf(e) == wire.None }); n > 0 {
		return rest
	}
	return nil
}

// FailsItself reports whether an API's handler puts errors of a part into its response by itself, since that depends on more than the request names: on what a session
// has, on what is told of the cluster beside the topics, on where a page ends.
func FailsItself(key wire.Key) bool {
	return hasSession(key) || key == wire.Metadata || key == wire.DescribeTopicPartitions
}

// handlePartly handles a request of which rules fail a part: what they name is taken out, the rest is handled as if it were all, and then the
// errors are put into the response at the places that they have in the request. serving tells that fn serves the request, not the test.
func (in *Injector) handlePartly(r *transport.Request, fn transport.Handler, serving bool, failing []*Rule) (protocol.Response, error) {
	switch {
	case serving && FailsItself(r.Key):
		r.ResourceError = in.codesOf(r.Body, failing)
		return r.Guard(in.Runner, fn)
	case hasSession(r.Key): // a rule after these answers for the whole of it
		return r.Guard(in.Runner, fn)
	}
	codeOf := in.codesOf(r.Body, failing)
	var codes []wire.Code // that are answered, in the order of the request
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
	case len(codes) == 0: // what the rules named is gone by now
		return r.Guard(in.Runner, fn)
	case left == 0 && len(codes) == 1:
		return in.ErrorResponse(r, codes[0]), nil
	}
	resp := r.Body.ResponseKind()
	if left > 0 {
		ans, err := rest.Guard(in.Runner, fn)
		r.Throttle = rest.Throttle
		if err != nil {
			return nil, err
		}
		served, ok := ans.(kmsg.Response)
		if !ok {
			return ans, nil // a Produce with acks=0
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
