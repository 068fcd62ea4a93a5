package authz

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

func shareTopics(req *kmsg.ShareGroupHeartbeatRequest) []string { return req.SubscribedTopicNames }

// lastShareFetch is the version of the ACLs at a connection's previous ShareFetch.
type lastShareFetch uint64

// shareSession lets the handler check each topic, because a session has topics that a request omits.
func shareSession(c *call) (protocol.Response, error) {
	last, now := transport.Slot[lastShareFetch](c.Session), lastShareFetch(c.a.Policy.Version())
	c.Access = &transport.Access{Changed: *last != now, Topic: func(name string) bool { return c.need(topic(acl.Read, name)) }}
	if c.Key == wire.ShareFetch {
		*last = now
	}
	return c.next()
}

// limitShareGroups rejects each group whose assignment would reveal a hidden topic.
func limitShareGroups(c *call, resp *kmsg.ShareGroupDescribeResponse) {
	for i := range resp.Groups {
		g := &resp.Groups[i]
		c.limitOperations(&g.AuthorizedOperations, acl.Group, g.GroupID)
		var names []string
		for _, m := range g.Members {
			for _, t := range m.Assignment.TopicPartitions {
				names = append(names, t.Topic)
			}
		}
		if !c.needTopics(acl.Describe, names) {
			*g = kmsg.ShareGroupDescribeResponseGroup{
				GroupID: g.GroupID, AuthorizedOperations: protocol.NoOperations,
				ErrorCode: int16(wire.TopicAuthorizationFailed), ErrorMessage: protocol.Message(hiddenTopicsMessage),
			}
		}
	}
}

// hideShareOffsets filters the response to a request for all of a group's offsets.
func hideShareOffsets(c *call, resp *kmsg.DescribeShareGroupOffsetsResponse) {
	for i, g := range resp.Groups {
		resp.Groups[i].Topics = slices.DeleteFunc(g.Topics, func(t kmsg.DescribeShareGroupOffsetsResponseGroupTopic) bool {
			return !c.may(topic(acl.Describe, t.Topic))
		})
	}
}

// identifyDeniedTopics adds the IDs that Kafka reports even for topics that it denies.
func identifyDeniedTopics(c *call, resp *kmsg.AlterShareGroupOffsetsResponse) {
	for i := range resp.Topics {
		if t := c.a.meta.Load().Topic(resp.Topics[i].Topic); t != nil {
			resp.Topics[i].TopicID = t.ID
		}
	}
}
