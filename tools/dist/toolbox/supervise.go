package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"syscall"
)

// runCommand runs a command in place of this process, or under it if this is process 1.
func runCommand(args, env []string) (int, error) {
	path, err := exec.LookPath(args[0])
	if err != nil {
		return 0, err
	}
	if os.Getpid() != 1 {
		return 0, fmt.Errorf("%s: %w", path, syscall.Exec(path, args, env))
	}
	return supervise(path, args, env, os.Stdout)
}

// runFiltered runs a command and passes its standard output to filter, which must read to the end.
func runFiltered(args, env []string, filter func(io.Reader)) (int, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // a closed log must not end the command
	done := make(chan struct{})
	go func() {
		defer close(done)
		filter(r)
	}()
	code, err := supervise(args[0], args, env, w)
	w.Close()
	<-done
	return code, err
}

// supervise runs a command and does the work of process 1: it forwards signals, and it reaps
// orphans, which a health check with "timeout" leaves each time. It returns the exit code.
func supervise(path string, args, env []string, stdout *os.File) (int, error) {
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGQUIT, syscall.SIGUSR1, syscall.SIGUSR2)
	if !signal.Ignored(syscall.SIGHUP) { // keep the effect of nohup
		signal.Notify(signals, syscall.SIGHUP)
	}
	// SIGKILL cannot be forwarded, so the kernel ends the command when this thread ends.
	runtime.LockOSThread()
	pid, err := syscall.ForkExec(path, args, &syscall.ProcAttr{
		Env: env, Files: []uintptr{0, stdout.Fd(), 2}, Sys: &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL},
	})
	if err != nil {
		return 0, fmt.Errorf("%s: %w", path, err)
	}
	go func() {
		for sig := range signals {
			_ = syscall.Kill(pid, sig.(syscall.Signal)) // it may just have exited
		}
	}()
	for {
		var status syscall.WaitStatus
		switch exited, err := syscall.Wait4(-1, &status, 0, nil); {
		case err != nil && err != syscall.EINTR:
			return 0, err
		case exited == pid && status.Signaled():
			return 128 + int(status.Signal()), nil
		case exited == pid:
			return status.ExitStatus(), nil
		}
	}
}
