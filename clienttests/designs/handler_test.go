//go:build long

package designs

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// A handler finishes the batches of one member, or of one claim of sarama.
type handler struct {
	instance
	commit func([]message) error
}

// finish handles a batch and commits it. ctx ends at a stop, and perhaps at a revocation. After an
// error, the caller must not continue with the next batch.
func (h handler) finish(ctx context.Context, batch []message) error {
	if len(batch) == 0 {
		return nil
	}
	early := 0 // the number of records at the end whose commit comes too early
	switch h.Loss {
	case commitsFirst, marksFirst:
		early = len(batch)
	case commitsBuffer:
		early = len(batch) / 3
	}
	now, later := batch[:len(batch)-early], batch[len(batch)-early:]
	if err := h.handleAll(ctx, now); err != nil && !h.drops(ctx) {
		return err
	}
	if err := h.commit(batch); err != nil {
		return err
	}
	if len(later) > 0 && h.Loss == commitsBuffer {
		time.Sleep(h.Linger + 100*time.Millisecond)
	}
	return h.handleAll(h.grace, later)
}

// drops reports whether the service commits a batch that the end of ctx has interrupted.
func (h handler) drops(ctx context.Context) bool {
	isStop := h.stop.Err() != nil
	isRevocation := ctx.Err() != nil && !isStop
	return (h.Loss == dropsAtStop && isStop) || (h.Loss == dropsAtRevoke && isRevocation)
}

func (h handler) handleAll(ctx context.Context, batch []message) error {
	if h.WritesBatches {
		return h.handleInShares(ctx, batch)
	}
	pool, ctx := errgroup.WithContext(ctx)
	pool.SetLimit(h.Workers)
	for _, m := range batch {
		pool.Go(func() error {
			if !pause(ctx, h.Work) {
				return ctx.Err()
			}
			return h.persist(ctx, func() error { return h.handle(ctx, m) })
		})
	}
	return pool.Wait()
}

// handleInShares divides a batch among the workers.
func (h handler) handleInShares(ctx context.Context, batch []message) error {
	pool, ctx := errgroup.WithContext(ctx)
	for share := range slices.Chunk(batch, max((len(batch)+h.Workers-1)/h.Workers, 1)) {
		pool.Go(func() error { return h.handleShare(ctx, share) })
	}
	return pool.Wait()
}

// handleShare collects the results of some messages, and writes them in one call.
func (h handler) handleShare(ctx context.Context, share []message) error {
	var results []message
	h.write = func(_ context.Context, m message) error {
		results = append(results, m)
		return nil
	}
	if !pause(ctx, h.Work) {
		return ctx.Err()
	}
	for _, m := range share {
		if err := h.handle(ctx, m); err != nil {
			return err
		}
	}
	if len(results) == 0 {
		return nil
	}
	return h.persist(ctx, func() error {
		errs := h.writeBatch(h.grace, results)
		switch h.Loss {
		case checksFirst:
			return errs[0]
		case checksLast:
			return errs[len(errs)-1]
		}
		return errors.Join(errs...)
	})
}

// persist calls attempt until it succeeds, unless the design exits at an error.
func (inst instance) persist(ctx context.Context, attempt func() error) error {
	for isRetry := false; ; isRetry = true {
		err := attempt()
		isIgnored := inst.Loss == ignoresError && ctx.Err() == nil
		if err == nil || isIgnored {
			return nil
		}
		// A failed write can spoil a transaction, so the consumer repeats all of it.
		if inst.ExitsAtError || inst.Result == inTransaction || !pause(ctx, 200*time.Millisecond) {
			if inst.Loss == givesUpAtRevoke && isRetry && inst.stop.Err() == nil {
				return nil
			}
			return err
		}
	}
}

func (h handler) handle(ctx context.Context, m message) error {
	const maxValue = 1000
	moveTo := func(topic string) error { return h.write(h.grace, message{topic: topic, key: m.key, value: m.value}) }
	isLate := bytes.HasPrefix(m.value, []byte("late "))
	isValid := (isLate || bytes.HasPrefix(m.value, []byte("order "))) && len(m.value) < maxValue
	mayRetry := h.HasRetryTopic && m.topic == in
	switch {
	case !isValid && h.HasDeadLetters:
		return h.park(m)
	case !isValid:
		return nil
	case isLate && mayRetry:
		return moveTo(retry)
	case h.Result == inTopic || h.Result == inTransaction:
		return h.write(h.grace, outputOf(m))
	}
	err := h.insert(ctx, m)
	if err != nil && mayRetry && ctx.Err() == nil && h.Loss != ignoresError {
		return moveTo(retry)
	}
	return err
}

func (inst instance) insert(ctx context.Context, m message) error {
	if inst.UsesHTTP {
		return inst.post(ctx, m)
	}
	return inst.call(ctx, "insert", func() { inst.db.insert(m) })
}

func outputOf(m message) message {
	return message{topic: out, key: m.key, value: slices.Concat([]byte("done "), m.value)}
}

// call runs a statement of the database. Like a driver, it gives up when ctx ends.
func (inst instance) call(ctx context.Context, name string, statement func()) error {
	return inst.p.Step(name, func() error {
		if ctx.Err() == nil {
			statement()
			return nil
		}
		return ctx.Err()
	})
}

// gather returns a batch. next waits for a record, and returns false if its ctx ends first.
func (d design) gather(ctx context.Context, next func(context.Context) (message, bool)) []message {
	first, ok := next(ctx)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, d.Linger)
	defer cancel()
	batch := []message{first}
	for len(batch) < d.Batch {
		m, ok := next(ctx)
		if !ok {
			break
		}
		batch = append(batch, m)
	}
	return batch
}
