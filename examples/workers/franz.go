package workers

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

const batchSize = 2

func consumerOptions(opts []kgo.Opt, more ...kgo.Opt) []kgo.Opt {
	return slices.Concat([]kgo.Opt{kgo.ConsumerGroup(group), kgo.ConsumeTopics(input)}, opts, more)
}

func manualCommits(opts []kgo.Opt, more ...kgo.Opt) []kgo.Opt {
	return append(consumerOptions(opts, more...), kgo.DisableAutoCommit())
}

// consume passes batches of records to handle until ctx ends or an error occurs.
func consume(ctx context.Context, opts []kgo.Opt, handle func(*kgo.Client, []*kgo.Record) error) error {
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return err
	}
	defer cl.CloseAllowingRebalance()
	defer cl.Flush(cl.Context())
	for {
		fetches := cl.PollRecords(ctx, batchSize)
		if err := fetches.Err(); err != nil {
			return err
		}
		if err := handle(cl, fetches.Records()); err != nil {
			return err
		}
		cl.AllowRebalance()
	}
}

func results(batch []*kgo.Record) []*kgo.Record {
	out := make([]*kgo.Record, len(batch))
	for i, r := range batch {
		out[i] = &kgo.Record{Topic: output, Key: r.Key, Value: r.Value}
	}
	return out
}

// ProduceThenCommit forwards every record at least once.
func ProduceThenCommit(ctx context.Context, opts ...kgo.Opt) error {
	return consume(ctx, manualCommits(opts, kgo.BlockRebalanceOnPoll()), func(cl *kgo.Client, batch []*kgo.Record) error {
		if err := cl.ProduceSync(ctx, results(batch)...).FirstErr(); err != nil {
			return err
		}
		return cl.CommitRecords(ctx, batch...)
	})
}

// CommitBeforeProduce forwards records.
//
// Bug: a crash between the commit and the produce loses the batch.
func CommitBeforeProduce(ctx context.Context, opts ...kgo.Opt) error {
	return consume(ctx, manualCommits(opts), func(cl *kgo.Client, batch []*kgo.Record) error {
		if err := cl.CommitRecords(cl.Context(), batch...); err != nil {
			return err
		}
		return cl.ProduceSync(cl.Context(), results(batch)...).FirstErr()
	})
}

// AutoCommitAsyncProduce forwards records with the client's defaults and flushes on shutdown.
//
// Bug: the auto-commit does not wait for the producer. It takes two faults to show: a slow produce
// that the commit overtakes, and then a crash.
func AutoCommitAsyncProduce(ctx context.Context, opts ...kgo.Opt) error {
	return consume(ctx, consumerOptions(opts), func(cl *kgo.Client, batch []*kgo.Record) error {
		for _, r := range results(batch) {
			cl.Produce(cl.Context(), r, nil)
		}
		return nil
	})
}

// ExitOnCommitError forwards records.
//
// Bug: it takes a failed commit for a shutdown and exits with success, so nothing restarts it.
func ExitOnCommitError(ctx context.Context, opts ...kgo.Opt) error {
	shutdown := false
	err := consume(ctx, manualCommits(opts), func(cl *kgo.Client, batch []*kgo.Record) error {
		if err := cl.ProduceSync(ctx, results(batch)...).FirstErr(); err != nil {
			return err
		}
		err := cl.CommitRecords(ctx, batch...)
		shutdown = err != nil
		return err
	})
	if shutdown {
		return nil
	}
	return err
}

// DeduplicateInMemory tries to forward every record exactly once.
//
// Bug: a crash forgets which records were forwarded.
func DeduplicateInMemory(ctx context.Context, opts ...kgo.Opt) error {
	seen := map[string]bool{}
	return consume(ctx, manualCommits(opts), func(cl *kgo.Client, batch []*kgo.Record) error {
		for _, r := range results(batch) {
			if id := fmt.Sprintf("%s/%s", r.Key, r.Value); !seen[id] {
				if err := cl.ProduceSync(ctx, r).FirstErr(); err != nil {
					return err
				}
				seen[id] = true
			}
		}
		return cl.CommitRecords(ctx, batch...)
	})
}

// NonIdempotentProducer commits first, to forward every record at most once.
//
// Bug: without idempotence, the retry after a lost response writes the batch again.
func NonIdempotentProducer(ctx context.Context, opts ...kgo.Opt) error {
	return CommitBeforeProduce(ctx, append(slices.Clip(opts), kgo.DisableIdempotentWrite())...)
}
