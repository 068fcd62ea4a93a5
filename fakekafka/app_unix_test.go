//go:build unix

package fakekafka_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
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
	app.AwaitExit(t)
	require.ErrorIs(t, app.Err(), exec.ErrNotFound)
}
