//go:build unix

package fakekafka_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestExecSignalsTheProcessGroup(t *testing.T) {
	for want, end := range map[string]func(*fakekafka.App){
		"bye\n": func(a *fakekafka.App) { a.Stop() },
		"":      (*fakekafka.App).Crash,
	} {
		r, w, err := os.Pipe()
		require.NoError(t, err)
		defer r.Close()
		started := make(chan struct{})
		app := fakekafka.Start(t).Exec("child", func(*fakekafka.Process) *exec.Cmd {
			defer close(started) // panics if the child is restarted
			cmd := exec.Command("sh", "-c", `sleep 1000 & trap 'echo bye; exit' TERM; echo "$KAFKA_BOOTSTRAP_SERVERS"; wait`)
			cmd.Stdout = w
			return cmd
		})
		out := bufio.NewReader(r)
		line, err := out.ReadString('\n')
		require.NoError(t, err)
		require.Equal(t, app.Process().Bootstrap()+"\n", line)
		end(app)
		w.Close()
		rest, err := io.ReadAll(out) // ends only when the grandchild is gone too
		require.NoError(t, err)
		require.Equal(t, want, string(rest))
		require.NoError(t, app.Err())
	}
}

func TestExecRestartsAFailedChildButNotAMissingProgram(t *testing.T) {
	k, err := fakekafka.New()
	require.NoError(t, err)
	defer k.Close()
	app := k.Exec("child", func(p *fakekafka.Process) *exec.Cmd {
		if p.Incarnation() == 1 {
			return exec.Command("sh", "-c", "echo no database >&2; exit 3")
		}
		return exec.Command("true")
	})
	app.AwaitExit(t)
	require.Equal(t, 2, app.Process().Incarnation())
	require.EqualError(t, app.Err(), "exit status 3; its output ends with:\nno database")

	app = k.Exec("missing", func(*fakekafka.Process) *exec.Cmd { return exec.Command("fakekafka-no-such-program") })
	require.ErrorContains(t, app.Exited(t.Context()), "executable file not found")
	require.ErrorIs(t, app.Err(), exec.ErrNotFound)
}

func TestErrorOfAChildFailsTheTest(t *testing.T) {
	t.Parallel()
	const runs = "echo; while :; do sleep 0.01; done"
	for name, c := range map[string]struct {
		script     string
		ownContext bool                 // the command has the test's context
		end        func(*fakekafka.App) // nil: the test ends
		want       string
	}{
		"fails":                 {script: "echo; echo no database >&2; exit 3", end: func(a *fakekafka.App) { a.Exited(t.Context()) }, want: "exit status 3; its output ends with:\nno database"},
		"fails in Stop":         {script: "trap 'exit 4' TERM; " + runs, end: func(a *fakekafka.App) { a.Stop() }, want: "exit status 4"},
		"fails at the end":      {script: "trap 'exit 4' TERM; " + runs, want: "exit status 4"},
		"handles the signal":    {script: "trap 'exit 0' TERM; " + runs},
		"dies of the signal":    {script: runs},
		"reports the signal":    {script: "trap 'exit 143' TERM; " + runs},
		"crashes":               {script: runs, end: (*fakekafka.App).Crash},
		"ends with its context": {script: runs, ownContext: true},
	} {
		t.Run(name, func(t *testing.T) {
			r, w, err := os.Pipe()
			require.NoError(t, err)
			defer r.Close()
			defer w.Close()
			tb := faketb.New(t)
			app := fakekafka.Start(tb).Exec("child", func(*fakekafka.Process) *exec.Cmd {
				cmd := exec.Command("sh", "-c", c.script)
				if c.ownContext {
					cmd = exec.CommandContext(tb.Context(), "sh", "-c", c.script)
				}
				cmd.Stdout = w
				return cmd
			})
			_, err = r.Read(make([]byte, 1)) // its trap is set
			require.NoError(t, err)
			if c.end != nil {
				c.end(app)
			}
			if c.ownContext {
				tb.Cleanup(func() { app.AwaitExit(t) }) // before Stop
			}
			if failures := tb.End(); c.want == "" {
				require.Empty(t, failures)
			} else {
				require.Contains(t, failures, `fakekafka: process "child": `+c.want)
			}
			require.Equal(t, 1, app.Process().Incarnation())
		})
	}
}

func TestFailedWaitShowsOutputThatTheTestDoesNotTake(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t)
	app := k.Exec("child", func(*fakekafka.Process) *exec.Cmd {
		cmd := exec.Command("sh", "-c", `echo taken; printf 'old\none\nretry\nretry\n\033[31mno database\n' >&2; exec sleep 1000`)
		cmd.Stdout = io.Discard
		return cmd
	})
	text := func() string { return checkNow(app.Exited).Error() }
	require.Eventually(t, func() bool { return strings.Contains(text(), "no database") }, time.Minute, time.Millisecond)
	require.Equal(t, `fakekafka: process "child" did not exit
    state of child:
        printed: one
        printed repeatedly: retry
        printed: no database`, text())
}
