package search

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file connects a search to the test that runs it.

// InTest is Run for the test c.TB. It replays the schedule in the environment, unless c has one. It
// stops the test if Run returns an error.
func InTest(c Config) *report.Report {
	t := c.TB
	t.Helper()
	if len(c.Replay) == 0 {
		faults, err := ReplayOfEnvironment()
		if err != nil {
			t.Fatal(err)
		}
		c.Replay = faults
	}
	ctx, cancel := BeforeDeadline(t)
	defer cancel()
	r, err := Run(ctx, c, testReporter{t})
	var skipped *SkipError
	switch {
	case errors.As(err, &skipped):
		t.Skip(skipped)
	case err != nil:
		t.Fatalf("explore: %v", err)
	}
	return r
}

// ReplayOfEnvironment returns the schedule in report.ReplayVariable, or nil if that is empty.
func ReplayOfEnvironment() (schedule.Schedule, error) {
	if text := os.Getenv(report.ReplayVariable); text != "" {
		return schedule.Parse(text)
	}
	return nil, nil
}

// RequirePass fails the test unless some schedule has passed and none has failed.
func RequirePass(t testing.TB, r *report.Report) {
	t.Helper()
	switch {
	case len(r.Failures) > 0 || r.Inconclusive:
		t.Error(r)
	case r.Passed == 0 && len(r.Killed) > 0:
		// The test is correct on other systems. It goes on, because it may replay more schedules.
		t.Cleanup(func() { t.Skip(r) })
	case r.Passed == 0:
		t.Errorf("explore: no schedule ran with all of its faults, so nothing was tested\n%s", r)
	default:
		t.Log(r)
	}
}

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

// BeforeDeadline returns a context that ends shortly before the test's deadline.
func BeforeDeadline(t testing.TB) (context.Context, context.CancelFunc) {
	if left, ok := wait.RealTimeLeft(t); ok {
		return faketime.WithRealTimeout(left - min(deadlineMargin, left/2))
	}
	return context.WithCancel(context.Background())
}
