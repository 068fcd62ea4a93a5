package authz

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// createInternalTopics lets the handler check the topics that it creates for a streams group.
func createInternalTopics(c *call) (protocol.Response, error) {
	c.Access = &transport.Access{Topic: func(name string) bool { return c.need(topic(acl.Create, name), cluster(acl.Create)) }}
	return c.next()
}

// limitStreamsGroups rejects each group whose topology would reveal a hidden topic.
func limitStreamsGroups(c *call, resp *kmsg.StreamsGroupDescribeResponse) {
	for i := range resp.Groups {
		g := &resp.Groups[i]
		if g.Topology == nil {
			continue
		}
		c.limitOperations(&g.AuthorizedOperations, acl.Group, g.Group)
		var names []string
		for _, s := range g.Topology.Subtopologies {
			names = append(append(names, s.SourceTopics...), s.RepartitionSinkTopics...)
			for _, t := range slices.Concat(s.RepartitionSourceTopics, s.StateChangelogTopics) {
				names = append(names, t.Topic)
			}
		}
		if !c.needTopics(acl.Describe, names) {
			*g = kmsg.StreamsGroupDescribeResponseGroup{
				Group: g.Group, AuthorizedOperations: protocol.NoOperations,
				ErrorCode: int16(wire.TopicAuthorizationFailed), ErrorMessage: protocol.Message(hiddenTopicsMessage),
			}
		}
	}
}
