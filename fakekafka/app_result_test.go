package fakekafka_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

var (
	errDiskFull = errors.New("disk full")
	errPolling  = errors.New("polling")
)

// An instanceEnd is a way in which the function of an instance ends once a context is canceled.
type instanceEnd struct {
	result func(canceled context.Context) error
	want   string // a part of the error, or "" if the end is no failure
	panics bool
}

var instanceEnds = map[string]instanceEnd{
	"nil":          {result: func(context.Context) error { return nil }},
	"cancellation": {result: context.Context.Err},
	"wrapped cancellation": {result: func(ctx context.Context) error {
		return fmt.Errorf("polling: %w", context.Cause(ctx))
	}},
	"two cancellations":         {result: func(ctx context.Context) error { return errors.Join(ctx.Err(), context.Cause(ctx)) }},
	"cancellation with a label": {result: func(ctx context.Context) error { return fmt.Errorf("%w: %w", errPolling, ctx.Err()) }},

	"error after a wrapped cancellation": {want: "disk full", result: func(ctx context.Context) error {
		return fmt.Errorf("%w; flush: %v", ctx.Err(), errDiskFull)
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
	call                         func(endingTest)
	crashes, restarts, endsATest bool
}

var instanceStops = map[string]instanceStop{
	"Stop":            {call: func(e endingTest) { e.app.Stop() }},
	"Restart":         {call: func(e endingTest) { e.app.Restart() }, restarts: true},
	"end of the test": {call: func(e endingTest) { e.tb.End() }, endsATest: true},
	"Crash":           {call: func(e endingTest) { e.app.Crash() }, crashes: true},
	"Process.Crash":   {call: func(e endingTest) { e.first.Crash(); synctest.Wait() }, crashes: true, restarts: true},
	"Close":           {call: func(e endingTest) { e.k.Close() }, endsATest: true},
}

func startEndingTest(t *testing.T, strict bool, first func(context.Context) error) endingTest {
	e, opts := endingTest{tb: faketb.New(t)}, []fk.Option{fk.InMemoryNetwork()}
	if !strict {
		opts = append(opts, fk.RestartOnError())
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
	case c.strict && isFailure, c.end.panics:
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
	if !c.stop.endsATest {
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
				for mode, strict := range map[string]bool{"default": true, "RestartOnError": false} {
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
	}, fk.RestartOnError())
	require.Equal(t, errDiskFull, app.Err())
}
