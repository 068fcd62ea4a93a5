//go:build unix

package fakekafka_test

import (
	"runtime"
	"testing"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestStatusBehindAStartScriptIsLogged(t *testing.T) {
	t.Parallel()
	const (
		unknown = `cannot check the exit status of process "worker"`
		// A shell that is about to block in read can miss a signal.
		waits = `echo ready >&4; while :; do sleep 0.02; done`
		// This worker exits only after its script.
		outlasts = `trap 'while kill -0 $PPID; do sleep 0.01; done; sleep 0.2; exit 3' TERM; ` + waits
	)
	for name, c := range map[string]struct {
		script, worker string
		lax, onLinux   bool
		want           string
	}{
		"script":              {script: `sh -c "$0"; true`, worker: outlasts, want: unknown},
		"quick worker":        {script: `sh -c "$0"; true`, worker: `trap 'exit 3' TERM; ` + waits, onLinux: true, want: unknown},
		"in the background":   {script: `sh -c "$0" &`, worker: `trap 'sleep 1; exit 3' TERM; ` + waits, want: unknown},
		"exec":                {script: `exec sh -c "$0"`, worker: `echo ready >&4; read _ <&3`},
		"script that reports": {script: `trap : TERM; sh -c "$0"; exit $?`, worker: `trap 'exit 143' TERM; ` + waits},
		"RestartOnError":      {script: `sh -c "$0"; true`, worker: outlasts, lax: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if c.onLinux && runtime.GOOS != "linux" {
				t.Skip("only Linux lists the processes of a group")
			}
			tb, terminal := faketb.New(t), newTerminal(t)
			var opts []fk.Option
			if c.lax {
				opts = append(opts, fk.RestartOnError())
			}
			app := fk.Start(tb, opts...).Exec("worker", terminal.script(c.script, c.worker))
			terminal.line()
			app.Restart()
			terminal.line()
			requireUnchecked(t, tb, c.want)
		})
	}
}
