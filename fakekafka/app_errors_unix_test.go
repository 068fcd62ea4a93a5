//go:build unix

package fakekafka_test

import (
	"context"
	"os/exec"
	"syscall"
	"testing"
	"time"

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

func TestCancelOfACommandsContextStopsItsChild(t *testing.T) {
	t.Parallel()
	const shutdown = "sleep 0.1; echo stopped >&4; "
	for name, c := range map[string]struct {
		trap      string
		ownCancel bool // the command has a Cancel that would kill it
		want      string
	}{
		"exits cleanly":    {trap: shutdown + "exit 0"},
		"exits like a JVM": {trap: shutdown + "exit 143"},
		"fails":            {trap: shutdown + "exit 3", want: "exit status 3"},
		"aborts":           {trap: shutdown + "ulimit -c 0; kill -ABRT $$", want: "signal: abort"},
		"own Cancel":       {trap: shutdown + "exit 3", ownCancel: true, want: "exit status 3"},
	} {
		for when, atEnd := range map[string]bool{"during the test": false, "at its end": true} {
			t.Run(name+"/"+when, func(t *testing.T) {
				t.Parallel()
				tb, terminal := faketb.New(t), newTerminal(t)
				ctx, cancel := context.WithCancel(tb.Context())
				defer cancel()
				k := fk.Start(tb)
				app := k.Exec("worker", func(*fk.Process) *exec.Cmd {
					cmd := exec.CommandContext(ctx, "sh", "-c", `trap "$0" TERM; echo ready >&4; while :; do sleep 0.02; done`, c.trap)
					if c.ownCancel {
						cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGUSR1) }
					}
					return terminal.connect(cmd)
				})
				terminal.line()
				if !atEnd {
					cancel()
					require.Equal(t, c.want != "", app.Exited(t.Context()) != nil)
					require.Contains(t, k.Timeline(), "was told to stop, because the context of its command was canceled")
					if c.want == "" {
						text := timeoutMessage(t, func(ctx context.Context) error { return k.Group("g").Stable(ctx, 1) })
						require.Contains(t, text, `process "worker" was stopped, because the context of its command was canceled`)
					}
				}
				failures := tb.End()
				require.Equal(t, "stopped", terminal.line())
				require.Equal(t, 1, app.Process().Incarnation())
				if c.want != "" {
					require.Contains(t, failures, c.want)
					require.Contains(t, failures, "failed during its shutdown")
					return
				}
				require.Empty(t, failures)
				require.NoError(t, app.Err())
			})
		}
	}
}

func TestCommandWhoseContextIsCanceledBeforeItsStart(t *testing.T) {
	t.Parallel()
	tb := faketb.New(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	k := fk.Start(tb, fk.RestartOnError(), fk.Topic("orders", 1))
	app := k.Exec("worker", func(*fk.Process) *exec.Cmd { return exec.CommandContext(ctx, "true") })
	app.AwaitExit(t)
	require.False(t, tb.Failed(), "the test may have stopped it on purpose")
	k.Topic("orders").Produce(fk.V("a"))
	require.Regexp(t, `(?s)has never connected.*the context of its command was canceled`, timeoutMessage(t, k.Idle))

	app.Restart()
	require.Error(t, app.Exited(t.Context()))
	require.Contains(t, tb.End(), "the context of the command was canceled before its restart")
}

func TestCancelOfACommandKeepsItsPipes(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", `trap 'echo stopped; exit 0' TERM; echo ready; while :; do sleep 0.02; done`)
	output, err := cmd.StdoutPipe()
	require.NoError(t, err)
	app := fk.Start(t).Exec("worker", func(*fk.Process) *exec.Cmd { return cmd })
	_, err = output.Read(make([]byte, 1))
	require.NoError(t, err)
	cancel()
	app.AwaitExit(t)
}

func TestStartOfACommandAtTheEndOfTheTest(t *testing.T) {
	t.Parallel()
	for program, fails := range map[string]bool{"true": false, "./missing": true} {
		tb := faketb.New(t)
		fk.Start(tb, fk.RestartOnError()).Exec("worker", func(*fk.Process) *exec.Cmd {
			if <-tb.Context().Done(); fails {
				return exec.Command(program)
			}
			return exec.CommandContext(tb.Context(), program)
		})
		require.Equal(t, fails, tb.End() != "", program)
	}
}

func TestDeadlineOfACommandFailsTheTest(t *testing.T) {
	t.Parallel()
	tb, terminal := faketb.New(t), newTerminal(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	app := fk.Start(tb).Exec("worker", func(*fk.Process) *exec.Cmd {
		return terminal.connect(exec.CommandContext(expiring{ctx}, "sh", "-c", `echo ready >&4; read _ <&3`))
	})
	terminal.line()
	cancel()
	require.Error(t, app.Exited(t.Context()))
	require.Contains(t, tb.End(), "signal: killed")
}

func TestCrashRestartsACommandThatHasTheContextOfItsProcess(t *testing.T) {
	t.Parallel()
	terminal := newTerminal(t)
	app := fk.Start(t).Exec("worker", func(p *fk.Process) *exec.Cmd {
		return terminal.connect(exec.CommandContext(p.Context(), "sh", "-c", `echo ready >&4; read _ <&3`))
	})
	terminal.line()
	app.Process().Crash()
	terminal.line()
	require.Equal(t, 2, app.Process().Incarnation())
}

func TestFailedShutdownOfAChildNamesItsRemedy(t *testing.T) {
	t.Parallel()
	const rule = "only the exit status 0 or the signal to stop is accepted; "
	for output, want := range map[string]string{
		"poll: context canceled":              rule + "if the program only reports the cancellation, exit with 0 instead",
		"poll: client closed":                 "kgo.WithContext, exit with 0 for kgo.ErrClientClosed",
		"websocket: client closed\ndisk full": rule + "if the test expects this error",
		"disk full":                           rule + "if the test expects this error",
	} {
		t.Run(output, func(t *testing.T) {
			t.Parallel()
			exitWith := func(status string) string {
				tb, terminal := faketb.New(t), newTerminal(t)
				script := `trap 'echo "$0"; exit ` + status + `' TERM; echo ready >&4; while :; do sleep 0.02; done`
				fk.Start(tb, fk.WaitLimit(time.Minute)).Exec("worker", terminal.script(script, output))
				terminal.line()
				return tb.End()
			}
			failures := exitWith("1")
			require.Contains(t, failures, want)
			require.NotContains(t, failures, "before the cancellation")
			require.Empty(t, exitWith("0"))
		})
	}
}
