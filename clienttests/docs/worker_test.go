package docs

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
)

// A bug is a mistake in the application that a documented test must find.
type bug int

const (
	noCommit      bug = iota + 1 // it never commits
	commitsTooFar                // it commits an offset that it has not reached
	commitsFirst                 // it commits before it produces
	producesTwice                // it writes each result twice
	wrongStatus                  // its receipts do not say PAID
	skipsOnError                 // it skips a record if the schema registry fails
	noTransaction                // it writes a receipt outside its transaction
	noInstanceID                 // it does not join as a static member
	noRestart                    // it starts only once
	acceptsPoison                // it accepts a job that it cannot process
	ignoresErrors                // it commits although a write has failed
)

// consume is the application of most examples. It reads orders in the group billing, unless opts
// say otherwise, writes the results of the example's process function, and commits.
func (f *fixture) consume(ctx context.Context, opts []kgo.Opt) error {
	cl, err := kgo.NewClient(slices.Concat([]kgo.Opt{
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.HeartbeatInterval(100 * time.Millisecond), kgo.MetadataMinAge(10 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond }),
	}, f.options, opts)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for {
		fetches := cl.PollFetches(ctx)
		if ctx.Err() != nil || fetches.IsClientClosed() {
			return nil
		}
		if err := f.handle(cl, fetches.Records()); err != nil && f.onRunWorker != nil {
			return err // the supervisor restarts it
		}
	}
}

// handle finishes a batch even if the application is being stopped.
func (f *fixture) handle(cl *kgo.Client, records []*kgo.Record) error {
	var results []*kgo.Record
	for _, r := range records {
		if f.process != nil {
			results = append(results, f.process(f, r))
		}
		switch f.bug {
		case producesTwice:
			results = append(results, f.process(f, r))
		case commitsTooFar:
			r.Offset++
		}
	}
	produce := func() error { return cl.ProduceSync(cl.Context(), results...).FirstErr() }
	commit := func() error { return cl.CommitRecords(cl.Context(), records...) }
	switch f.bug {
	case noCommit:
		return produce()
	case commitsFirst:
		return errors.Join(commit(), produce())
	case ignoresErrors:
		_ = produce()
		return commit()
	}
	if err := produce(); err != nil {
		return err
	}
	return commit()
}

// receipt returns the receipt for an order whose value is its ID.
func receipt(f *fixture, order *kgo.Record) *kgo.Record {
	status := "PAID"
	if f.bug == wrongStatus {
		status = "DECLINED"
	}
	value, _ := json.Marshal(map[string]string{"order": string(order.Value), "status": status})
	return &kgo.Record{Topic: "receipts", Key: order.Key, Value: value,
		Headers: []kgo.RecordHeader{{Key: "source", Value: []byte("billing")}}}
}

// withSchemaID adds a schema registry's prefix to a record.
func withSchemaID(id int, r *kgo.Record) *kgo.Record {
	prefix, _ := new(sr.ConfluentHeader).AppendEncode(nil, id, nil)
	r.Value = append(prefix, r.Value...)
	return r
}

// consumeJobs is a member of the share group workers. It releases the job "poison".
func (f *fixture) consumeJobs(ctx context.Context, opts []kgo.Opt) error {
	cl, err := kgo.NewClient(append(opts, kgo.WithContext(ctx), kgo.ShareGroup("workers"), kgo.ConsumeTopics("jobs"))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for job := range cl.PollFetches(ctx).RecordsAll() {
			if string(job.Value) == "poison" && f.bug != acceptsPoison {
				job.Ack(kgo.AckRelease)
			} else {
				job.Ack(kgo.AckAccept)
			}
		}
		if err := cl.FlushAcks(ctx); err != nil {
			return err
		}
	}
	return nil
}
