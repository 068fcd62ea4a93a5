package inject

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	maxMessages   = 32      // failures kept per run
	maxMessageLen = 8 << 10 // bytes
)

// runTB is the testing.TB of one run. It keeps failures away from the real test.
type runTB struct {
	testing.TB  // for ArtifactDir; nil under the command, whose scenario does not call that
	name        string
	ctx         context.Context
	cancel      context.CancelFunc
	processWide func(method string) error
	clock       *waitClock
	waitExpired atomic.Bool // the test's latest wait has failed

	mu       sync.Mutex
	helpers  map[uintptr]struct{}
	failures []Message
	log      runLog
	cleanups []func()
	skipped  bool
	echo     io.Writer // if set, it gets the log too

	onFailure func() // see Run.OnFailure
}

func newRunTB(t testing.TB, name string, processWide func(string) error, clock *waitClock) *runTB {
	tb := &runTB{TB: t, name: name, processWide: processWide, clock: clock, helpers: map[uintptr]struct{}{}}
	tb.ctx, tb.cancel = context.WithCancel(context.Background())
	return tb
}

// run calls the test and then its cleanups, as package testing does.
func (t *runTB) run(test func()) {
	t.call(test)
	t.cleanUp()
}

func (t *runTB) cleanUp() {
	t.cancel()
	for {
		t.mu.Lock()
		last := len(t.cleanups) - 1
		if last < 0 {
			t.mu.Unlock()
			return
		}
		cleanup := t.cleanups[last]
		t.cleanups = t.cleanups[:last]
		t.mu.Unlock()
		t.call(cleanup)
	}
}

// call runs fn on its own goroutine, which FailNow may end.
func (t *runTB) call(fn func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		returned := false
		defer func() {
			if p := recover(); p != nil {
				t.add(Message{Text: fmt.Sprintf("panic: %v\n%s", p, debug.Stack())})
			} else if !returned && !t.Failed() && !t.Skipped() {
				t.add(Message{Text: "the test called runtime.Goexit; it must use its own t, not that of the enclosing test"})
			}
		}()
		fn()
		returned = true
	}()
	<-done
}

func (t *runTB) add(m Message) {
	m.Text = clip(textfmt.StripEscapes(m.Text))
	t.mu.Lock()
	first, notify := len(t.failures) == 0, t.onFailure
	if len(t.failures) < maxMessages {
		t.failures = append(t.failures, m)
	}
	t.mu.Unlock()
	if first && notify != nil {
		notify()
	}
}

func clip(text string) string { return strings.TrimSpace(textfmt.Truncate(text, maxMessageLen)) }

// retract removes the failure that the cluster reported for err. A fault that cannot be injected
// is not the application's failure.
func (t *runTB) retract(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failures = slices.DeleteFunc(t.failures, func(m Message) bool { return m.err == err })
}

// site returns the first caller that is not a helper or part of fakekafka. It also reports whether
// the code that called t is the user's.
func (t *runTB) site() (site string, byUser bool) {
	helpers := map[string]bool{}
	t.mu.Lock()
	for pc := range t.helpers {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		helpers[frame.Function] = true
	}
	t.mu.Unlock()
	var pcs [50]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	called := false // the frames of the methods of t have been skipped
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		ours := slices.ContainsFunc(ownFunctions, func(p string) bool { return strings.HasPrefix(f.Function, p) })
		if !called && !strings.Contains(f.Function, tbMethods) {
			called, byUser = true, !ours
		}
		if !ours && !helpers[f.Function] {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line), byUser
		}
	}
	return "", false
}

// tbMethods is the prefix of the methods of runTB in a stack trace.
const tbMethods = "inject.(*runTB)."

// onTestGoroutine reports whether the caller runs below runTB.call.
func onTestGoroutine() bool {
	return bytes.Contains(debug.Stack(), []byte(tbMethods+"call"))
}

const module = "github.com/fakekafka/fakekafka/"

var ownFunctions = []string{
	"runtime.", "sync.", module + "explore.", module + "fakekafka.", module + "internal/",
	module + "servicetest.", module + "servicetest/",
}

func (t *runTB) Helper() {
	var pc [1]uintptr
	runtime.Callers(2, pc[:])
	t.mu.Lock()
	defer t.mu.Unlock()
	t.helpers[pc[0]] = struct{}{}
}

// fail records a failure whose text was formatted from args.
func (t *runTB) fail(text string, args []any) {
	site, byUser := t.site()
	m := Message{Site: site, Text: text}
	// After a failed wait, the user's assertion probably just reports its error, as require.NoError does.
	if byUser && !t.waitExpired.Load() {
		m.Symptom = symptom.OwnCheck
	}
	for _, arg := range args {
		err, _ := arg.(error)
		if attached, ok := symptom.Of(err); ok {
			m.Symptom = attached
		}
	}
	if onTestGoroutine() {
		m.HeldFor = t.clock.keptWaiting()
	}
	if len(args) == 1 {
		m.err, _ = args[0].(error)
	}
	t.add(m)
}

func (t *runTB) Log(args ...any) {
	text := fmt.Sprintln(args...)
	t.withLog(func(l *runLog) { l.add(text) })
	if echo := t.echoing(); echo != nil {
		site, _ := t.site()
		_, _ = io.WriteString(echo, report.Located(site, strings.TrimRight(text, "\n"))+"\n")
	}
}

// echoing returns the writer that gets a copy of the log, or nil.
func (t *runTB) echoing() io.Writer {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.failures) > 0 || t.skipped {
		return nil
	}
	return t.echo
}

// withLog changes the log, which ends at the first failure or at a skip.
func (t *runTB) withLog(change func(*runLog)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.failures) == 0 && !t.skipped {
		change(&t.log)
	}
}

func (t *runTB) Error(args ...any)                 { t.fail(fmt.Sprintln(args...), args) }
func (t *runTB) Errorf(format string, args ...any) { t.fail(fmt.Sprintf(format, args...), args) }
func (t *runTB) Fatal(args ...any)                 { t.Error(args...); runtime.Goexit() }
func (t *runTB) Fatalf(format string, args ...any) { t.Errorf(format, args...); runtime.Goexit() }
func (t *runTB) Fail()                             { t.Error("the test called Fail") }
func (t *runTB) FailNow()                          { t.Fatal("the test called FailNow") }
func (t *runTB) Logf(format string, args ...any)   { t.Log(fmt.Sprintf(format, args...)) }
func (t *runTB) Skip(args ...any)                  { t.Log(args...); t.SkipNow() }
func (t *runTB) Skipf(format string, args ...any)  { t.Skip(fmt.Sprintf(format, args...)) }
func (t *runTB) Attr(key, value string)            { t.Log(key, value) }
func (t *runTB) Name() string                      { return t.name }
func (t *runTB) Context() context.Context          { return t.ctx }
func (t *runTB) Output() io.Writer                 { return logWriter{t} }

type logWriter struct{ t *runTB }

func (w logWriter) Write(p []byte) (int, error) {
	w.t.withLog(func(l *runLog) { l.write(p) })
	if echo := w.t.echoing(); echo != nil {
		return echo.Write(p)
	}
	return len(p), nil
}

// Deadline reports no deadline: a wait that it cut short would look like a finding.
func (t *runTB) Deadline() (time.Time, bool) { return time.Time{}, false }

func (t *runTB) Failed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.failures) > 0
}

func (t *runTB) SkipNow() {
	t.mu.Lock()
	t.skipped = true
	t.mu.Unlock()
	runtime.Goexit()
}

func (t *runTB) Skipped() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.skipped
}

func (t *runTB) Cleanup(fn func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cleanups = append(t.cleanups, fn)
}

func (t *runTB) TempDir() string {
	dir, err := os.MkdirTemp("", "explore")
	t.must(err)
	t.Cleanup(func() { t.must(os.RemoveAll(dir)) })
	return dir
}

func (t *runTB) Setenv(key, value string) {
	t.must(t.processWide("Setenv"))
	old, had := os.LookupEnv(key)
	t.must(os.Setenv(key, value))
	t.Cleanup(func() {
		if had {
			t.must(os.Setenv(key, old))
		} else {
			t.must(os.Unsetenv(key))
		}
	})
}

func (t *runTB) Chdir(dir string) {
	t.must(t.processWide("Chdir"))
	old, err := os.Getwd()
	t.must(err)
	t.must(os.Chdir(dir))
	t.Cleanup(func() { t.must(os.Chdir(old)) })
}

func (t *runTB) must(err error) {
	if err != nil {
		t.Fatal(err)
	}
}
