package authz

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

func initProducerID(c *call) (protocol.Response, error) {
	if id := c.Body.(*kmsg.InitProducerIDRequest).TransactionalID; id != nil {
		return c.require(transactionalID(acl.Write, *id))
	}
	if c.a.Policy.AllowsAny(c.subject, acl.Write, acl.Topic) { // KIP-679
		c.a.Usage.Record(c.Principal, cluster(acl.IdempotentWrite))
		return c.next()
	}
	return c.require(cluster(acl.IdempotentWrite))
}

// addPartitionsToTxn adds no partition if one is denied. Versions from 4 are for brokers.
func addPartitionsToTxn(c *call) (protocol.Response, error) {
	if c.Version >= 4 {
		return c.require(cluster(acl.ClusterAction))
	}
	req := c.Body.(*kmsg.AddPartitionsToTxnRequest)
	if code := c.check(transactionalID(acl.Write, req.TransactionalID)); code != wire.None {
		return rejection(req, code), nil
	}
	resp := rejection(req, wire.OperationNotAttempted).(*kmsg.AddPartitionsToTxnResponse)
	m, denied := c.a.meta.Load(), false
	for _, t := range resp.Topics {
		allowed := !protocol.IsInternal(t.Topic) && c.need(topic(acl.Write, t.Topic))
		for i := range t.Partitions {
			if p := &t.Partitions[i]; !allowed {
				p.ErrorCode, denied = int16(wire.TopicAuthorizationFailed), true
			} else if m.Partition(t.Topic, p.Partition) == nil {
				p.ErrorCode = int16(wire.UnknownTopicOrPartition)
			}
		}
	}
	if denied {
		return resp, nil
	}
	return c.next()
}

func limitTransactions(c *call, resp *kmsg.DescribeTransactionsResponse) {
	for i := range resp.TransactionStates {
		s := &resp.TransactionStates[i]
		if code := c.check(transactionalID(acl.Describe, s.TransactionalID)); code != wire.None {
			*s = kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: s.TransactionalID, ErrorCode: int16(code)}
		}
		s.Topics = slices.DeleteFunc(s.Topics, func(t kmsg.DescribeTransactionsResponseTransactionStateTopic) bool {
			return !c.may(topic(acl.Describe, t.Topic))
		})
	}
}

func hideTransactions(c *call, resp *kmsg.ListTransactionsResponse) {
	resp.TransactionStates = slices.DeleteFunc(resp.TransactionStates, func(s kmsg.ListTransactionsResponseTransactionState) bool {
		return !c.may(transactionalID(acl.Describe, s.TransactionalID))
	})
}
