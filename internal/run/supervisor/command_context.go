package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"sync/atomic"
)

// canceledError means that the test has canceled the context of a command, which has ended the child
// or kept it from starting.
type canceledError struct{ error }

func (e canceledError) Unwrap() error { return e.error }

// commandContext observes the context that a command has from exec.CommandContext, if any.
//
// The test creates the command, and exec.Cmd keeps its context in an unexported field. Without package
// unsafe, the context can be observed in only two ways. The command calls Cancel when the context ends,
// but does not pass the reason. Start returns the reason, but can be called only once on a command.
// A commandContext therefore wraps Cancel, and keeps a copy of the command for a second call of Start.
type commandContext struct {
	cmd       *exec.Cmd
	unstarted exec.Cmd    // a copy of cmd with the same context; only contextErr uses it
	ended     atomic.Bool // the context ended while the child was running
}

// invalidVariable is an environment variable that Start rejects, because it contains a NUL.
const invalidVariable = "invalid=\x00"

// observeContext must be called before the command starts.
func observeContext(cmd *exec.Cmd) *commandContext {
	c := &commandContext{cmd: cmd, unstarted: *cmd}
	// The test may call Cancel itself while the context is still live. The copy must not start a
	// second child then.
	c.unstarted.Env = []string{invalidVariable}
	if cancel := cmd.Cancel; cancel != nil {
		cmd.Cancel = func() error {
			c.ended.Store(true)
			return cancel()
		}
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

// unknownStatus says that the context has ended the child without a shutdown, or returns "". err is
// the result of Wait.
func (c *commandContext) unknownStatus(err error) string {
	state := c.cmd.ProcessState
	if !c.explains(err) || state == nil || state.Success() || terminated(state) {
		return ""
	}
	return fmt.Sprintf("the context of its command has ended it without a shutdown (%s); "+
		"create the command with exec.Command, because the end of the test stops the process", state)
}

// timedOut reports whether the context's deadline has ended the child. Call it at most once.
func (c *commandContext) timedOut() bool {
	return c.ended.Load() && errors.Is(c.contextErr(), context.DeadlineExceeded)
}

// contextErr returns the error of the context if that has ended, and an unrelated error otherwise.
// It starts no process: Start checks the context first, and then rejects the environment.
func (c *commandContext) contextErr() error { return c.unstarted.Start() }
