package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// A wait is woken by the change that it waits for; it never sleeps or polls. The limit is a safety net.

// limited is a context for one Await call: WaitLimit, or what is left of the test's own deadline if that is less.
func (k *Cluster) limited(tb testing.TB) (context.Context, context.CancelFunc) {
	if ctx := core.RemoteLimit(tb); ctx != nil {
		return context.WithCancel(ctx)
	}
	limit := k.core.Options.WaitLimit
	if at, ok := testDeadline(tb); ok {
		// A second is left for the report.
		limit = min(limit, max(time.Until(at)-time.Second, time.Millisecond))
	}
	return k.core.Options.Limit(limit)
}

// within runs a wait of an Await call and fails the test if it ends with an error.
func (k *Cluster) within(tb testing.TB, wait func(ctx context.Context) error) {
	tb.Helper()
	k.releaseBeforeCleanups()
	ctx, cancel := k.limited(tb)
	defer cancel()
	err := wait(ctx)
	if hint := virtualTimeHint(ctx.Err()); err != nil && !strings.Contains(err.Error(), hint) {
		err = fmt.Errorf("%w%s", err, hint) // the wait does not use waitFailed
	}
	if k.noteWait(err != nil); err != nil {
		k.beforeFatal(tb)
	}
	check(tb, err)
}

// virtualTimeHint returns a line for a wait that timed out in a bubble, and otherwise "". err is the
// error of the wait's context.
func virtualTimeHint(err error) string {
	if !errors.Is(err, context.DeadlineExceeded) || !bubble.Active() {
		return ""
	}
	return "\n    the wait ran in a synctest bubble, so its time was virtual and passed as soon as all goroutines were blocked; " +
		"if the application sleeps or backs off for longer, raise WaitLimit, or the timeout of the context that you passed"
}

// testDeadline returns when the test binary is killed. A bubble has no such time on its clock.
func testDeadline(tb testing.TB) (at time.Time, ok bool) {
	t, has := tb.(interface{ Deadline() (time.Time, bool) })
	if !has || bubble.Active() {
		return time.Time{}, false
	}
	defer func() { _ = recover() }() // a TB of another framework may not implement it
	return t.Deadline()
}

// await waits until check, which runs on the control loop, says that it is so; if it never does, the error says what was
// wanted and what check saw last.
func (k *Cluster) await(ctx context.Context, wanted string, check func() (ok bool, saw string)) error {
	began := time.Now()
	var saw string
	err := k.core.Backend.Await(ctx, func() bool {
		var ok bool
		ok, saw = check()
		return ok
	})
	if err == nil {
		k.noteWait(false)
		return nil
	}
	return k.waitFailed(err, began, wanted, saw)
}

// waitFailed describes a wait that its context or the cluster's shutdown ended with err.
func (k *Cluster) waitFailed(err error, began time.Time, wanted, saw string) error {
	wanted = display.OneLine(wanted)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		k.noteWait(true)
		return &waitError{fmt.Sprintf("wanted %s; after %s got:%s%s", wanted, time.Since(began).Round(time.Millisecond), after(saw), virtualTimeHint(err)), saw, err}
	case errors.Is(err, context.Canceled):
		return &waitError{fmt.Sprintf("wanted %s; when the wait was canceled, got:%s", wanted, after(saw)), saw, err}
	}
	if k.ended.Load() {
		err = k.late()
	}
	return fmt.Errorf("wanted %s: %w", wanted, err)
}

// after is a text behind a colon: on the same line, or on its own lines.
func after(text string) string {
	if text == "" || strings.HasPrefix(text, "\n") {
		return text
	}
	return " " + text
}

// waitError is a wait whose context ended: it says what was wanted and seen, and is still the context's error to errors.Is.
type waitError struct {
	text, saw string
	cause     error
}

func (e *waitError) Error() string { return e.text }
func (e *waitError) Saw() string   { return e.saw }
func (e *waitError) Unwrap() error { return e.cause }

// now runs check on the control loop, once.
func (k *Cluster) now(wanted string, check func() (ok bool, saw string)) error {
	var ok bool
	var saw string
	k.core.Backend.Look(func() { ok, saw = check() })
	if err := k.core.Backend.Err(); err != nil {
		return fmt.Errorf("wanted %s: %w", display.OneLine(wanted), err)
	}
	if !ok {
		return fmt.Errorf("wanted %s; got: %s", display.OneLine(wanted), saw)
	}
	return nil
}

// steered reports the error of a steering call: it is returned, and under Start it fails the test too, so that the
// call can be written without a check. What the call made scripted members do is done when it returns.
func (k *Cluster) steered(what string, err error) error {
	k.core.Backend.Rest()
	k.releaseBeforeCleanups()
	if err == nil {
		return nil
	}
	if k.ended.Load() {
		err = k.late()
	}
	err = fmt.Errorf("fakekafka: %s: %w", what, err)
	if k.tb != nil {
		k.tb.Helper()
		k.fail(err)
	}
	return err
}

// late is the error of what is asked of a cluster whose test has ended.
func (k *Cluster) late() error {
	return fmt.Errorf("the cluster is closed: it was started for %s, which has ended; start it with the test that needs it", k.tb.Name())
}

// fail fails the test. One that has ended can't be failed: testing panics. The tests around it can, and of a subtest testing has done so by then.
func (k *Cluster) fail(err error) {
	k.tb.Helper()
	defer func() {
		switch p := recover(); {
		case p == nil:
		case !k.ended.Load():
			panic(p)
		case !strings.Contains(k.tb.Name(), "/") || p != fmt.Sprintf("Fail in goroutine after %s has completed", k.tb.Name()):
			panic(err) // nobody is there to fail
		}
	}()
	k.tb.Error(err)
}
