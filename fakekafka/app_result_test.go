package fakekafka_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// opaqueError wraps an error without showing its text.
type opaqueError struct{ cause error }

func (opaqueError) Error() string   { return "the consumer has ended" }
func (e opaqueError) Unwrap() error { return e.cause }

// codedError is an opaqueError that also has its own comparison.
type codedError struct{ opaqueError }

func (codedError) Is(target error) bool { return target == errPolling }

// kindError is one failure with a category, which errors.Is finds too.
type kindError struct{ kind, cause error }

func (e kindError) Error() string   { return e.kind.Error() + ": " + e.cause.Error() }
func (e kindError) Unwrap() []error { return []error{e.kind, e.cause} }

// markedError is a kindError that does not show its kind.
type markedError struct{ kindError }

func (e markedError) Error() string { return e.cause.Error() }

// fieldsError is a kindError that prints other fields too.
type fieldsError struct{ kindError }

func (e fieldsError) Error() string {
	return fmt.Sprintf("%v (topic a, partition 1): %v", e.kind, e.cause)
}

// commaList is a list of two failures.
type commaList []error

func (l commaList) Error() string   { return fmt.Sprintf("db: %v, consumer: %v", l[0], l[1]) }
func (l commaList) Unwrap() []error { return l }

// causeList is one failure, followed by its cause.
type causeList []error

func (l causeList) Error() string   { return fmt.Sprintf("%v: %v", l[0], l[1]) }
func (l causeList) Unwrap() []error { return l }

// formattedList prints its elements with the format that is its first element.
type formattedList []error

func (l formattedList) Unwrap() []error { return l[1:] }
func (l formattedList) Error() string {
	text := l[0].Error()
	for _, err := range l[1:] {
		text = strings.Replace(text, "%v", err.Error(), 1)
	}
	return text
}

// varyingError has another text in each call, like an error that prints the entries of a map.
type varyingError struct{ calls atomic.Int32 }

func (e *varyingError) Error() string { return fmt.Sprintf("disk full (%d)", e.calls.Add(1)) }

type statusError struct{ text string }

func (e *statusError) Error() string { return e.text }

var (
	errDiskFull = errors.New("disk full")
	errPolling  = errors.New("polling")
)

// An instanceEnd is a way in which the function of an instance ends once a context is canceled.
type instanceEnd struct {
	result func(canceled context.Context) error
	want   string // a part of the error, or "" if the end is no failure
	panics bool
	// NoProcessErrors rejects such a cancellation after a stop, because it could hide an error.
	isAmbiguous bool
}

var instanceEnds = map[string]instanceEnd{
	"nil":          {result: func(context.Context) error { return nil }},
	"cancellation": {result: context.Context.Err},
	"wrapped cancellation": {result: func(ctx context.Context) error {
		return fmt.Errorf("polling: %w", context.Cause(ctx))
	}},
	"two cancellations": {result: func(ctx context.Context) error { return errors.Join(ctx.Err(), context.Cause(ctx)) }},
	"opaque cancellation": {isAmbiguous: true, result: func(ctx context.Context) error {
		return errors.Join(opaqueError{fmt.Errorf("polling: %w", ctx.Err())})
	}},
	"cancellation with a label": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("%w: %w", errPolling, ctx.Err())
	}},
	"cancellation before a label": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("%w (%w)", errors.Join(ctx.Err(), ctx.Err()), errPolling)
	}},
	"cancellation with a code": {isAmbiguous: true, result: func(ctx context.Context) error {
		return codedError{opaqueError{codedError{opaqueError{fmt.Errorf("polling: %w", ctx.Err())}}}}
	}},
	"cancellation beside a nil pointer": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("%w: %w", (*statusError)(nil), ctx.Err())
	}},
	"cancellation with a kind": {isAmbiguous: true, result: func(ctx context.Context) error {
		return kindError{errPolling, ctx.Err()}
	}},
	"cancellation with a mark": {isAmbiguous: true, result: func(ctx context.Context) error {
		return markedError{kindError{errPolling, ctx.Err()}}
	}},
	"cancellation with fields": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fieldsError{kindError{errPolling, ctx.Err()}}
	}},
	"cancellation with other semicolons": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("stopping; %w: query %q: %w (topic=a; group=b)", errPolling, "SELECT 1;", ctx.Err())
	}},
	"cancellation with a repeated label": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("stopped polling; %w: %w; polling has ended", errPolling, ctx.Err())
	}},
	"cancellation that repeats its label": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("%w (%w)", fmt.Errorf("polling; stopped: %w", ctx.Err()), errPolling)
	}},
	"repeated cancellation with a label": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("%v\n%w: %w", ctx.Err(), errPolling, ctx.Err())
	}},
	"cancellation with an empty label": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("stopping; %w%w", errors.New(""), ctx.Err())
	}},
	"cancellation after an unpaired quote": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf(`item 27": %w: query %q: %w`, errPolling, "SELECT 1;", ctx.Err())
	}},
	"cancellation after a quotation without a space": {isAmbiguous: true, result: func(ctx context.Context) error {
		return fmt.Errorf("%w: query%q: %w", errPolling, "a;b", ctx.Err())
	}},
	"cancellation as a cause in a slice": {isAmbiguous: true, result: func(ctx context.Context) error {
		return causeList{errPolling, ctx.Err()}
	}},
	"cancellation as a named cause in a slice": {isAmbiguous: true, result: func(ctx context.Context) error {
		return formattedList{errors.New("%v: caused by %v"), errPolling, ctx.Err()}
	}},
	"chained cancellations": {isAmbiguous: true, result: func(ctx context.Context) error {
		return errorList{fmt.Errorf("%w: reader", ctx.Err()), fmt.Errorf("%w: writer", ctx.Err())}
	}},

	"error chained with a list": {want: "disk full", result: func(ctx context.Context) error {
		return errorList{errDiskFull, errors.Join(ctx.Err())}
	}},
	"error before a comma": {want: "disk full", result: func(ctx context.Context) error {
		return commaList{errDiskFull, ctx.Err()}
	}},
	"joined error with a varying text": {want: "disk full", result: func(ctx context.Context) error {
		return errors.Join(new(varyingError), ctx.Err())
	}},
	"error with a place in a slice": {want: "disk full", result: func(ctx context.Context) error {
		return formattedList{errors.New("%v: in db, %v: in consumer"), errDiskFull, ctx.Err()}
	}},
	"error in brackets in a slice": {want: "disk full", result: func(ctx context.Context) error {
		return formattedList{errors.New("[%v: worker 0] [%v: worker 1]"), errDiskFull, ctx.Err()}
	}},
	"labeled error in a slice": {want: "disk full", result: func(ctx context.Context) error {
		return formattedList{errors.New("%v: %v, %v"), errPolling, errDiskFull, ctx.Err()}
	}},
	"error before a quotation without a space": {want: "disk full", result: func(ctx context.Context) error {
		return fmt.Errorf("%w in file%q; topic %q: %w", errDiskFull, "dir/", "o", ctx.Err())
	}},
	"quoted error": {want: "disk full", result: func(ctx context.Context) error {
		return fmt.Errorf(`flush: "%w"; poll: "%w"`, errDiskFull, ctx.Err())
	}},
	"repeated error": {want: "disk full", result: func(ctx context.Context) error {
		return fmt.Errorf("%v: flush: %w; poll: %w", errDiskFull, errDiskFull, ctx.Err())
	}},
	"listed error": {want: "disk full", result: func(ctx context.Context) error {
		return fmt.Errorf("flush: %w; poll: %w", errDiskFull, ctx.Err())
	}},
	"error":         {want: "disk full", result: func(context.Context) error { return errDiskFull }},
	"joined error":  {want: "disk full", result: func(ctx context.Context) error { return errors.Join(errDiskFull, ctx.Err()) }},
	"chained error": {want: "disk full", result: func(ctx context.Context) error { return errorList{errDiskFull, ctx.Err()} }},
	"panic":         {want: "panic: context canceled", panics: true, result: func(ctx context.Context) error { panic(ctx.Err()) }},
	"Goexit":        {want: "runtime.Goexit", panics: true, result: func(context.Context) error { runtime.Goexit(); return nil }},
}

// An endingTest is a test with one instance, whose first incarnation leaves a connection open. The
// supervisor waits for that connection when the function has ended.
type endingTest struct {
	tb    *faketb.TB
	k     *fk.Cluster
	app   *fk.App
	first *fk.Process
}

// An instanceStop is a call that stops an instance.
type instanceStop struct {
	call                                 func(endingTest)
	crashes, restarts, closes, endsATest bool
}

var instanceStops = map[string]instanceStop{
	"Stop":            {call: func(e endingTest) { e.app.Stop() }},
	"Restart":         {call: func(e endingTest) { e.app.Restart() }, restarts: true},
	"end of the test": {call: func(e endingTest) { e.tb.End() }, endsATest: true},
	"Crash":           {call: func(e endingTest) { e.app.Crash() }, crashes: true},
	"Process.Crash":   {call: func(e endingTest) { e.first.Crash(); synctest.Wait() }, crashes: true, restarts: true},
	"Close":           {call: func(e endingTest) { e.k.Close() }, crashes: true, closes: true},
}

func startEndingTest(t *testing.T, strict bool, first func(context.Context) error) endingTest {
	e, opts := endingTest{tb: faketb.New(t)}, []fk.Option{fk.InMemoryNetwork()}
	if strict {
		opts = append(opts, fk.NoProcessErrors())
	}
	e.k = fk.Start(e.tb, opts...)
	e.app = e.k.Go("worker", func(ctx context.Context, p *fk.Process) error {
		if p.Incarnation() > 1 {
			return idleApp(ctx, p)
		}
		return first(ctx)
	})
	e.first = e.app.Process()
	dialBroker(t, e.k, "client", e.first.Bootstrap()).Do(metadataRequest())
	return e
}

// An endingCase is one row of TestEveryEndOfAnInstance.
type endingCase struct {
	end    instanceEnd
	stop   instanceStop
	strict bool
	// The function ends before the call, because the test cancels a context of its own. Otherwise it
	// ends because of the call.
	endsFirst bool
}

// want returns whether Err must report the end, and whether the end must fail the test.
func (c endingCase) want() (isReported, failsTest bool) {
	isFailure := c.end.want != ""
	switch {
	case c.stop.crashes && !(c.endsFirst && isFailure):
		return false, false
	case c.strict && c.end.isAmbiguous, c.strict && isFailure, c.end.panics:
		return true, true
	}
	return isFailure && (c.endsFirst || !c.stop.endsATest), false
}

func (c endingCase) run(t *testing.T) {
	own, cancel := context.WithCancel(t.Context())
	defer cancel()
	e := startEndingTest(t, c.strict, func(ctx context.Context) error {
		if c.endsFirst {
			ctx = own
		}
		<-ctx.Done()
		return c.end.result(ctx)
	})
	cancel()
	synctest.Wait()
	began := time.Now()
	c.stop.call(e)
	if c.stop.crashes {
		require.Zero(t, time.Since(began), "the crash has waited for the connection")
	}

	isReported, failsTest := c.want()
	if isReported {
		require.ErrorContains(t, e.app.Err(), c.end.want)
	} else {
		require.NoError(t, e.app.Err())
	}
	if !c.stop.restarts {
		err := e.app.Exited(t.Context())
		require.Equal(t, c.strict && isReported, err != nil, "Exited returned %v", err)
	}
	if !c.stop.closes && !c.stop.endsATest {
		text := timeoutMessage(t, func(ctx context.Context) error { return e.k.Group("g").Stable(ctx, 1) })
		require.Equal(t, isReported, strings.Contains(text, `process "worker" has failed once`), text)
		timeline := e.k.Timeline()
		require.Equal(t, c.stop.crashes && !isReported, strings.Contains(timeline, "crashed"), timeline)
	}
	failures := e.tb.End()
	if !failsTest {
		require.Empty(t, failures)
		isLogged := strings.Contains(strings.Join(e.tb.Logs(), "\n"), `process "worker" failed`)
		require.Equal(t, isReported, isLogged, e.tb.Logs())
		return
	}
	require.Equal(t, 1, strings.Count(failures, `fakekafka: process "worker": `), failures)
	require.Contains(t, failures, c.end.want)
}

func TestEveryEndOfAnInstance(t *testing.T) {
	t.Parallel()
	for endName, end := range instanceEnds {
		for stopName, stop := range instanceStops {
			for order, endsFirst := range map[string]bool{"before": true, "because of": false} {
				for mode, strict := range map[string]bool{"NoProcessErrors": true, "default": false} {
					t.Run(fmt.Sprintf("%s/%s %s/%s", endName, order, stopName, mode), func(t *testing.T) {
						synctest.Test(t, endingCase{end, stop, strict, endsFirst}.run)
					})
				}
			}
		}
	}
}

func TestErrReportsAFunctionThatHasJustFailed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fail := make(chan error)
		e := startEndingTest(t, false, func(context.Context) error { return <-fail })
		fail <- errDiskFull
		synctest.Wait()
		require.Equal(t, errDiskFull, e.app.Err())
		require.Error(t, e.first.Context().Err(), "the incarnation has not ended")
	})
}

func TestErrWorksAfterItsBubbleHasEnded(t *testing.T) {
	t.Parallel()
	var app *fk.App
	fk.Bubble(t, func(_ *testing.T, k *fk.Cluster) {
		app = k.Go("worker", untilStopped(func(context.Context) error { return errDiskFull }))
		app.Stop()
	})
	require.Equal(t, errDiskFull, app.Err())
}

// Close crashes the processes of scopes last, so the one in this test fails before its own crash.
func TestCloseIgnoresAnErrorThatItCauses(t *testing.T) {
	t.Parallel()
	for name, end := range instanceEnds {
		if end.panics {
			continue
		}
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := startEndingTest(t, true, func(ctx context.Context) error {
					<-ctx.Done()
					time.Sleep(time.Millisecond)
					return nil
				})
				dependent := e.k.Scope(e.tb).Go("dependent", func(context.Context, *fk.Process) error {
					<-e.first.Context().Done()
					return end.result(e.first.Context())
				})
				dialBroker(t, e.k, "client", dependent.Process().Bootstrap()).Do(metadataRequest())
				e.k.Close()
				require.Empty(t, e.tb.End())
			})
		})
	}
}
