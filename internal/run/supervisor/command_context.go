package supervisor

import (
	"context"
	"errors"
	"os/exec"
	"runtime"
	"sync/atomic"
)

// canceledError means that the test has canceled the context of a command, which has ended the child
// or kept it from starting.
type canceledError struct{ error }

func (e canceledError) Unwrap() error { return e.error }

// commandContext observes the context that a command has from exec.CommandContext, if any.
type commandContext struct {
	cmd       *exec.Cmd
	unstarted exec.Cmd
	ended     atomic.Bool // it ended while the child was running
}

// observeContext must be called before the command starts.
func observeContext(cmd *exec.Cmd) *commandContext {
	c := &commandContext{cmd: cmd, unstarted: *cmd}
	c.unstarted.Env = []string{"invalid=\x00"} // it must never start, even if the test calls Cancel itself
	if cancel := cmd.Cancel; cancel != nil {
		cmd.Cancel = func() error { c.ended.Store(true); return cancel() }
	}
	return c
}

// explains reports whether the end of the context alone has caused an error of Wait.
func (c *commandContext) explains(err error) bool {
	state := c.cmd.ProcessState
	// Windows reports a kill as an exit status.
	bySignal := runtime.GOOS == "windows" || state == nil || !state.Exited() || terminated(state)
	return c.ended.Load() && (bySignal || errors.Is(err, context.Canceled))
}

// timedOut reports whether the context's deadline has ended the child. A command does not expose its
// context, but Start returns the error of one that has ended.
func (c *commandContext) timedOut() bool {
	return c.ended.Load() && errors.Is(c.unstarted.Start(), context.DeadlineExceeded)
}
