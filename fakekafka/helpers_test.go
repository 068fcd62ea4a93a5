package fakekafka_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// failure returns the message of an Await or Require call, which must fail.
func failure(t *testing.T, call func(tb testing.TB)) string {
	t.Helper()
	msg := faketb.Run(t, call)
	require.NotEmpty(t, msg, "the call passed")
	return msg
}

// fatalMessage returns the message of a call that must stop the test.
func fatalMessage(t *testing.T, call func(tb testing.TB)) string {
	t.Helper()
	rec := faketb.New(t)
	require.True(t, rec.Stops(func() { call(rec) }))
	return rec.Errors()
}

// timeoutMessage returns the error text of a wait that must time out.
func timeoutMessage(t *testing.T, wait func(ctx context.Context) error) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	err := wait(ctx)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	return err.Error()
}

// stableWith returns a wait for a stable group of n members.
func stableWith(g *fakekafka.Group, n int) func(context.Context) error {
	return func(ctx context.Context) error { return g.Stable(ctx, n) }
}

// canceledMessage returns the error text, without the timeline, of a wait whose condition does not
// hold now.
func canceledMessage(t *testing.T, wait func(ctx context.Context) error) string {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := wait(ctx)
	require.ErrorIs(t, err, context.Canceled)
	text, _, _ := strings.Cut(err.Error(), "\ngroup ")
	return text
}

// checkNow returns the result of a wait that gets no time.
func checkNow(wait func(context.Context) error) error {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return wait(ctx)
}

func caughtUp(g *fakekafka.Group) func(context.Context) error {
	return func(ctx context.Context) error { return g.LagAtMost(ctx, 0) }
}
