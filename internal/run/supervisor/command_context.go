package supervisor

import (
	"context"
	"errors"
	"os"
	"os/exec"
)

// stopAtCancel makes the cancel of a command's context call stop instead of the command's Cancel. A
// deadline still calls Cancel, which kills the child by default. Call it before the command starts.
func stopAtCancel(cmd *exec.Cmd, stop func()) {
	cancel := cmd.Cancel
	if cancel == nil {
		return
	}
	// exec.Cmd keeps its context in an unexported field, and only Start returns why that has ended. Start
	// checks the context first, and then rejects the NUL in this environment. The copy therefore starts no
	// second child if the test calls Cancel itself while the context is live.
	unstarted := *cmd
	unstarted.Env = []string{"invalid=\x00"}
	cmd.Cancel = func() error {
		if probe := unstarted; !errors.Is(probe.Start(), context.Canceled) {
			return cancel()
		}
		stop()
		return os.ErrProcessDone // Wait then returns the child's own result
	}
}
