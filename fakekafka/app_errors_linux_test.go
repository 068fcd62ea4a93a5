package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestFailedShutdownNamesTheOtherProcessesThatItsSignalHasEnded(t *testing.T) {
	t.Parallel()
	const (
		ended = "SIGTERM goes to the child's whole process group, and has also ended other processes in it (sh)"
		// At its stop, this child gives its helper a last task, and fails if the helper does.
		needsHelper = `trap 'stop=1' TERM
			{ trap '' PIPE; trap 'stop=1' TERM; echo ready >&4; until [ "$stop" ]; do :; done; echo; } | sh -c "$0" || exit 1`
		hangs = `trap : TERM; sh -c "$0" <&3; while :; do read _ <&3; done`
		helps = `echo ready >&4; until read _; do :; done; `
	)
	for name, c := range map[string]struct {
		child, helper string
		want          string
		namesHelper   bool
	}{
		"no handler":        {child: needsHelper, helper: helps, want: "exit status 1", namesHelper: true},
		"stuck":             {child: hangs, helper: "echo ready >&4; " + helps, want: "is stuck", namesHelper: true},
		"ignored":           {child: needsHelper, helper: `trap '' TERM; ` + helps},
		"ignored and fails": {child: needsHelper, helper: `trap '' TERM; ` + helps + "exit 3", want: "exit status 1"},
		"handled and fails": {child: needsHelper, helper: `trap : TERM; ` + helps + "exit 3", want: "exit status 1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tb, terminal, limit := faketb.New(t), newTerminal(t), time.Minute
			if c.child == hangs {
				limit = time.Second
			}
			app := fk.Start(tb, fk.WaitLimit(limit)).Exec("worker", terminal.script(c.child, c.helper))
			terminal.line()
			terminal.line()
			app.Stop()
			failures := tb.End()
			require.Equal(t, c.want == "", failures == "", failures)
			require.Contains(t, failures, c.want)
			if c.namesHelper {
				require.Contains(t, failures, ended)
			} else {
				require.NotContains(t, failures, "also ended")
			}
		})
	}
}
