package supervisor

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"reflect"
	"runtime"
	"sync"
	"sync/atomic"
)

// commandContext observes the context that a command has from exec.CommandContext, if any.
//
// The test creates the command, and exec.Cmd keeps its context in an unexported field. Without package
// unsafe, the context can be observed in only two ways. The command calls Cancel when the context ends,
// but does not pass the reason. Start returns the reason, but can be called only once on a command.
// A commandContext therefore wraps Cancel, and keeps a copy of the command for a second call of Start.
type commandContext struct {
	cmd       *exec.Cmd
	unstarted exec.Cmd    // a copy of cmd with the same context
	ownCancel atomic.Bool // the context was canceled, and has called a Cancel that the test has set
}

// invalidVariable is an environment variable that Start rejects, because it contains a NUL.
const invalidVariable = "invalid=\x00"

// observeContext makes the cancel of the command's context call stop instead of killing the child. A
// deadline still kills it, and a Cancel that the test has set still runs. Call it before the command starts.
func observeContext(cmd *exec.Cmd, stop func()) *commandContext {
	c := &commandContext{cmd: cmd, unstarted: *cmd}
	// Start checks the context first, and then rejects this environment. The copy therefore starts no
	// second child if the test calls Cancel itself while the context is live.
	c.unstarted.Env = []string{invalidVariable}
	contextErr := sync.OnceValue(c.unstarted.Start)
	if cancel := cmd.Cancel; cancel != nil {
		cmd.Cancel = func() error {
			switch {
			case errors.Is(contextErr(), context.DeadlineExceeded):
			case sourceFile(cancel) != sourceFile(exec.CommandContext):
				c.ownCancel.Store(true)
			default:
				stop()
				return os.ErrProcessDone // Wait then returns the child's own result
			}
			return cancel()
		}
	}
	return c
}

// sourceFile identifies the default Cancel, because functions cannot be compared, and the name of a
// closure changes when its function is inlined.
func sourceFile(function any) string {
	pc := reflect.ValueOf(function).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	return file
}

// explains reports whether the test's own Cancel alone has caused an error of Wait.
func (c *commandContext) explains(err error) bool {
	state := c.cmd.ProcessState
	bySignal := state != nil && !faulted(state) && (!state.Exited() || terminated(state))
	return c.ownCancel.Load() && (bySignal || errors.Is(err, context.Canceled))
}
