package authz

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/security/acl"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// closeIfUnacknowledged closes the connection after a denied Produce with acks=0, which has no
// response to carry the error.
func closeIfUnacknowledged(c *call) (protocol.Response, error) {
	resp, err := c.next()
	if err == nil && len(c.reported) > 0 && c.Body.(*kmsg.ProduceRequest).Acks == 0 {
		return nil, transport.NoResponse("a Produce with acks=0 was denied")
	}
	return resp, err
}

func transactionalProduce(c *call) (protocol.Response, error) {
	if req := c.Body.(*kmsg.ProduceRequest); req.TransactionID != nil {
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				if partitionlog.FirstBatchTransactional(p.Records) {
					return c.require(transactionalID(acl.Write, *req.TransactionID))
				}
			}
		}
	}
	return c.next()
}

// produce is eachTopic(acl.Write), but copies the request only if a topic is denied.
func produce(c *call) (protocol.Response, error) {
	for _, t := range c.Body.(*kmsg.ProduceRequest).Topics {
		if name, known := c.topicName(t.Topic, t.TopicID); known && !c.need(topic(acl.Write, name)) {
			return eachTopic(acl.Write)(c)
		}
	}
	return c.next()
}

// lastFetch is the state under which a connection's previous fetch was authorized.
type lastFetch struct {
	session int32
	acls    uint64
}

// fetch lets the handler check each topic, because a session holds topics that the request omits.
// Idle partitions are checked again only after the ACLs or the connection have changed.
func fetch(c *call) (protocol.Response, error) {
	req := c.Body.(*kmsg.FetchRequest)
	replica := req.ReplicaID
	if c.Version >= 15 {
		replica = req.ReplicaState.ID
	}
	last, now := transport.Slot[lastFetch](c.Session), lastFetch{req.SessionID, c.a.Policy.Version()}
	c.Access = &transport.Access{Changed: *last != now, Topic: func(name string) bool {
		if replica >= 0 {
			return c.need(cluster(acl.ClusterAction))
		}
		return c.need(topic(acl.Read, name))
	}}
	*last = now
	return c.next()
}
