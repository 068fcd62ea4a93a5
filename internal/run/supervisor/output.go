package supervisor

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file keeps the part of a child's output that explains its end.

const maxTail = 2 << 10

// panicLine matches the line with which Go, Java or Rust begins the report of a crash. Python prints
// its reason last.
var panicLine = regexp.MustCompile(`^(panic: |fatal error: |Exception in thread "|thread '.*panicked at )`)

// tail keeps the last maxTail bytes written to it, the first line of the latest panic, and the report
// of the first data race.
type tail struct {
	mu     sync.Mutex
	b      []byte
	line   []byte // the start of the line that has not ended
	panic  string
	report raceReport
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.TrimSpace(string(t.b))
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b = append(t.b, p[max(0, len(p)-maxTail):]...)
	t.b = t.b[max(0, len(t.b)-maxTail):]
	for part := range bytes.Lines(p) {
		t.line = append(t.line, part[:min(len(part), maxTail-len(t.line))]...)
		if part[len(part)-1] != '\n' {
			break
		}
		if panicLine.Match(t.line) {
			t.panic = strings.TrimSpace(string(t.line))
		}
		t.report.addLine(bytes.TrimRight(t.line, "\r\n"))
		t.line = t.line[:0]
	}
	return len(p), nil
}

// explain adds the output, if there is any, to the error of its child.
func (t *tail) explain(err error) error {
	output := t.String()
	if output == "" {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !strings.Contains(output, t.panic) { // a long stack has displaced it
		output = t.panic + "\n…\n" + output
	}
	return &exitError{err, output, t.panic}
}

type exitError struct {
	status        error
	output, panic string
}

func (e *exitError) Error() string {
	return fmt.Sprintf("%v; its output ends with:\n%s", e.status, e.output)
}
func (e *exitError) Unwrap() error { return e.status }

// PanicLine returns the first line of the panic or the data race in the output of a child that has
// failed, or "".
func PanicLine(err error) string {
	var exit *exitError
	if errors.As(err, &exit) {
		return exit.panic
	}
	if race, ok := errors.AsType[*raceError](err); ok && race.report != "" {
		return raceHeading
	}
	return ""
}

// IsGoPanic reports whether the runtime of Go has ended a child. In other languages, an uncaught
// exception can be the usual way to exit with an error.
func IsGoPanic(err error) bool {
	const status = 2
	var exit *exec.ExitError
	line := PanicLine(err)
	isOfGo := strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")
	return isOfGo && errors.As(err, &exit) && exit.ExitCode() == status
}

// Summary returns the error of an incarnation in one line.
func Summary(err error) string {
	if race, ok := errors.AsType[*raceError](err); ok {
		return race.summary()
	}
	var exit *exitError
	switch {
	case !errors.As(err, &exit):
		first, _, _ := strings.Cut(err.Error(), "\n")
		return first
	case exit.panic != "":
		return fmt.Sprintf("%v; it printed: %s", exit.status, textfmt.LogLine(exit.panic))
	}
	last := exit.output[strings.LastIndexByte(exit.output, '\n')+1:]
	return fmt.Sprintf("%v; its output ends with: %s", exit.status, textfmt.LogLine(strings.TrimSpace(last)))
}
