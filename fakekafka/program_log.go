package fakekafka

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/internal/run/supervisor"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file takes the output of a Program to the test's log.

// programLog writes to the log of the test that has called Build, until that test ends.
type programLog struct {
	mu sync.Mutex
	w  io.Writer
	tb testing.TB // nil after the test's end, or after fail
}

func newProgramLog(tb testing.TB) *programLog {
	l := &programLog{w: tb.Output(), tb: tb}
	tb.Cleanup(func() { // a later write would panic
		l.mu.Lock()
		defer l.mu.Unlock()
		l.w, l.tb = io.Discard, nil
	})
	return l
}

func (l *programLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(p)
}

// fail fails the test once.
func (l *programLog) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.tb != nil {
		l.tb.Error(err)
		l.tb = nil
	}
}

// logOutput sends the output of a Program's command to the test of the process's cluster, which may be a
// subtest of the one that has called Build. Call finish when the command has ended.
func (p *Process) logOutput(cmd *exec.Cmd) (finish func()) {
	stdout, _ := cmd.Stdout.(*programLog)
	stderr, _ := cmd.Stderr.(*programLog)
	if stdout == nil && stderr == nil {
		return func() {}
	}
	log := cmp.Or(stdout, stderr)
	lines := &namedLines{w: log, prefix: display.Name(p.Name()) + ": "}
	switch tb := p.app.k.tb.(type) {
	case interface{ Source(string) testing.TB }: // a search and servicetest keep the end of a long log
		lines.w, lines.isUnlimited = tb.Source(p.Name()).Output(), true
	case testing.TB:
		lines.w = tb.Output()
	}
	out := &supervisor.Observed{Writer: lines}
	if stdout != nil {
		cmd.Stdout = out
	}
	if stderr != nil {
		cmd.Stderr = out
	}
	return func() {
		lines.flush()
		if race := p.in.Race(); race != nil && p.app.k.tb == nil { // the cluster has no test to fail
			log.fail(fmt.Errorf("fakekafka: process %q: %w", p.Name(), race))
		}
	}
}

// The limits of namedLines, in bytes. A test keeps its whole log in memory.
const maxLoggedOutput, maxLoggedLine = 1 << 20, 64 << 10

// namedLines writes whole lines, each after a prefix, so that the lines of several processes stay apart.
type namedLines struct {
	w           io.Writer
	prefix      string
	isUnlimited bool

	line    []byte // that has not ended
	written int
}

func (l *namedLines) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		l.line = append(l.line, part...)
		if part[len(part)-1] == '\n' || len(l.line) >= maxLoggedLine {
			l.flush()
		}
	}
	return len(p), nil
}

func (l *namedLines) flush() {
	line := l.line
	l.line = l.line[:0]
	if len(line) == 0 || l.written > maxLoggedOutput {
		return
	}
	n, _ := fmt.Fprintf(l.w, "%s%s\n", l.prefix, bytes.TrimRight(line, "\r\n"))
	if l.isUnlimited {
		return
	}
	if l.written += n; l.written > maxLoggedOutput {
		fmt.Fprintf(l.w, "%s… the log omits the output beyond 1 MiB\n", l.prefix)
	}
}
