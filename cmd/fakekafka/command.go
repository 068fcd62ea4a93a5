package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/schemas"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Exit codes of "fakekafka run", as in a shell.
const (
	exitCannotRun = 126
	exitNotFound  = 127
	exitSignaled  = 128 // plus the signal's number
)

const maxTimelineLines = 200

// runCommand runs the command of "fakekafka run" and returns its exit code. The broker keeps
// running after a signal, so that the command can commit and leave its groups.
func (s *server) runCommand(signals chan os.Signal, stdout, stderr io.Writer) (int, error) {
	signal.Notify(signals, forwardedSignals()...)
	var witness groupWitness
	witness.start()
	defer witness.stop()
	if len(signals) > 0 { // interrupted during startup
		return exitSignaled + int((<-signals).(syscall.Signal)), nil
	}
	s.reportCompose(stderr)
	cmd := exec.Command(s.flags.command[0], s.flags.command[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, stdout, stderr
	cmd.Env = append(os.Environ(), s.commandEnv()...)
	if err := cmd.Start(); errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
		return exitNotFound, err
	} else if err != nil {
		return exitCannotRun, err
	}
	var err error
	s.allowingResets(func() { err = waitForwarding(cmd, signals, &witness) })
	if cmd.ProcessState == nil {
		return exitFailure, err
	}
	code := cmd.ProcessState.ExitCode()
	if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		code = exitSignaled + int(status.Signal())
	}
	for _, each := range s.all() {
		each.stopFollowing()
		if code != 0 {
			each.reportFailure(stderr, code)
		}
	}
	s.printRequiredACLs(stdout)
	return code, nil
}

func (s *server) commandEnv() []string {
	env := []string{"KAFKA_BOOTSTRAP_SERVERS=" + strings.Join(s.cluster.Addrs(), ",")}
	if s.page != nil {
		env = append(env, "FAKEKAFKA_HTTP_URL="+s.page.URL(), httpTokenEnv+"="+s.page.Token())
	}
	if s.registry != nil {
		env = append(env, schemas.URLVariable+"="+s.registry.URL())
	}
	if s.tlsFiles.CA != "" {
		env = append(env, "FAKEKAFKA_TLS_DIR="+filepath.Dir(s.tlsFiles.CA))
	}
	return append(env, s.composeEnv()...)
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

// reportFailure prints the end of the timeline, and the diagnoses.
func (s *server) reportFailure(w io.Writer, code int) {
	lines := strings.Split(strings.TrimRight(s.cluster.Timeline(), "\n"), "\n")
	if extra := len(lines) - maxTimelineLines; extra > 0 {
		lines = append([]string{fmt.Sprintf("timeline (%d earlier lines omitted)", extra)}, lines[extra:]...)
	}
	var hints []string
	for _, d := range s.cluster.Diagnoses() {
		hints = append(hints, d.Message)
	}
	if !s.wasReset && s.cluster.Requests(fakekafka.AnyAPI).Count() == 0 {
		hints = append(hints, "no client sent a request; does the command read KAFKA_BOOTSTRAP_SERVERS?")
	}
	if s.flags.log.json {
		s.logger.Error("the command failed", "exit_code", code, "timeline", lines, "diagnoses", hints)
		return
	}
	s.log.Flush()
	heading := s.named(fmt.Errorf("the command exited with code %d", code))
	fmt.Fprintf(w, "\nfakekafka: %s\n%s\n", display.OneLine(heading.Error()), strings.Join(lines, "\n"))
	for _, hint := range hints {
		fmt.Fprintln(w, "diagnosis:", hint)
	}
}
