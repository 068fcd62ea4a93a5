// Package shapes has small services that share one consumer loop. They write to a database,
// call an HTTP API, read Avro, and use several topics. docs/more-services.md explains their tests.
package shapes

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// gracePeriod is how long a shutdown waits for the records in progress.
const gracePeriod = 5 * time.Second

// A handler applies one record, and returns the records to write for it. It skips an invalid
// record. An error ends the service, and the next start repeats the record.
type handler func(ctx context.Context, r *kgo.Record) ([]*kgo.Record, error)

// consume handles each record of the topics at least once, until ctx ends.
func consume(ctx context.Context, brokers, group string, topics []string, handle handler) error {
	work, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(gracePeriod, abort) })()

	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(brokers, ",")...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topics...),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.WithContext(work))
	if err != nil {
		return err
	}
	closeClient := sync.OnceFunc(cl.CloseAllowingRebalance) // two calls at once would race
	defer closeClient()
	// In an outage, no context ends a write that the broker may have received. Only Close does.
	defer context.AfterFunc(work, closeClient)()
	for {
		fetches := cl.PollRecords(ctx, 100)
		if ctx.Err() != nil {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		if err := process(work, cl, fetches.Records(), handle); err != nil {
			return err
		}
		cl.AllowRebalance()
	}
}

func process(ctx context.Context, cl *kgo.Client, records []*kgo.Record, handle handler) error {
	var results []*kgo.Record
	for _, r := range records {
		more, err := handle(ctx, r)
		if err != nil {
			return err
		}
		results = append(results, more...)
	}
	if err := cl.ProduceSync(ctx, results...).FirstErr(); err != nil {
		return err
	}
	return cl.CommitRecords(ctx, records...)
}
