package external_test

import (
	"context"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// stallForever holds the next step of that name. It first calls reached.
func stallForever(t *testing.T, h *harness, name string, reached func()) {
	h.inject(name, func(fn func() error) error {
		reached()
		<-t.Context().Done()
		return fn()
	})
}

func TestStalledRequestReturnsTheCauseOfItsContext(t *testing.T) {
	stalled := func(ctx context.Context, reached func()) *url.Error {
		h := start(t)
		stallForever(t, h, "payments POST /charges", reached)
		_, _, err := charge(ctx, h)
		return &url.Error{Err: err} // as http.Client does
	}
	own := &fs.PathError{Op: "pay", Err: errors.New("too slow")}
	expired, cancel := context.WithTimeoutCause(t.Context(), 0, own)
	defer cancel()
	err := stalled(expired, func() {})
	require.ErrorIs(t, err, own)
	require.ErrorAs(t, err, new(*fs.PathError))
	require.EqualError(t, err.Err, own.Error())
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.True(t, err.Timeout() && err.Temporary())

	for cause, isTimeout := range map[error]bool{own: false, os.ErrDeadlineExceeded: true, context.Canceled: false} {
		ctx, cancel := context.WithCancelCause(t.Context())
		err := stalled(ctx, func() { cancel(cause) })
		require.ErrorIs(t, err, cause)
		require.ErrorIs(t, err, context.Canceled)
		require.Equal(t, isTimeout, err.Timeout())
		require.Equal(t, cause == context.Canceled, err.Err == context.Canceled)
	}
}

// Package database/sql returns ctx.Err, and so do pgx and go-sql-driver/mysql.
func TestStalledStatementDoesNotReturnTheCauseOfItsContext(t *testing.T) {
	h, _, db := open(t, "full")
	ctx, cancel := context.WithCancelCause(t.Context())
	stallForever(t, h, "db DELETE inbox", func() { cancel(errors.New("too slow")) })
	require.Equal(t, context.Canceled, errOf(db.ExecContext(ctx, "DELETE FROM inbox")))
}
