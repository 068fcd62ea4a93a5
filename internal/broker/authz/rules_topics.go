package authz

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// metadataTopics requires Describe on each named topic, and Create where the request would create it.
func metadataTopics(c *call) (protocol.Response, error) {
	req, injected := c.Body.(*kmsg.MetadataRequest), c.ResourceError
	creates := (c.Version < 4 || req.AllowAutoTopicCreation) && c.a.meta.Values(c.NodeID).Bool("auto.create.topics.enable")
	m := c.a.meta.Load()
	c.ResourceError = func(e *protocol.Resource) (code wire.Code) {
		if injected != nil {
			code = injected(e)
		}
		name, known := c.topicName(e.Topic, e.ID)
		if code != wire.None || e.OfPartition || !known {
			return code
		}
		if code = c.check(topic(acl.Describe, name)); code == wire.None && creates && m.Topic(name) == nil {
			code = c.check(topic(acl.Create, name), cluster(acl.Create))
		}
		return code
	}
	return c.next()
}

func limitMetadata(c *call, resp *kmsg.MetadataResponse) {
	if len(c.Body.(*kmsg.MetadataRequest).Topics) == 0 {
		if len(resp.Topics) > 0 { // an empty list of topics asks only for the brokers
			c.noteListing(false)
		}
		resp.Topics = slices.DeleteFunc(resp.Topics, func(t kmsg.MetadataResponseTopic) bool {
			return !c.may(topic(acl.Describe, *t.Topic))
		})
	}
	for i := range resp.Topics {
		if t := &resp.Topics[i]; t.Topic != nil {
			c.limitOperations(&t.AuthorizedOperations, acl.Topic, *t.Topic)
		}
	}
	c.limitOperations(&resp.AuthorizedOperations, acl.Cluster, acl.ClusterName)
}

// describeTopicPartitions lets the handler skip denied topics, so that they neither fill a page nor
// appear in a cursor. Those that the request names follow the page.
func describeTopicPartitions(c *call) (protocol.Response, error) {
	listing := len(c.Body.(*kmsg.DescribeTopicPartitionsRequest).Topics) == 0
	var denied []kmsg.DescribeTopicPartitionsResponseTopic
	c.Access = &transport.Access{Topic: func(name string) bool {
		if listing {
			return c.may(topic(acl.Describe, name))
		}
		code := c.check(topic(acl.Describe, name))
		if code != wire.None {
			denied = append(denied, protocol.DescribeTopicError(name, code, protocol.NoOperations))
		}
		return code == wire.None
	}}
	resp, err := c.next()
	if page, ok := resp.(*kmsg.DescribeTopicPartitionsResponse); ok {
		page.Topics = append(page.Topics, denied...)
	}
	return resp, err
}

func limitTopicPartitions(c *call, resp *kmsg.DescribeTopicPartitionsResponse) {
	for i := range resp.Topics {
		c.limitOperations(&resp.Topics[i].AuthorizedOperations, acl.Topic, *resp.Topics[i].Topic)
	}
}

func limitCluster(c *call, resp *kmsg.DescribeClusterResponse) {
	c.limitOperations(&resp.ClusterAuthorizedOperations, acl.Cluster, acl.ClusterName)
}

func hideCreatedConfigs(c *call, resp *kmsg.CreateTopicsResponse) {
	for i := range resp.Topics {
		if t := &resp.Topics[i]; t.ErrorCode == 0 && !c.may(topic(acl.DescribeConfigs, t.Topic)) {
			t.ConfigErrorCode, t.Configs = int16(wire.TopicAuthorizationFailed), t.Configs[:0]
			t.NumPartitions, t.ReplicationFactor = -1, -1
		}
	}
}

// deleteTopics reveals that a name is unknown only to a principal that may describe it.
func deleteTopics(c *call) (protocol.Response, error) {
	anyTopic := cluster(acl.Delete)
	return c.split(func(e *protocol.Resource) wire.Code {
		name, known := c.topicName(e.Topic, e.ID)
		if !known {
			return wire.None
		}
		if c.a.meta.Load().Topic(name) == nil && !c.may(topic(acl.Delete, name)) && !c.may(anyTopic) {
			// The handler must not see this entry: the topic may exist by then.
			return cmp.Or(c.check(topic(acl.Describe, name)), wire.UnknownTopicOrPartition)
		}
		if code := c.check(topic(acl.Delete, name), anyTopic); code != wire.None || e.ID != [16]byte{} {
			return code
		}
		return c.check(topic(acl.Describe, name), anyTopic)
	})
}

// nameUndeletedTopics adds the name of a denied topic ID if the principal may describe the topic.
func nameUndeletedTopics(c *call, resp *kmsg.DeleteTopicsResponse) {
	for i := range resp.Topics {
		if t := &resp.Topics[i]; t.Topic == nil && wire.Code(t.ErrorCode) == wire.TopicAuthorizationFailed {
			if name, known := c.topicName("", t.TopicID); known && c.may(topic(acl.Describe, name)) {
				t.Topic = &name
			}
		}
	}
}

// eachConfig requires op on each topic or group, and on the cluster for all other config resources.
func eachConfig(op acl.Operation) step {
	return func(c *call) (protocol.Response, error) {
		resources, i := reflect.ValueOf(c.Body).Elem().FieldByName("Resources"), -1
		return c.split(func(*protocol.Resource) wire.Code {
			i++
			name := resources.Index(i).FieldByName("ResourceName").String()
			switch kmsg.ConfigResourceType(resources.Index(i).FieldByName("ResourceType").Int()) {
			case kmsg.ConfigResourceTypeTopic:
				return c.check(topic(op, name))
			case kmsg.ConfigResourceTypeGroupConfig:
				return c.check(group(op, name))
			}
			return c.check(cluster(op))
		})
	}
}
