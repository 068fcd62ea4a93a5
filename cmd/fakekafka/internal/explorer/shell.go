package explorer

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
)

// pipeGrace is how long a process that a shell command leaves behind may keep its output open.
const pipeGrace = 200 * time.Millisecond

// runShell runs the setup or check command, if there is one. It gets the servers' own addresses in
// place of the proxies, so no fault affects it. The error includes the end of its output.
func (r *run) runShell(role, script string) error {
	if script == "" {
		return nil
	}
	r.shell.Lock()
	defer r.shell.Unlock()
	ctx, cancel := context.WithTimeout(r.ctx, r.WaitLimit)
	defer cancel()
	var output tail
	lines := &lineWriter{secrets: r.Secrets, emit: output.add}
	cmd := shellCommand(ctx, script)
	cmd.Env = r.variables(nil, r.shellAddrs(), r.Proxies).environ()
	defer r.fixed.admit(nil, &cmd.Env)()
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = lines, lines, pipeGrace
	cmd.Cancel = func() error {
		killDescendants(cmd)
		return cmd.Process.Kill()
	}
	err := cmd.Run()
	killDescendants(cmd)
	lines.flush()
	switch {
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		return nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("the %s command did not end within %s (-wait-limit)%s", role, r.WaitLimit, &output)
	}
	return symptom.Attach(fmt.Errorf("the %s command failed (%w)%s", role, err, &output), symptom.OwnCheck)
}

// cannotRun reports whether the shell could not find or execute a command of the script.
func cannotRun(script string, err error) bool {
	var exit *exec.ExitError
	return errors.As(err, &exit) && notExecutable(script, exit.ExitCode())
}
