package authz

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

func findCoordinator(c *call) (protocol.Response, error) {
	req, resource := c.Body.(*kmsg.FindCoordinatorRequest), group
	switch {
	case req.CoordinatorType == protocol.CoordinatorTransaction:
		resource = transactionalID
	case req.CoordinatorType == protocol.CoordinatorShare && c.Version >= 6:
		return c.require(cluster(acl.ClusterAction))
	case req.CoordinatorType != protocol.CoordinatorGroup:
		return c.next() // the handler rejects the type
	}
	if c.Version < 4 {
		return c.require(resource(acl.Describe, req.CoordinatorKey))
	}
	return c.split(func(e *protocol.Resource) wire.Code { return c.check(resource(acl.Describe, e.Group)) })
}

func subscribedTopics(req *kmsg.ConsumerGroupHeartbeatRequest) []string {
	return req.SubscribedTopicNames
}

// limitRegexes gives the coordinator the subject that it passes to Authorizer.TopicFilter.
func limitRegexes(c *call) (protocol.Response, error) {
	if req, ok := c.Body.(*kmsg.ConsumerGroupHeartbeatRequest); ok && req.SubscribedTopicRegex != nil && *req.SubscribedTopicRegex != "" {
		c.noteListing(true)
	}
	c.Access = &transport.Access{Subject: c.subject.Host + subjectSeparator + c.subject.Principal}
	return c.next()
}

func offsetFetchGroups(c *call) (protocol.Response, error) {
	if c.Version < 8 {
		return onGroup(acl.Describe)(c)
	}
	return eachGroup(acl.Describe)(c)
}

// hideOffsets filters the response to a request for all of a group's offsets.
func hideOffsets(c *call, resp *kmsg.OffsetFetchResponse) {
	resp.Topics = slices.DeleteFunc(resp.Topics, func(t kmsg.OffsetFetchResponseTopic) bool {
		return !c.may(topic(acl.Describe, t.Topic))
	})
	for i := range resp.Groups {
		g := &resp.Groups[i]
		g.Topics = slices.DeleteFunc(g.Topics, func(t kmsg.OffsetFetchResponseGroupTopic) bool {
			name, known := t.Topic, true
			if name == "" {
				name, known = c.topicName("", t.TopicID)
			}
			return known && !c.may(topic(acl.Describe, name))
		})
	}
}

func hideGroups(c *call, resp *kmsg.ListGroupsResponse) {
	if !c.may(cluster(acl.Describe)) {
		resp.Groups = slices.DeleteFunc(resp.Groups, func(g kmsg.ListGroupsResponseGroup) bool {
			return !c.may(group(acl.Describe, g.Group))
		})
	}
}

func limitClassicGroups(c *call, resp *kmsg.DescribeGroupsResponse) {
	for i := range resp.Groups {
		c.limitOperations(&resp.Groups[i].AuthorizedOperations, acl.Group, resp.Groups[i].Group)
	}
}

const hiddenTopicsMessage = "The group uses topics that the client is not authorized to describe."

// limitConsumerGroups rejects each group whose assignment would reveal a hidden topic.
func limitConsumerGroups(c *call, resp *kmsg.ConsumerGroupDescribeResponse) {
	for i := range resp.Groups {
		g := &resp.Groups[i]
		c.limitOperations(&g.AuthorizedOperations, acl.Group, g.Group)
		var names []string
		for _, m := range g.Members {
			for _, t := range slices.Concat(m.Assignment.TopicPartitions, m.TargetAssignment.TopicPartitions) {
				names = append(names, t.Topic)
			}
		}
		if !c.needTopics(acl.Describe, names) {
			*g = kmsg.ConsumerGroupDescribeResponseGroup{
				Group: g.Group, AuthorizedOperations: protocol.NoOperations,
				ErrorCode: int16(wire.TopicAuthorizationFailed), ErrorMessage: protocol.Message(hiddenTopicsMessage),
			}
		}
	}
}
