package workers

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
)

// CheckThenCharge announces and books each payment once, also with several instances.
//
// Bug: it relies on owning the partition between its check and its write. A paused instance books
// a payment that the new owner has booked meanwhile.
func CheckThenCharge(ctx context.Context, db *Table, opts ...kgo.Opt) error {
	return charge(ctx, db, db.Append, opts)
}

// ChargeWithUniqueKey is [CheckThenCharge] with a unique key, which rejects the second booking.
func ChargeWithUniqueKey(ctx context.Context, db *Table, opts ...kgo.Opt) error {
	return charge(ctx, db, db.Put, opts)
}

func charge(ctx context.Context, db *Table, book func(key, value string), opts []kgo.Opt) error {
	return consume(ctx, manualCommits(opts, kgo.BlockRebalanceOnPoll()), func(cl *kgo.Client, batch []*kgo.Record) error {
		for _, r := range results(batch) {
			if db.Has(string(r.Key)) {
				continue
			}
			if err := cl.ProduceSync(ctx, r).FirstErr(); err != nil {
				return err
			}
			book(string(r.Key), string(r.Value))
		}
		return cl.CommitRecords(ctx, batch...)
	})
}

// MarkBeforeProduce forwards records and uses a table to skip those that are delivered again.
//
// Bug: it marks a record as done before the result is written.
func MarkBeforeProduce(ctx context.Context, db *Table, opts ...kgo.Opt) error {
	return consume(ctx, manualCommits(opts), func(cl *kgo.Client, batch []*kgo.Record) error {
		for _, r := range results(batch) {
			if db.Has(string(r.Key)) {
				continue
			}
			db.Put(string(r.Key), string(r.Value))
			if err := cl.ProduceSync(ctx, r).FirstErr(); err != nil {
				return err
			}
		}
		return cl.CommitRecords(ctx, batch...)
	})
}
