// Package faketb provides a testing.TB for tests of code that fails or ends its own test.
package faketb

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// TB records errors and logs, and has its own context and cleanups. All other methods reach the
// real test. That includes FailNow, so a failed require is never mistaken for an expected error.
type TB struct {
	testing.TB
	Until time.Time // the result of Deadline, if not zero

	ctx    context.Context
	cancel context.CancelFunc

	mu           sync.Mutex
	errors, logs []string
	cleanups     []func()
	running      int // calls of Stops in progress
}

// New returns a fake test that ends with parent at the latest.
func New(parent testing.TB) *TB {
	tb := &TB{TB: parent}
	tb.ctx, tb.cancel = context.WithCancel(parent.Context())
	parent.Cleanup(func() { tb.End() })
	return tb
}

// Run runs test and its cleanups, and returns the errors that they reported.
func Run(parent testing.TB, test func(testing.TB)) string {
	tb := New(parent)
	tb.Stops(func() { test(tb) })
	return tb.End()
}

// FatalMessage returns the message with which assertion stops its test, or "" if it passes. An
// assertion that reports an error and continues fails parent.
func FatalMessage(parent testing.TB, assertion func(testing.TB)) string {
	parent.Helper()
	tb := New(parent)
	if !tb.Stops(func() { assertion(tb) }) && tb.Failed() {
		parent.Errorf("the error did not stop the test: %s", tb.Errors())
	}
	return tb.Errors()
}

// Stops runs fn on a new goroutine, and reports whether Fatal or Fatalf ended it. Outside Stops,
// those methods fail the real test.
func (tb *TB) Stops(fn func()) bool {
	tb.locked(func() { tb.running++ })
	defer tb.locked(func() { tb.running-- })
	stopped := true
	var wg sync.WaitGroup
	wg.Go(func() { fn(); stopped = false })
	wg.Wait()
	return stopped
}

// End cancels the context, runs the cleanups in reverse order, and returns Errors.
func (tb *TB) End() string {
	tb.cancel()
	for {
		var last func()
		tb.locked(func() {
			if n := len(tb.cleanups); n > 0 {
				last, tb.cleanups = tb.cleanups[n-1], tb.cleanups[:n-1]
			}
		})
		if last == nil {
			return tb.Errors()
		}
		last()
	}
}

// Errors returns the errors so far, separated by newlines.
func (tb *TB) Errors() (text string) {
	tb.locked(func() { text = strings.Join(tb.errors, "\n") })
	return text
}

// TakeErrors is like Errors, and also forgets them.
func (tb *TB) TakeErrors() (text string) {
	tb.locked(func() { text, tb.errors = strings.Join(tb.errors, "\n"), nil })
	return text
}

// Logs returns the log entries so far.
func (tb *TB) Logs() (logs []string) {
	tb.locked(func() { logs = slices.Clone(tb.logs) })
	return logs
}

func (tb *TB) Context() context.Context          { return tb.ctx }
func (tb *TB) Deadline() (time.Time, bool)       { return tb.Until, !tb.Until.IsZero() }
func (tb *TB) Cleanup(fn func())                 { tb.locked(func() { tb.cleanups = append(tb.cleanups, fn) }) }
func (tb *TB) Log(args ...any)                   { tb.record(&tb.logs, args) }
func (tb *TB) Error(args ...any)                 { tb.record(&tb.errors, args) }
func (tb *TB) Logf(format string, args ...any)   { tb.Log(fmt.Sprintf(format, args...)) }
func (tb *TB) Errorf(format string, args ...any) { tb.Error(fmt.Sprintf(format, args...)) }
func (tb *TB) Fatalf(format string, args ...any) { tb.Fatal(fmt.Sprintf(format, args...)) }

// Output returns a writer whose writes are entries of Logs.
func (tb *TB) Output() io.Writer { return output{tb} }

type output struct{ tb *TB }

func (o output) Write(p []byte) (int, error) {
	o.tb.Log(string(p))
	return len(p), nil
}

func (tb *TB) Failed() (failed bool) {
	tb.locked(func() { failed = len(tb.errors) > 0 })
	return failed
}

func (tb *TB) Fatal(args ...any) {
	var expected bool
	tb.locked(func() { expected = tb.running > 0 })
	if !expected {
		tb.TB.Fatal(args...)
	}
	tb.Error(args...)
	runtime.Goexit()
}

func (tb *TB) record(list *[]string, args []any) {
	text := strings.TrimSuffix(fmt.Sprintln(args...), "\n")
	tb.locked(func() { *list = append(*list, text) })
}

func (tb *TB) locked(fn func()) {
	tb.mu.Lock()
	defer tb.mu.Unlock()
	fn()
}
