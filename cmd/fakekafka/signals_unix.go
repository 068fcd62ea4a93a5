//go:build unix

package main

import (
	"os"
	"os/signal"
	"slices"

	"golang.org/x/sys/unix"
)

// forwardedSignals omits ignored signals, so that the command inherits the effect of nohup.
func forwardedSignals() []os.Signal {
	return slices.DeleteFunc([]os.Signal{unix.SIGINT, unix.SIGTERM, unix.SIGHUP, unix.SIGQUIT, unix.SIGUSR1, unix.SIGUSR2}, signal.Ignored)
}

// sentByTerminal reports whether a signal probably comes from the keyboard. The command then has it
// already, and a second Ctrl-C makes many programs skip their cleanup.
func sentByTerminal(sig os.Signal) bool {
	if sig != unix.SIGINT && sig != unix.SIGQUIT {
		return false
	}
	foreground, err := unix.IoctlGetInt(unix.Stdin, unix.TIOCGPGRP)
	own, _ := unix.Getpgid(0) // cannot fail for this process
	return err == nil && foreground == own
}
