package workers

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Transactional forwards every record exactly once. opts must include a transactional ID.
func Transactional(ctx context.Context, opts ...kgo.Opt) error {
	// Before franz-go 1.22.4, a cooperative member that is evicted while it rejoins keeps its
	// positions. It would then repeat the records that another member has forwarded since.
	eager := kgo.Balancers(kgo.StickyBalancer())
	session, err := kgo.NewGroupTransactSession(consumerOptions(opts, eager, kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	if err != nil {
		return err
	}
	defer session.Close()
	for {
		fetches := session.PollRecords(ctx, batchSize)
		if err := fetches.Err(); err != nil {
			return err
		}
		if err := session.Begin(); err != nil {
			return err
		}
		if err := session.ProduceSync(ctx, results(fetches.Records())...).FirstErr(); err != nil {
			return err
		}
		if _, err := session.End(ctx, kgo.TryCommit); err != nil {
			return err
		}
	}
}

// OffsetsOutsideTransaction writes each batch in a transaction.
//
// Bug: the offsets are committed separately, so a crash after the transaction repeats the batch.
func OffsetsOutsideTransaction(ctx context.Context, opts ...kgo.Opt) error {
	producer, err := kgo.NewClient(append(slices.Clip(opts), kgo.TransactionalID("forwarder"))...)
	if err != nil {
		return err
	}
	defer producer.Close()
	return consume(ctx, manualCommits(opts), func(cl *kgo.Client, batch []*kgo.Record) error {
		if err := producer.BeginTransaction(); err != nil {
			return err
		}
		if err := producer.ProduceSync(ctx, results(batch)...).FirstErr(); err != nil {
			return err
		}
		if err := producer.EndTransaction(ctx, kgo.TryCommit); err != nil {
			return err
		}
		return cl.CommitRecords(ctx, batch...)
	})
}

// ReadUncommitted is the stage after [Transactional]. It stores each record of "out" under its
// position, which makes redelivery harmless.
//
// Bug: the default isolation level also returns the records of aborted transactions.
func ReadUncommitted(ctx context.Context, db *Table, opts ...kgo.Opt) error {
	opts = manualCommits(opts, kgo.ConsumerGroup("archive"), kgo.ConsumeTopics(output))
	return consume(ctx, opts, func(cl *kgo.Client, batch []*kgo.Record) error {
		for _, r := range batch {
			db.Put(position(r.Partition, r.Offset), string(r.Value))
		}
		return cl.CommitRecords(ctx, batch...)
	})
}
