package dataplane

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// verifyTransactions consults the transaction coordinator about each transactional batch whose
// transaction is not yet open in its partition. Up to v11 it checks that the partition was added,
// and from v12 on it adds the partition. It rejects the entries that must not be appended.
func (p *produceOp) verifyTransactions(now int64) error {
	if p.req.TransactionID == nil {
		return nil // checkRequest has rejected transactional batches without an ID
	}
	var producer transactions.Producer
	first := true
	for i := range p.entries {
		e := &p.entries[i]
		if !partitionlog.OfTransaction(e.batch) {
			continue
		}
		b := partitionlog.Batch(e.batch)
		this := transactions.Producer{ID: b.ProducerID(), Epoch: b.ProducerEpoch()}
		if !first && producer != this {
			for j := range p.entries {
				p.entries[j].reject(wire.InvalidProducerIDMapping, -1)
				p.entries[j].resp.ErrorMessage = kmsg.StringPtr("the transactional batches of the request are of more than one producer id or epoch")
				p.entries[j].batch = nil
			}
			return nil
		}
		producer, first = this, false
	}
	var unverified []*produceEntry
	for i := range p.entries {
		if e := &p.entries[i]; p.needsCoordinator(e, now) {
			unverified = append(unverified, e)
		}
	}
	if len(unverified) == 0 {
		return nil
	}
	codes, err := p.askCoordinator(producer, unverified)
	if err != nil {
		return err
	}
	for i, e := range unverified {
		if codes[i] == wire.None {
			continue
		}
		translated := translateVerification(codes[i], p.r.Version)
		e.reject(translated, -1)
		if translated == wire.InvalidTxnState || translated == wire.NotEnoughReplicas { // Kafka explains only these
			e.resp.ErrorMessage = kmsg.StringPtr(fmt.Sprintf("the transaction coordinator answered %s for the partition", codes[i]))
		}
		e.batch = nil
	}
	return nil
}

// needsCoordinator reports whether the coordinator must verify an entry. It rejects an entry with a
// stale producer epoch.
func (p *produceOp) needsCoordinator(e *produceEntry, now int64) bool {
	if !partitionlog.OfTransaction(e.batch) {
		return false
	}
	if s := e.part.State.Load(); s.Leader != p.r.NodeID {
		return false // append rejects it with Kafka's error
	}
	needed := false
	e.part.WithLock(func(l metadata.Locked) {
		switch log := l.Log(); {
		case !p.addsPartitions() && !log.Config().TransactionVerification:
		case log.StaleEpoch(e.batch):
			e.reject(wire.InvalidProducerEpoch, -1)
			e.batch = nil
		default:
			if token, ok := log.BeginVerification(now, e.batch, p.r.Version); ok {
				e.verification, needed = token, true
			}
		}
	})
	return needed
}

// addsPartitions reports whether the broker adds partitions to the transaction itself.
func (p *produceOp) addsPartitions() bool { return p.r.Version >= 12 }

// askCoordinator verifies all entries in one call and returns the code of each. From v12 on it
// briefly retries CONCURRENT_TRANSACTIONS, because the producer's previous transaction may still be
// completing.
func (p *produceOp) askCoordinator(producer transactions.Producer, entries []*produceEntry) ([]wire.Code, error) {
	tps := make([]transactions.TopicPartition, len(entries))
	for i, e := range entries {
		tps[i] = transactions.TopicPartition{Topic: e.part.Topic, Partition: e.part.Index}
	}
	v := p.h.Meta.Values(p.r.NodeID)
	until := time.Now().Add(v.Duration("add.partitions.to.txn.retry.backoff.max.ms"))
	for {
		codes, err := eventloop.Call(p.h.Loop, func() []wire.Code {
			return p.h.Txns.VerifyPartitions(*p.req.TransactionID, producer, tps, p.addsPartitions())
		})
		if err != nil || codes[0] != wire.ConcurrentTransactions || !p.addsPartitions() || !time.Now().Before(until) {
			return codes, err
		}
		if err := p.r.Sleep(context.Background(), transport.ForTimer, v.Duration("add.partitions.to.txn.retry.backoff.ms")); err != nil {
			return codes, err
		}
	}
}

// translateVerification converts a coordinator's error code to the one that Produce returns.
func translateVerification(code wire.Code, version int16) wire.Code {
	switch code {
	case wire.ProducerFenced:
		return wire.InvalidProducerEpoch
	case wire.TransactionAbortable:
		if version < 11 {
			return wire.InvalidTxnState
		}
	case wire.CoordinatorLoadInProgress, wire.CoordinatorNotAvailable, wire.NotCoordinator:
		return wire.NotEnoughReplicas
	case wire.ConcurrentTransactions:
		if version < 12 {
			return wire.NotEnoughReplicas
		}
	case wire.ClusterAuthorizationFailed:
		return wire.InvalidTxnState
	}
	return code
}
