package external

import (
	"context"
	"errors"
	"net/url"
)

// withCause adds the cause of ctx to err, if err is the error of ctx and the cause differs from it.
func withCause(ctx context.Context, err error) error {
	if err == nil || err != ctx.Err() || err == context.Cause(ctx) {
		return err
	}
	return &causeError{cause: context.Cause(ctx), ended: err}
}

// causeError matches both errors that http.Transport can return when a request's context ends: the
// context's cause with HTTP/1, and the result of its Err with HTTP/2.
type causeError struct{ cause, ended error }

func (e *causeError) Error() string        { return e.cause.Error() }
func (e *causeError) Is(target error) bool { return errors.Is(e.cause, target) }
func (e *causeError) As(target any) bool   { return errors.As(e.cause, target) }

// Unwrap omits the cause, so that the error of a stopping process still counts as a cancellation.
func (e *causeError) Unwrap() error { return e.ended }

// Timeout and Temporary serve the methods of url.Error, which do not unwrap.
func (e *causeError) Timeout() bool {
	return e.ended == context.DeadlineExceeded || (&url.Error{Err: e.cause}).Timeout()
}

func (e *causeError) Temporary() bool {
	return e.ended == context.DeadlineExceeded || (&url.Error{Err: e.cause}).Temporary()
}
