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
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	maxMessages   = 32      // failures kept per run
	maxMessageLen = 8 << 10 // bytes
)

// Message is a failure reported during a run.
type Message struct {
	Site    string // file:line of the assertion, if known
	Text    string
	Symptom symptom.Symptom
	err     error // set if the failure was reported as a single error value
	// HeldFor is set if the test's own goroutine reported it after a fault had kept it waiting so long.
	HeldFor time.Duration
}

// recorder is the testing.TB of one run. It keeps failures away from the real test.
type recorder struct {
	testing.TB  // for ArtifactDir; nil under the command, whose scenario does not call that
	name        string
	ctx         context.Context
	cancel      context.CancelFunc
	parallel    bool
	injector    *Injector   // may be nil
	waitExpired atomic.Bool // a wait of package fakekafka has failed

	mu       sync.Mutex
	helpers  map[uintptr]struct{}
	failures []Message
	log      runLog
	cleanups []func()
	skipped  bool

	onFailure func() // see Injector.OnFailure
}

func newRecorder(t testing.TB, name string, parallel bool) *recorder {
	r := &recorder{TB: t, name: name, parallel: parallel, helpers: map[uintptr]struct{}{}}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

// run calls the test and then its cleanups, as package testing does.
func (r *recorder) run(test func()) {
	r.call(test)
	r.cleanUp()
}

func (r *recorder) cleanUp() {
	r.cancel()
	for {
		r.mu.Lock()
		last := len(r.cleanups) - 1
		if last < 0 {
			r.mu.Unlock()
			return
		}
		cleanup := r.cleanups[last]
		r.cleanups = r.cleanups[:last]
		r.mu.Unlock()
		r.call(cleanup)
	}
}

// call runs fn on its own goroutine, which FailNow may end.
func (r *recorder) call(fn func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		returned := false
		defer func() {
			if p := recover(); p != nil {
				r.add(Message{Text: fmt.Sprintf("panic: %v\n%s", p, debug.Stack())})
			} else if !returned && !r.Failed() && !r.Skipped() {
				r.add(Message{Text: "the test called runtime.Goexit; it must use its own t, not that of the enclosing test"})
			}
		}()
		fn()
		returned = true
	}()
	<-done
}

func (r *recorder) add(m Message) {
	m.Text = clip(textfmt.StripEscapes(m.Text))
	r.mu.Lock()
	first, notify := len(r.failures) == 0, r.onFailure
	if len(r.failures) < maxMessages {
		r.failures = append(r.failures, m)
	}
	r.mu.Unlock()
	if first && notify != nil {
		notify()
	}
}

func clip(text string) string {
	if len(text) > maxMessageLen {
		text = strings.ToValidUTF8(text[:maxMessageLen], "") + "…"
	}
	return strings.TrimSpace(text)
}

// retract removes the failure that the cluster reported for err. A fault that cannot be injected
// is not the application's failure.
func (r *recorder) retract(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures = slices.DeleteFunc(r.failures, func(m Message) bool { return m.err == err })
}

// site returns the first caller that is not a helper or part of fakekafka. It also reports whether
// the code that called the recorder is the user's.
func (r *recorder) site() (site string, byUser bool) {
	helpers := map[string]bool{}
	r.mu.Lock()
	for pc := range r.helpers {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		helpers[frame.Function] = true
	}
	r.mu.Unlock()
	var pcs [50]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	called := false // the frames of the recorder's own methods are behind
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		ours := slices.ContainsFunc(ownFunctions, func(p string) bool { return strings.HasPrefix(f.Function, p) })
		if !called && !strings.Contains(f.Function, recorderMethods) {
			called, byUser = true, !ours
		}
		if !ours && !helpers[f.Function] {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line), byUser
		}
	}
	return "", false
}

const recorderMethods = "inject.(*recorder)."

// onTestGoroutine reports whether the caller runs below recorder.call.
func onTestGoroutine() bool {
	return bytes.Contains(debug.Stack(), []byte(recorderMethods+"call"))
}

const module = "github.com/fakekafka/fakekafka/"

var ownFunctions = []string{"runtime.", "sync.", module + "explore.", module + "fakekafka.", module + "internal/"}

func (r *recorder) Helper() {
	var pc [1]uintptr
	runtime.Callers(2, pc[:])
	r.mu.Lock()
	defer r.mu.Unlock()
	r.helpers[pc[0]] = struct{}{}
}

// fail records a failure whose text was formatted from args.
func (r *recorder) fail(text string, args []any) {
	site, byUser := r.site()
	m := Message{Site: site, Text: text}
	// After a failed wait, the user's assertion probably just reports its error, as require.NoError does.
	if byUser && !r.waitExpired.Load() {
		m.Symptom = symptom.OwnCheck
	}
	for _, arg := range args {
		err, _ := arg.(error)
		if attached, ok := symptom.Of(err); ok {
			m.Symptom = attached
		}
	}
	if r.injector != nil && onTestGoroutine() {
		m.HeldFor = r.injector.clock.keptWaiting()
	}
	if len(args) == 1 {
		m.err, _ = args[0].(error)
	}
	r.add(m)
}

func (r *recorder) Log(args ...any) {
	text := fmt.Sprintln(args...)
	r.withLog(func(l *runLog) { l.add(text) })
}

// withLog changes the log, which ends at the first failure.
func (r *recorder) withLog(change func(*runLog)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.failures) == 0 {
		change(&r.log)
	}
}

func (r *recorder) Error(args ...any)                 { r.fail(fmt.Sprintln(args...), args) }
func (r *recorder) Errorf(format string, args ...any) { r.fail(fmt.Sprintf(format, args...), args) }
func (r *recorder) Fatal(args ...any)                 { r.Error(args...); runtime.Goexit() }
func (r *recorder) Fatalf(format string, args ...any) { r.Errorf(format, args...); runtime.Goexit() }
func (r *recorder) Fail()                             { r.Error("the test called Fail") }
func (r *recorder) FailNow()                          { r.Fatal("the test called FailNow") }
func (r *recorder) Logf(format string, args ...any)   { r.Log(fmt.Sprintf(format, args...)) }
func (r *recorder) Skip(args ...any)                  { r.Log(args...); r.SkipNow() }
func (r *recorder) Skipf(format string, args ...any)  { r.Skip(fmt.Sprintf(format, args...)) }
func (r *recorder) Attr(key, value string)            { r.Log(key, value) }
func (r *recorder) Name() string                      { return r.name }
func (r *recorder) Context() context.Context          { return r.ctx }
func (r *recorder) Output() io.Writer                 { return logWriter{r} }

type logWriter struct{ r *recorder }

func (w logWriter) Write(p []byte) (int, error) {
	w.r.withLog(func(l *runLog) { l.write(p) })
	return len(p), nil
}

// Deadline reports no deadline: a wait that it cut short would look like a finding.
func (r *recorder) Deadline() (time.Time, bool) { return time.Time{}, false }

func (r *recorder) Failed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.failures) > 0
}

func (r *recorder) SkipNow() {
	r.mu.Lock()
	r.skipped = true
	r.mu.Unlock()
	runtime.Goexit()
}

func (r *recorder) Skipped() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.skipped
}

func (r *recorder) Cleanup(fn func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cleanups = append(r.cleanups, fn)
}

func (r *recorder) TempDir() string {
	dir, err := os.MkdirTemp("", "explore")
	r.must(err)
	r.Cleanup(func() { r.must(os.RemoveAll(dir)) })
	return dir
}

func (r *recorder) Setenv(key, value string) {
	r.requireSerial("Setenv")
	old, had := os.LookupEnv(key)
	r.must(os.Setenv(key, value))
	r.Cleanup(func() {
		if had {
			r.must(os.Setenv(key, old))
		} else {
			r.must(os.Unsetenv(key))
		}
	})
}

func (r *recorder) Chdir(dir string) {
	r.requireSerial("Chdir")
	old, err := os.Getwd()
	r.must(err)
	r.must(os.Chdir(dir))
	r.Cleanup(func() { r.must(os.Chdir(old)) })
}

func (r *recorder) requireSerial(method string) {
	if r.parallel {
		r.Fatalf("t.%s affects the whole process and cannot be used with Scenario.Parallel", method)
	}
}

func (r *recorder) must(err error) {
	if err != nil {
		r.Fatal(err)
	}
}
