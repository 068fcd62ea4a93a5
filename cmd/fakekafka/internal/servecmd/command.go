package servecmd

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/program"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// Exit codes of "fakekafka run", as in a shell.
const (
	exitCannotRun = 126
	exitNotFound  = 127
	exitSignaled  = 128 // plus the signal's number
)

// cannotRun returns the exit code and the error for a command that did not start. It hides secrets,
// because a variable before the command becomes the program's name.
func cannotRun(err error) (int, error) {
	code := exitCannotRun
	if errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
		code = exitNotFound
	}
	return code, errors.New(program.StartError(err, nil))
}

// runCommand runs the command of "fakekafka run" and returns its exit code. The broker keeps
// running after a signal, so that the command can commit and leave its groups.
func (s *session) runCommand(command []string, signals chan os.Signal) (int, error) {
	signal.Notify(signals, forwardedSignals()...)
	var witness groupWitness
	witness.start()
	defer witness.stop()
	if len(signals) > 0 { // interrupted during startup
		return exitSignaled + int((<-signals).(syscall.Signal)), nil
	}
	s.reportCompose()
	cmd := program.Command(command)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, s.Stdout, s.Stderr
	cmd.Env = append(slices.DeleteFunc(os.Environ(), core.DescribesBroker), s.commandEnv()...)
	if err := cmd.Start(); err != nil {
		return cannotRun(err)
	}
	if err := waitForwarding(cmd, signals, &witness); cmd.ProcessState == nil {
		return console.ExitFailure, err
	}
	code := cmd.ProcessState.ExitCode()
	if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		code = exitSignaled + int(status.Signal())
	}
	for _, each := range s.servers {
		if wasReset := each.Finish(); code != 0 {
			s.reportFailure(each, wasReset, code)
		}
	}
	return code, nil
}

func (s *session) commandEnv() []string {
	first := s.servers[0]
	env := []string{"KAFKA_BOOTSTRAP_SERVERS=" + strings.Join(first.Cluster().Addrs(), ",")}
	if first.Web != nil {
		env = append(env, core.URLVariable+"="+first.Web.URL(), core.TokenVariable+"="+first.Web.Token())
	}
	if first.RegistryURL != nil {
		env = append(env, schemas.URLVariable+"="+first.RegistryURL.String())
	}
	if first.TLSFiles.CA != "" {
		env = append(env, core.TLSDirVariable+"="+filepath.Dir(first.TLSFiles.CA))
	}
	for _, each := range s.servers {
		if name := strings.NewReplacer("-", "_", ".", "_").Replace(strings.ToUpper(each.Name)); name != "" {
			env = append(env, "FAKEKAFKA_BOOTSTRAP_"+name+"="+strings.Join(each.Cluster().Addrs(), ","))
		}
	}
	return env
}

// waitForwarding waits for the command and passes on the signals that it has not received itself.
// A second Ctrl-C makes many programs skip their cleanup.
func waitForwarding(cmd *exec.Cmd, signals <-chan os.Signal, witness *groupWitness) error {
	done := make(chan error, 1)
	go func() { done <- cmd.Wait() }()
	for {
		select {
		case err := <-done:
			return err
		case sig := <-signals:
			if !witness.reached(cmd.Process, sig) {
				_ = cmd.Process.Signal(sig) // it may just have exited
			}
		}
	}
}
