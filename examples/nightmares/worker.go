// Package nightmares contains a typical worker, and tests that reproduce common production
// incidents with it.
package nightmares

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Worker is a group member that processes orders. It commits each record's offset after it has
// processed the record.
type Worker struct {
	client  *kgo.Client
	process func(*kgo.Record)
	// failed is called for each rejected commit.
	failed func(error)
}

// New returns a worker. Call Run to start processing.
func New(bootstrap, clientID string, process func(*kgo.Record), failed func(error), opts ...kgo.Opt) (*Worker, error) {
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(bootstrap), kgo.ClientID(clientID),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
	}, opts...)...)
	if err != nil {
		return nil, err
	}
	return &Worker{client, process, failed}, nil
}

// Run processes records until ctx ends or the worker is closed.
func (w *Worker) Run(ctx context.Context) error {
	for {
		fetches := w.client.PollFetches(ctx)
		if ctx.Err() != nil || fetches.IsClientClosed() {
			return nil
		}
		// The client rejoins by itself after it is removed from the group or fails to join.
		var session *kgo.ErrGroupSession
		if err := fetches.Err(); err != nil && !errors.As(err, &session) {
			return err
		}
		for _, r := range fetches.Records() {
			w.process(r)
			if err := w.client.CommitRecords(ctx, r); err != nil && ctx.Err() == nil {
				w.failed(err)
			}
		}
	}
}

// Close leaves the group.
func (w *Worker) Close() { w.client.Close() }
