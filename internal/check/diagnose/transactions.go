package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// longTransaction is the age from which a transaction that blocks a consumer is reported. Younger
// ones are part of normal exactly-once processing.
const longTransaction = 5 * time.Second

// blockedConsumers returns a finding for each client and topic that a long transaction blocks. The
// messages leave out the transaction's age, so that they stay the same while the problem lasts.
func (c Cluster) blockedConsumers() (all []Finding) {
	var open []coordinator.OpenTransaction
	c.Broker.Loop.Inspect(func() { open = c.Broker.Txns.OpenFor(longTransaction) })
	for _, txn := range open {
		for _, b := range c.blockedBy(txn) {
			if len(all) == maxFindings {
				return all
			}
			f := Finding{Kind: OpenTransaction, Group: display.Bounded(c.groupOf(b)), Topic: b.topic, ClientID: display.Bounded(b.client)}
			who, where := fmt.Sprintf("client %q", f.ClientID), fmt.Sprintf("at offset %d of %s-%d", b.offset, b.topic, b.partition)
			if f.Group != "" {
				who += fmt.Sprintf(" of group %q", f.Group)
			}
			if b.more > 0 {
				where += " and in " + textfmt.Count(b.more, "more partition")
			}
			f.Message = fmt.Sprintf("%s is blocked %s: %s has had a transaction open for over %s, and a read_committed consumer "+
				"receives no later record until it commits, aborts or times out (transaction.timeout.ms is %d)", who, where, txn.Label, longTransaction, txn.TimeoutMs)
			all = append(all, f)
		}
	}
	return all
}

// blockage is a client that waits in a topic.
type blockage struct {
	client, topic string
	partition     int32 // the first in which it waits
	offset        int64
	more          int // other partitions
}

func (c Cluster) blockedBy(txn coordinator.OpenTransaction) (all []blockage) {
	index := map[[2]string]int{}
	for _, tp := range txn.Partitions {
		p := c.Broker.Meta.Load().Partition(tp.Topic, tp.Partition)
		if p == nil {
			continue
		}
		clients, offset := p.BlockedBy(txn.Producer.ID)
		for _, client := range clients {
			key := [2]string{client, tp.Topic}
			if i, ok := index[key]; ok {
				all[i].more++
				continue
			}
			index[key] = len(all)
			all = append(all, blockage{client: client, topic: tp.Topic, partition: tp.Partition, offset: offset})
		}
	}
	return all
}

// groupOf returns the group in which the blocked client owns the partition. It returns "" unless
// there is exactly one, because consumers often share a default client ID.
func (c Cluster) groupOf(b blockage) string {
	var owners []string
	tp := ownership.TopicPartition{Topic: b.topic, Partition: b.partition}
	isClient := func(h *ownership.Holding) bool { return h.ClientID == b.client }
	c.Broker.Loop.Inspect(func() {
		for _, id := range c.Broker.Groups.IDs() {
			if g := c.Broker.Groups.Ledger().Ownership(id); g != nil && slices.ContainsFunc(g.Holdings(tp), isClient) {
				owners = append(owners, id)
			}
		}
	})
	if len(owners) != 1 {
		return ""
	}
	return owners[0]
}
