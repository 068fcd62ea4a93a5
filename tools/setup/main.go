//go:build go1.21

// Setup creates the test module kafkatest, with a first test that passes. Run it beside go.mod:
//
//	go run third_party/fakekafka/tools/setup/main.go
//
// If a package main uses a Kafka client, it also writes a test of that program. It changes nothing
// outside kafkatest, and overwrites no file. If kafkatest/go.mod exists, it updates the replace lines
// there, and adds the test of a program if there is none. docs/install.md has the details.
package main

// The go command builds this file in the user's module, with the toolchain that this module
// selects. It must therefore be one file that uses only the standard library of Go 1.21, the first
// release that can download a newer toolchain. The build constraint makes the compiler and go vet
// check that version. The file only starts commandPackage, which does the work.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"syscall"
)

const (
	rootModule     = "github.com/fakekafka/fakekafka"
	commandPackage = "./tools/setup/internal/command"
)

var moduleLine = regexp.MustCompile(`(?m)^module (\S+)`)

func main() {
	dir, err := os.Getwd()
	if err != nil {
		os.Exit(fail(os.Stderr, err))
	}
	_, source, _, _ := runtime.Caller(0)
	checkout, err := findCheckout(source, dir)
	if err != nil {
		os.Exit(fail(os.Stderr, err))
	}
	// A signal ends only the child, so that launch can remove its temporary folder.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := launch(ctx, checkout, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(status)
}

// fail prints an error, and returns the exit status for it.
func fail(stderr io.Writer, err error) int {
	fmt.Fprintln(stderr, "setup:", err)
	return 1
}

// findCheckout returns the checkout that contains source, which is the compiler's name for this file.
func findCheckout(source, dir string) (string, error) {
	if filepath.IsAbs(source) {
		checkout := filepath.Join(source, "..", "..", "..")
		if !isCheckout(checkout) {
			return "", fmt.Errorf("%s is not in a checkout of fakekafka; run the file in the submodule", source)
		}
		return checkout, nil
	}
	// With -trimpath in GOFLAGS, the name has no folder. Try the documented place.
	for {
		checkout := filepath.Join(dir, "third_party", "fakekafka")
		if isCheckout(checkout) {
			return checkout, nil
		}
		if dir == filepath.Dir(dir) {
			return "", errors.New(`-trimpath hides the folder of fakekafka; start the command with "go run -trimpath=false"`)
		}
		dir = filepath.Dir(dir)
	}
}

func isCheckout(dir string) bool {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	match := moduleLine.FindSubmatch(text)
	return match != nil && string(match[1]) == rootModule
}

// launch builds commandPackage, runs it, and returns its exit status. The command gets the user's
// folder and environment, so that it sees the user's toolchain. With go run, it would see ours.
func launch(ctx context.Context, checkout string, args []string, stdout, stderr io.Writer) int {
	// Users set GOTMPDIR if programs cannot run in the system's temporary folder.
	temporary, err := os.MkdirTemp(os.Getenv("GOTMPDIR"), "fakekafka-setup-")
	if err != nil {
		return fail(stderr, err)
	}
	defer os.RemoveAll(temporary)
	program, err := filepath.Abs(filepath.Join(temporary, "setup.exe")) // Windows needs the extension
	if err != nil {
		return fail(stderr, err)
	}

	build := interruptible(ctx, "go", "build", "-o", program, commandPackage)
	build.Dir = checkout
	// An empty GOFLAGS would not override the value from "go env -w". An interrupted build leaves its
	// work folder in GOTMPDIR.
	build.Env = append(build.Environ(), "GOWORK=off", "GOFLAGS=-mod=readonly -buildvcs=false", "GOTMPDIR="+filepath.Dir(program))
	if text, err := build.CombinedOutput(); err != nil {
		return fail(stderr, fmt.Errorf("go build in %s: %w\n%s", checkout, err, bytes.TrimSpace(text)))
	}

	cmd := interruptible(ctx, program, append([]string{checkout}, args...)...)
	cmd.Stdout, cmd.Stderr = stdout, stderr
	err = cmd.Run()
	var exit *exec.ExitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &exit) && exit.Exited():
		return exit.ExitCode() // the command has printed the cause
	}
	return fail(stderr, err)
}

// interruptible returns a command that gets an interrupt when ctx ends. On Windows, it gets Ctrl-C
// from the console instead.
func interruptible(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd
}
