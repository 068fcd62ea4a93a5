//go:build unix

package supervisor

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"
)

// group is the process group of a child.
type group struct {
	id       int
	watchdog *watchdog // nil on a system without a shell
	member   int       // a process that was running at the last check, or 0
}

// startGroup starts the command in a new process group.
func startGroup(cmd *exec.Cmd) (*group, error) {
	var attr syscall.SysProcAttr
	if cmd.SysProcAttr != nil {
		attr = *cmd.SysProcAttr // several commands may share it
	}
	if !attr.Setsid {
		attr.Setpgid, attr.Pgid = true, 0
	}
	dieWithParent(&attr)
	cmd.SysProcAttr = &attr
	g := &group{watchdog: startWatchdog()}
	if err := cmd.Start(); err != nil {
		g.close()
		return nil, err
	}
	if g.id = cmd.Process.Pid; g.watchdog != nil {
		fmt.Fprintln(g.watchdog.input, g.id)
	}
	return g, nil
}

// stopGrace is 0, because a program that ignores the signal is stuck.
const stopGrace = 0

// terminate asks the group to stop, and reports whether it could.
func (g *group) terminate(signal os.Signal) bool {
	_ = syscall.Kill(-g.id, signal.(syscall.Signal))
	_ = syscall.Kill(-g.id, syscall.SIGCONT) // a suspended process cannot handle a signal
	return true
}

// diedOfRequest reports whether the request to stop ended a process that had no handler for it.
func (*group) diedOfRequest(child *os.ProcessState, signal os.Signal) bool {
	return terminated(child, signal)
}

func (g *group) kill() { _ = syscall.Kill(-g.id, syscall.SIGKILL) }

// running reports whether the group has a live process that this user may signal.
func (g *group) running() bool { return syscall.Kill(-g.id, 0) == nil && !g.onlyZombies() }

func (g *group) close() {
	if w := g.watchdog; w != nil {
		_ = w.cmd.Process.Kill()
		_ = w.cmd.Wait()
	}
}

// watchdog is a shell that kills a process group when this process dies, for whatever reason. It
// reads the group's ID and then waits for the end of its input. It has its own process group, so
// Ctrl-C does not reach it.
type watchdog struct {
	cmd   *exec.Cmd
	input io.Writer
}

func startWatchdog() *watchdog {
	cmd := exec.Command("/bin/sh", "-c", `trap '' HUP INT TERM; read -r group || exit; read -r _; kill -9 "-$group"`, "fakekafka-watchdog")
	cmd.Env, cmd.Dir, cmd.SysProcAttr = []string{}, "/", &syscall.SysProcAttr{Setpgid: true}
	input, err := cmd.StdinPipe()
	if err != nil || cmd.Start() != nil {
		return nil
	}
	return &watchdog{cmd, input}
}

// terminated reports whether a signal ended the child. Shells and the JVM exit with 128+signal.
func terminated(s *os.ProcessState, signal os.Signal) bool {
	if s == nil {
		return false
	}
	status, ok := s.Sys().(syscall.WaitStatus)
	return ok && (status.Signal() == signal || status.ExitStatus() == 128+int(signal.(syscall.Signal)))
}

// reportsSignal reports whether a child that was terminated has exited by itself, with 128+signal.
func reportsSignal(s *os.ProcessState) bool { return s.Exited() }

// signalName names the request to stop. It returns "" for an invalid signal.
func signalName(signal os.Signal) string {
	number, _ := signal.(syscall.Signal)
	return unix.SignalName(number)
}
