package authz

import (
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// step is one check of a rule. It responds by itself or calls c.next.
type step func(c *call) (protocol.Response, error)

// onCluster requires an operation on the cluster.
func onCluster(op acl.Operation, alternatives ...acl.Action) step {
	return func(c *call) (protocol.Response, error) { return c.require(cluster(op), alternatives...) }
}

// onGroup requires an operation on the request's only group.
func onGroup(op acl.Operation) step {
	return func(c *call) (protocol.Response, error) { return c.require(group(op, wire.GroupOf(c.Body))) }
}

// onTransaction requires Write on the request's transactional ID.
func onTransaction(c *call) (protocol.Response, error) {
	id := reflect.ValueOf(c.Body).Elem().FieldByName("TransactionalID").String()
	return c.require(transactionalID(acl.Write, id))
}

// allTopics rejects the whole request unless op is allowed on all the topics that names returns.
func allTopics[R kmsg.Request](op acl.Operation, names func(R) []string) step {
	return func(c *call) (protocol.Response, error) {
		if !c.needTopics(op, names(c.Body.(R))) {
			return rejection(c.Body, wire.TopicAuthorizationFailed), nil
		}
		return c.next()
	}
}

// needTopics is need for several topics. It checks them all, so that each denial is reported.
func (c *call) needTopics(op acl.Operation, names []string) bool {
	allowed := true
	for _, name := range names {
		allowed = c.need(topic(op, name)) && allowed
	}
	return allowed
}

// eachTopic rejects the topics on which op is not allowed, and serves the others.
func eachTopic(op acl.Operation, alternatives ...acl.Action) step {
	return func(c *call) (protocol.Response, error) {
		return c.split(func(e *protocol.Resource) wire.Code {
			if name, known := c.topicName(e.Topic, e.ID); e.OfTopic && known {
				return c.check(topic(op, name), alternatives...)
			}
			return wire.None
		})
	}
}

// eachGroup rejects the groups on which op is not allowed, and serves the others.
func eachGroup(op acl.Operation) step {
	return func(c *call) (protocol.Response, error) {
		return c.split(func(e *protocol.Resource) wire.Code { return c.check(group(op, e.Group)) })
	}
}

// after edits the response, to hide what the principal may not see.
func after[R kmsg.Response](edit func(*call, R)) step {
	return func(c *call) (protocol.Response, error) {
		resp, err := c.next()
		if typed, ok := resp.(R); ok && err == nil {
			edit(c, typed)
		}
		return resp, err
	}
}

// split serves the entries for which decide returns no error and adds the errors of the others.
// It calls decide once for each entry, in the order of the request.
func (c *call) split(decide func(*protocol.Resource) wire.Code) (protocol.Response, error) {
	var verdicts, codes []wire.Code
	allowed, left := protocol.Filter(c.Body, true, func(e *protocol.Resource) bool {
		code := decide(e)
		verdicts = append(verdicts, code)
		if code != wire.None && !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
		return code == wire.None
	})
	if len(codes) == 0 {
		return c.next()
	}
	merged := c.Body.ResponseKind()
	if left > 0 || c.Key == wire.OffsetDelete { // there, an error of the group takes precedence
		resp, err := c.nextWith(allowed)
		served, ok := resp.(kmsg.Response)
		if err != nil || !ok || failed(served) {
			return resp, err
		}
		merged = served
	}
	for _, code := range codes {
		i := -1
		denied, _ := protocol.Filter(c.Body, false, func(*protocol.Resource) bool { i++; return verdicts[i] == code })
		protocol.Merge(merged, rejection(denied, code).(kmsg.Response), rejection(c.Body, code).(kmsg.Response))
	}
	return merged, nil
}

// failed reports whether a response has a top-level error.
func failed(resp kmsg.Response) bool {
	code := reflect.ValueOf(resp).Elem().FieldByName("ErrorCode")
	return code.IsValid() && code.Int() != 0
}
