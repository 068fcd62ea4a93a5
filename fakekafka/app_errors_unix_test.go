//go:build unix

package fakekafka_test

import (
	"context"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// expiring reports its cancellation as the end of a deadline.
type expiring struct{ context.Context }

func (c expiring) Err() error {
	if c.Context.Err() != nil {
		return context.DeadlineExceeded
	}
	return nil
}

// A deferred cancel runs before the end of the test can be detected.
func TestNoProcessErrorsWithACommandsOwnContext(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		trap             string // if set, the context sends SIGTERM
		early, isTimeout bool
		want, unchecked  string
	}{
		"killed":           {unchecked: "has ended it without a shutdown"},
		"before its start": {early: true, unchecked: "canceled before it started"},
		"exits cleanly":    {trap: "exit 0"},
		"exits like a JVM": {trap: "exit 143"},
		"fails":            {trap: "exit 3", want: "exit status 3"},
		"aborts":           {trap: "ulimit -c 0; kill -ABRT $$", want: "signal: abort"},
		"timeout":          {isTimeout: true, want: "signal: killed"},
	} {
		t.Run(name, func(t *testing.T) {
			tb, terminal := faketb.New(t), newTerminal(t)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if c.isTimeout {
				ctx = expiring{ctx}
			}
			if c.early {
				cancel()
			}
			app := fk.Start(tb, fk.NoProcessErrors()).Exec("worker", func(*fk.Process) *exec.Cmd {
				cmd := exec.CommandContext(ctx, "sh", "-c", `trap "$0" TERM; echo ready >&4; while :; do sleep 0.02; done`, c.trap)
				if c.trap != "" {
					cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
				}
				return terminal.connect(cmd)
			})
			if !c.early {
				terminal.line()
			}
			cancel()
			err := app.Exited(t.Context())
			require.ErrorContains(t, err, "did not finish")
			if c.want != "" {
				require.Contains(t, tb.End(), c.want)
				return
			}
			require.ErrorContains(t, err, "the test has canceled the context of its command")
			requireUnchecked(t, tb, c.unchecked)
			require.NoError(t, app.Err())
			require.Equal(t, 1, app.Process().Incarnation())
		})
	}
}
