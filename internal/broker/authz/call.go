package authz

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// call is one request on its way through the steps of its rule.
type call struct {
	*transport.Request
	a        *Authorizer
	subject  acl.Subject
	steps    []step // those that have not run yet
	handler  transport.Handler
	reported []acl.Action
}

// next runs the remaining steps and the handler.
func (c *call) next() (protocol.Response, error) {
	if len(c.steps) == 0 {
		return c.handler(c.Request)
	}
	s := c.steps[0]
	c.steps = c.steps[1:]
	return s(c)
}

// nextWith is next for a part of the request. Earlier stages keep seeing the whole request.
func (c *call) nextWith(body kmsg.Request) (protocol.Response, error) {
	whole, part := c.Request, *c.Request
	part.Body, c.Request = body, &part
	resp, err := c.next()
	whole.Throttle, c.Request = part.Throttle, whole
	return resp, err
}

// may reports whether an optional action is allowed, such as seeing an entry of a listing.
func (c *call) may(action acl.Action) bool { return c.a.Policy.Allows(c.subject, action) }

// need reports whether an action that the request depends on, or one of its broader alternatives, is
// allowed. It records the action as required and reports a denial.
func (c *call) need(action acl.Action, alternatives ...acl.Action) bool {
	c.a.Usage.Record(c.Principal, action)
	allowed, deniedBy := c.a.Policy.Decide(c.subject, action)
	if allowed || slices.ContainsFunc(alternatives, c.may) {
		return true
	}
	c.noteLockout(action)
	c.reportDenial(action, deniedBy)
	return false
}

// check is need with an error code as its result.
func (c *call) check(action acl.Action, alternatives ...acl.Action) wire.Code {
	if c.need(action, alternatives...) {
		return wire.None
	}
	switch action.Type {
	case acl.Topic:
		return wire.TopicAuthorizationFailed
	case acl.Group:
		return wire.GroupAuthorizationFailed
	case acl.Cluster:
		return wire.ClusterAuthorizationFailed
	case acl.TransactionalID:
		return wire.TransactionalIDAuthorizationFailed
	}
	return wire.DelegationTokenAuthorizationFailed
}

// require rejects the whole request unless the action is allowed.
func (c *call) require(action acl.Action, alternatives ...acl.Action) (protocol.Response, error) {
	if code := c.check(action, alternatives...); code != wire.None {
		return rejection(c.Body, code), nil
	}
	return c.next()
}

var messages = map[wire.Code]string{
	wire.TopicAuthorizationFailed:           "Topic authorization failed.",
	wire.GroupAuthorizationFailed:           "Group authorization failed.",
	wire.ClusterAuthorizationFailed:         "Cluster authorization failed.",
	wire.TransactionalIDAuthorizationFailed: "Transactional Id authorization failed.",
}

func rejection(body kmsg.Request, code wire.Code) protocol.Response {
	return protocol.ErrorWithText(body, code, messages[code])
}

// topicName resolves a topic that is given by name or by ID. It returns false for an unknown ID,
// which the handler reports.
func (c *call) topicName(name string, id [16]byte) (string, bool) {
	if id == ([16]byte{}) {
		return name, true
	}
	if t := c.a.meta.Load().TopicByID(id); t != nil {
		return t.Name, true
	}
	return "", false
}

// limitOperations clears the bits of an authorized-operations field that the principal lacks.
func (c *call) limitOperations(bits *int32, t acl.ResourceType, name string) {
	if *bits == protocol.NoOperations {
		return
	}
	if t == acl.Cluster && !c.may(cluster(acl.Describe)) {
		*bits = 0
	}
	for op := acl.Read; op <= acl.TwoPhaseCommit; op++ {
		if *bits&(1<<op) != 0 && !c.may(acl.Action{Operation: op, Type: t, Name: name}) {
			*bits &^= 1 << op
		}
	}
}

func topic(op acl.Operation, name string) acl.Action {
	return acl.Action{Operation: op, Type: acl.Topic, Name: name}
}

func group(op acl.Operation, id string) acl.Action {
	return acl.Action{Operation: op, Type: acl.Group, Name: id}
}

func transactionalID(op acl.Operation, id string) acl.Action {
	return acl.Action{Operation: op, Type: acl.TransactionalID, Name: id}
}

func cluster(op acl.Operation) acl.Action {
	return acl.Action{Operation: op, Type: acl.Cluster, Name: acl.ClusterName}
}
