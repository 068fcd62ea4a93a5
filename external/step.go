package external

import (
	"context"
	"errors"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// callError marks the error of a step's own function.
type callError struct{ error }

func (e *callError) Unwrap() error { return e.error }

// step is Process.Step for a call that has a context: it returns if ctx ends while a search holds
// the call back. fn runs on the caller's goroutine. injected reports whether err comes from a fault
// or a crash, and so replaces the result of fn.
func step(ctx context.Context, p *fakekafka.Process, name string, call core.Call, fn func() error) (injected bool, err error) {
	begin, result, done := make(chan struct{}), make(chan error, 1), make(chan error, 1)
	defer close(result) // in case fn panics
	call.IsAbandoned = func() bool { return ctx.Err() != nil }
	go func() {
		done <- core.Step(p, name, call, func() error {
			var err error
			select {
			case begin <- struct{}{}:
				err = <-result
			case <-ctx.Done():
				err = ctx.Err()
			}
			if err != nil {
				return &callError{err}
			}
			return nil
		})
	}()
	select {
	case <-begin:
		result <- fn()
		err = <-done
	case err = <-done:
	case <-ctx.Done():
		return false, ctx.Err()
	}
	if own := (*callError)(nil); errors.As(err, &own) {
		return false, own.error
	}
	return err != nil, err
}

// within returns a context that ends with ctx or with lifetime.
func within(lifetime, ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(lifetime, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}
