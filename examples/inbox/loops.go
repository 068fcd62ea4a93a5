//go:build postgres

package inbox

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"
)

// pollInterval is how often the outbox is read.
const pollInterval = 100 * time.Millisecond

// runLoops calls consume repeatedly and relay periodically, until ctx ends or one of them fails.
// relay gets the context alive, which outlasts a graceful shutdown, so that it finishes its rows.
func runLoops(ctx, alive context.Context, consume, relay func(context.Context) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error {
		for ctx.Err() == nil {
			// A shutdown rolls back the open transaction, whose next call then fails with ErrTxDone.
			if err := consume(ctx); err != nil && ctx.Err() == nil {
				return err
			}
		}
		return nil
	})
	g.Go(func() error {
		for tick := time.Tick(pollInterval); ; {
			select {
			case <-ctx.Done():
				return nil
			case <-tick:
			}
			if err := relay(alive); err != nil {
				return err
			}
		}
	})
	return g.Wait()
}
