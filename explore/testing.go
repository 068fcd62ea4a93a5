package explore

import (
	"context"
	"testing"
	"time"
)

// This file connects a search to the test that runs it.

// testReporter shows progress only under go test -v.
type testReporter struct{ t testing.TB }

func (r testReporter) Notice(line string) { r.t.Log("explore: " + line) }

func (r testReporter) Progress(line string) {
	if testing.Testing() && testing.Verbose() {
		r.Notice(line)
	}
}

// deadlineMargin is the time left before the deadline of go test for printing the report.
const deadlineMargin = 3 * time.Second

// contextOf returns a context that ends shortly before the test's deadline.
func contextOf(t testing.TB) (context.Context, context.CancelFunc) {
	if at := deadlineOf(t); !at.IsZero() {
		return context.WithDeadline(context.Background(), at)
	}
	return context.WithCancel(context.Background())
}

func deadlineOf(t testing.TB) (at time.Time) {
	defer func() { _ = recover() }() // a TB of another framework may not implement Deadline
	if t, ok := t.(interface{ Deadline() (time.Time, bool) }); ok {
		if end, ok := t.Deadline(); ok {
			at = end.Add(-min(deadlineMargin, time.Until(end)/2))
		}
	}
	return at
}
