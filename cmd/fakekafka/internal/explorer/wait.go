package explorer

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

const (
	pollInterval = 100 * time.Millisecond
	// maxExits is how often a worker may exit without progress in the run without faults.
	maxExits = 3
)

// noteStart notes when a worker begins to consume, or to produce if there is no input.
func (r *run) noteStart(c *fakekafka.Call) {
	if c.Process == nil {
		return
	}
	commits := c.API == fakekafka.OffsetCommit || c.API == fakekafka.TxnOffsetCommit
	consumes := wire.IdentifiesConsumer(c.Request) || c.API == fakekafka.Fetch || commits
	if consumes || (c.API == fakekafka.Produce && len(r.input) == 0) {
		r.started.Store(true)
	}
}

// awaitStart waits for noteStart in the first run. The search does all other waiting.
func (r *run) awaitStart() error {
	for end := time.Now().Add(r.StartLimit); r.first && !r.started.Load(); time.Sleep(pollInterval / 5) {
		if err := errors.Join(r.ctx.Err(), r.t.Context().Err(), r.keepsExiting(0)); err != nil {
			return err
		}
		switch {
		case r.exited() && !r.started.Load():
			return r.notStarted("exited")
		case time.Now().After(end):
			return r.notStarted(fmt.Sprintf("ran for %s (-start-limit)", r.StartLimit))
		}
	}
	return nil
}

// keepsExiting returns an error if a worker has exited too often, apart from so many useful exits.
func (r *run) keepsExiting(useful int) error {
	i := slices.IndexFunc(r.workers, func(w *fakekafka.App) bool {
		return w.Process() != nil && w.Process().Incarnation()-useful > maxExits
	})
	if i < 0 {
		return nil
	}
	if err := r.workers[i].Err(); err != nil {
		return fmt.Errorf("the worker keeps exiting (%w)", err)
	}
	return errors.New("the worker keeps exiting with status 0 before it has committed its input")
}
