package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"time"
)

// startError means that a command could not be started. A restart would not help.
type startError struct{ error }

func (e startError) Unwrap() error { return e.error }

// RunCommand runs a child process as the work of the incarnation. It asks the child to terminate
// when ctx is canceled and kills it on a crash. Errors include the end of the child's output.
func (in *Incarnation) RunCommand(ctx context.Context, cmd *exec.Cmd) error {
	if cmd == nil {
		return startError{errors.New("the command is nil")}
	}
	output := new(tail)
	if cmd.Stdout == nil {
		cmd.Stdout = output
	}
	if cmd.Stderr == nil {
		cmd.Stderr = output
	}
	if cmd.WaitDelay == 0 {
		cmd.WaitDelay = 500 * time.Millisecond // a grandchild may keep the output pipe open
	}
	// Linux sends the parent-death signal when the thread that started the child exits.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	isolate(cmd)
	if err := cmd.Start(); err != nil {
		return startError{err}
	}
	killAll := func() { kill(cmd.Process) }
	in.kill.Store(&killAll)
	defer context.AfterFunc(ctx, func() {
		if in.alive.Err() != nil { // the crash may have come before the child existed
			killAll()
		} else {
			terminate(cmd.Process)
		}
	})()
	defer context.AfterFunc(in.alive, killAll)()
	err := cmd.Wait()
	switch text := strings.TrimSpace(string(output.b)); {
	case err == nil, errors.Is(err, exec.ErrWaitDelay), ctx.Err() != nil && terminated(cmd.ProcessState):
		return nil
	case text != "":
		return fmt.Errorf("%w; its output ends with:\n%s", err, text)
	}
	return err
}

const maxTail = 2 << 10

// tail keeps the last maxTail bytes written to it.
type tail struct{ b []byte }

func (t *tail) Write(p []byte) (int, error) {
	t.b = append(t.b, p[max(0, len(p)-maxTail):]...)
	t.b = t.b[max(0, len(t.b)-maxTail):]
	return len(p), nil
}
