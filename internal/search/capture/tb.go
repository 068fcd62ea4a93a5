package capture

import (
	"context"
	"fmt"
	"io"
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

// Config describes a T.
type Config struct {
	TB   testing.TB // for ArtifactDir; nil under the command, whose scenario does not call that
	Name string
	// ProcessWide is called before t.Setenv or t.Chdir, with that name. An error stops the test.
	ProcessWide func(method string) error
	// Echo, if set, gets a copy of the log until the test fails, skips or ends.
	Echo io.Writer
	// HeldFor, if set, returns Message.HeldFor.
	HeldFor func() time.Duration
}

// T is the testing.TB of one run. It keeps failures away from the real test.
type T struct {
	testing.TB
	config      Config
	ctx         context.Context
	cancel      context.CancelFunc
	waitExpired atomic.Bool

	mu           sync.Mutex
	helpers      map[uintptr]struct{}
	failures     []Message
	log          runLog
	sources      map[string]*runLog // see Source
	later        laterLines
	cleanups     []func()
	skipped      bool
	failedByUser bool
	isMarked     bool // see MarkFailed
	echo         io.Writer
	onFailure    func()
}

// New returns the T of a test that has not begun.
func New(c Config) *T {
	t := &T{TB: c.TB, config: c, echo: c.Echo, helpers: map[uintptr]struct{}{}, sources: map[string]*runLog{}}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	return t
}

// Run calls the test and then its cleanups, as package testing does.
func (t *T) Run(test func()) {
	t.call(test)
	t.CleanUp()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.echo = nil // a goroutine that the test has left behind may still log
}

// Cancel cancels the context of the test.
func (t *T) Cancel() { t.cancel() }

// CleanUp cancels the context and calls the remaining cleanups.
func (t *T) CleanUp() {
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
func (t *T) call(fn func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		returned := false
		defer func() {
			if p := recover(); p != nil {
				t.Add(Message{Text: fmt.Sprintf("panic: %v\n%s", p, debug.Stack()), ByUser: true})
			} else if !returned && !t.Failed() && !t.Skipped() {
				t.Add(Message{Text: "the test called runtime.Goexit; it must use its own t, not that of the enclosing test"})
			}
		}()
		fn()
		returned = true
	}()
	<-done
}

// OnFailure makes t call fn at its first failure, and again if that failure was retracted.
func (t *T) OnFailure(fn func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.onFailure = fn
}

// SetWaitExpired notes whether the test's latest wait has failed.
func (t *T) SetWaitExpired(expired bool) { t.waitExpired.Store(expired) }

// MarkFailed makes Failed return true, for a failure that the caller reports itself.
func (t *T) MarkFailed() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.isMarked = true
}

// Add records a failure.
func (t *T) Add(m Message) {
	m.Text = Clip(textfmt.StripEscapes(m.Text))
	t.mu.Lock()
	first, notify := len(t.failures) == 0, t.onFailure
	if !first && m.ByUser && !m.isBare() {
		t.later.add(report.Located(m.Site, m.Text)+"\n", maxLater)
	}
	t.failedByUser = t.failedByUser || m.ByUser
	if len(t.failures) < maxMessages {
		t.failures = append(t.failures, m)
	}
	t.mu.Unlock()
	if first && notify != nil {
		notify()
	}
}

// Clip shortens a text to the limit of a failure.
func Clip(text string) string { return strings.TrimSpace(textfmt.Truncate(text, maxMessageLen)) }

// Annotate replaces the Symptom.Detail of the first failure, if there is one.
func (t *T) Annotate(detail any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.failures) > 0 {
		t.failures[0].Symptom.Detail = detail
	}
}

// Retract removes the failure that the cluster reported for err. A fault that cannot be injected
// is not the application's failure.
func (t *T) Retract(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failures = slices.DeleteFunc(t.failures, func(m Message) bool { return m.err == err })
}

// fail records a failure whose text was formatted from args.
func (t *T) fail(text string, args []any) {
	site, byUser := t.site()
	m := Message{Site: site, Text: text, ByUser: byUser || site != ""}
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
	if t.config.HeldFor != nil && OnTestGoroutine() {
		m.HeldFor = t.config.HeldFor()
	}
	if len(args) == 1 {
		m.err, _ = args[0].(error)
	}
	t.Add(m)
}

func (t *T) Error(args ...any)                 { t.fail(fmt.Sprintln(args...), args) }
func (t *T) Errorf(format string, args ...any) { t.fail(fmt.Sprintf(format, args...), args) }
func (t *T) Fatal(args ...any)                 { t.Error(args...); runtime.Goexit() }
func (t *T) Fatalf(format string, args ...any) { t.Errorf(format, args...); runtime.Goexit() }
func (t *T) Fail()                             { t.Error(calledFail) }
func (t *T) FailNow()                          { t.Fatal(calledFailNow) }
func (t *T) Skip(args ...any)                  { t.Log(args...); t.SkipNow() }
func (t *T) Skipf(format string, args ...any)  { t.Skip(fmt.Sprintf(format, args...)) }
func (t *T) Attr(key, value string)            { t.Log(key, value) }
func (t *T) Name() string                      { return t.config.Name }
func (t *T) Context() context.Context          { return t.ctx }

// Deadline reports no deadline: a wait that it cut short would look like a finding.
func (t *T) Deadline() (time.Time, bool) { return time.Time{}, false }

func (t *T) Failed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.failures) > 0 || t.isMarked
}

func (t *T) SkipNow() {
	t.mu.Lock()
	t.skipped = true
	t.mu.Unlock()
	runtime.Goexit()
}

func (t *T) Skipped() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.skipped
}

func (t *T) Cleanup(fn func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cleanups = append(t.cleanups, fn)
}
