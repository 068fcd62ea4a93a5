//go:build unix

package servecmd

import (
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// forwardedSignals omits ignored signals, so that the command inherits the effect of nohup.
func forwardedSignals() []os.Signal {
	return slices.DeleteFunc([]os.Signal{unix.SIGINT, unix.SIGTERM, unix.SIGHUP, unix.SIGQUIT, unix.SIGUSR1, unix.SIGUSR2}, signal.Ignored)
}

// groupWitness tells a signal to the whole process group, such as Ctrl-C, from one to this process
// alone. Go does not report a signal's sender, so the witness is an idle process in the same group,
// which only the first kind ends.
type groupWitness struct {
	cmd   *exec.Cmd // nil if it could not be started
	input io.Closer
}

func (w *groupWitness) start() {
	*w = groupWitness{}
	cmd := exec.Command("/bin/sh", "-c", "ulimit -c 0; exec cat") // SIGQUIT must not leave a core file
	cmd.Env = []string{"PATH=/bin:/usr/bin:" + os.Getenv("PATH")}
	if input, err := cmd.StdinPipe(); err == nil && cmd.Start() == nil {
		*w = groupWitness{cmd, input}
	}
}

// stop ends the witness and returns the signal that had reached it, or nil.
func (w *groupWitness) stop() os.Signal {
	if w.cmd == nil {
		return nil
	}
	w.input.Close()
	_ = w.cmd.Process.Signal(unix.SIGCONT) // it may have been suspended with the group
	if _ = w.cmd.Wait(); w.cmd.ProcessState == nil {
		return nil
	}
	if status, ok := w.cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return status.Signal()
	}
	return nil
}

// reached reports whether a signal that this process has received also went to the command.
func (w *groupWitness) reached(command *os.Process, sig os.Signal) bool {
	used := *w
	w.start()
	toGroup := used.stop() == sig || used.cmd == nil && probablyTyped(sig)
	group, err := unix.Getpgid(command.Pid)
	return toGroup && err == nil && group == ownGroup()
}

// probablyTyped guesses whether a signal comes from the keyboard, on a system without a shell.
func probablyTyped(sig os.Signal) bool {
	if sig != unix.SIGINT && sig != unix.SIGQUIT {
		return false
	}
	terminal, err := unix.Open("/dev/tty", unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return false
	}
	defer unix.Close(terminal)
	foreground, err := unix.IoctlGetInt(terminal, unix.TIOCGPGRP)
	return err == nil && foreground == ownGroup()
}

func ownGroup() int {
	id, _ := unix.Getpgid(0) // cannot fail for this process
	return id
}
