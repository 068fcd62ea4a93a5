package coordinator

import (
	"cmp"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
)

// This file tells the journal what the coordinators have discarded.

// applyUnasked is apply for a step that no producer has asked for, such as a timeout.
func (tc *Transactions) applyUnasked(now time.Time, sh *txnShard, e transactions.Effects) {
	for _, ev := range e.Events {
		id := ev.TransactionalID
		d := journal.Discard{At: now, Client: tc.producers[id].key(), Name: id}
		switch {
		case !sh.Has(id):
			d.Kind, d.Topic = journal.TransactionalIDExpired, protocol.TransactionsTopic
			tc.Journal.Discards.Add(d)
		case ev.State == transactions.PrepareAbort:
			d.Kind, d.Reason = journal.TransactionAborted, ev.Cause
			aborted, _ := sh.Describe(id)
			for _, tp := range aborted.Partitions {
				d.Client.Scope = cmp.Or(d.Client.Scope, journal.ScopeOf(tp.Topic))
			}
			for _, tp := range aborted.Partitions {
				if tp.Topic != d.Topic && tc.Meta.HasTopic(tp.Topic) { // they are sorted
					d.Topic = tp.Topic
					tc.Journal.Discards.Add(d)
				}
			}
		}
	}
	tc.apply(now, sh, e)
}

// key identifies the producer's client, apart from its scope.
func (p producer) key() journal.ClientKey {
	if p.owner == nil {
		return journal.ClientKey{Name: p.client}
	}
	return journal.ClientKey{Name: p.client, Process: p.owner.FullName}
}

// noteExpiredOffsets records the offsets of an EventOffsetsExpired.
func (co *Groups) noteExpiredOffsets(ev *groups.Event) {
	for topic, partitions := range ev.Partitions {
		if !co.Meta.HasTopic(topic) {
			continue
		}
		for _, index := range partitions {
			co.Journal.Discards.Add(journal.Discard{Kind: journal.OffsetExpired, At: ev.At, Topic: topic, Partition: index, Name: ev.Group})
		}
	}
}
