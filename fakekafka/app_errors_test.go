package fakekafka_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

type service = func(context.Context, *fk.Process) error

// untilStopped runs until its context ends, and then returns the result of last.
func untilStopped(last func(context.Context) error) service {
	return func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return last(ctx) }
}

func returning(err error) service { return func(context.Context, *fk.Process) error { return err } }

// errorList unwraps to one error after another, as some libraries' lists of errors do.
type errorList []error

func (l errorList) Error() string        { return l[0].Error() }
func (l errorList) Is(target error) bool { return errors.Is(l[0], target) }

func (l errorList) Unwrap() error {
	if len(l) == 1 {
		return nil
	}
	return l[1:]
}

func TestErrorOfAProcessFailsTheTest(t *testing.T) {
	t.Parallel()
	errFlush := errors.New("flush failed")
	flush := untilStopped(func(context.Context) error { return errFlush })
	run := func(*fk.App) { time.Sleep(time.Minute) }
	stop, crash, restart := func(a *fk.App) { a.Stop() }, (*fk.App).Crash, func(a *fk.App) { a.Restart(); a.Crash() }
	for name, c := range map[string]struct {
		service service
		then    func(*fk.App) // nil: the test ends
		want    string
		starts  int
	}{
		"error":                  {returning(errFlush), run, "flush failed", 1},
		"panic":                  {panicAfter(0), run, "panic: nil map", 1},
		"canceled by itself":     {returning(context.Canceled), run, "context canceled", 1},
		"error in Stop":          {flush, stop, "flush failed", 1},
		"error in Restart":       {flush, restart, "flush failed", 2},
		"error at the end":       {flush, nil, "flush failed", 1},
		"error and cancellation": {untilStopped(func(ctx context.Context) error { return errors.Join(ctx.Err(), errFlush) }), stop, "flush failed", 1},
		"deadline in Stop":       {untilStopped(func(context.Context) error { return context.DeadlineExceeded }), stop, "deadline exceeded", 1},
		"list of errors":         {untilStopped(func(ctx context.Context) error { return errorList{errFlush, ctx.Err()} }), stop, "flush failed", 1},

		"list of cancellations": {untilStopped(func(ctx context.Context) error { return errorList{ctx.Err(), ctx.Err()} }), stop, "", 1},
		"printed cause":         {untilStopped(func(ctx context.Context) error { return fmt.Errorf("polling: %v", context.Cause(ctx)) }), stop, "", 1},
		"canceled dial": {untilStopped(func(ctx context.Context) error {
			_, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:0")
			return &url.Error{Op: "Get", URL: "http://payments", Err: err}
		}), stop, "", 1},
		"finished":             {returning(nil), run, "", 1},
		"cancellation":         {untilStopped(context.Context.Err), stop, "", 1},
		"cause":                {untilStopped(context.Cause), restart, "", 2},
		"wrapped cancellation": {untilStopped(func(ctx context.Context) error { return fmt.Errorf("polling: %w", ctx.Err()) }), nil, "", 1},
		"printed cancellation": {untilStopped(func(ctx context.Context) error { return fmt.Errorf("polling: %v", ctx.Err()) }), stop, "", 1},
		"two cancellations":    {untilStopped(func(ctx context.Context) error { return errors.Join(ctx.Err(), context.Cause(ctx)) }), stop, "", 1},
		"error after a crash":  {flush, crash, "", 1},
		"crash and restart": {func(ctx context.Context, p *fk.Process) error {
			if p.Incarnation() == 1 {
				p.Crash()
				return errFlush
			}
			return nil
		}, run, "", 2},
	} {
		for where, start := range map[string]func(*testing.T, testing.TB) *fk.Cluster{
			"cluster": func(_ *testing.T, tb testing.TB) *fk.Cluster { return fk.Start(tb, fk.InMemoryNetwork()) },
			"scope of a cluster from New": func(t *testing.T, tb testing.TB) *fk.Cluster {
				shared, err := fk.New(fk.InMemoryNetwork())
				require.NoError(t, err)
				t.Cleanup(shared.Close)
				return shared.Scope(tb)
			},
			"scope that undoes RestartOnError": func(t *testing.T, tb testing.TB) *fk.Cluster {
				return fk.Start(t, fk.InMemoryNetwork(), fk.RestartOnError()).Scope(tb, fk.NoProcessErrors())
			},
		} {
			t.Run(name+"/"+where, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					tb := faketb.New(t)
					app := start(t, tb).Go("worker", c.service)
					if synctest.Wait(); c.then != nil {
						c.then(app)
					}
					failures := tb.End()
					require.Equal(t, c.starts, app.Process().Incarnation())
					if c.want == "" {
						require.Empty(t, failures)
						return
					}
					require.Equal(t, 1, strings.Count(failures, `fakekafka: process "worker": `), failures)
					require.Contains(t, failures, c.want)
					require.NotContains(t, strings.Join(tb.Logs(), "\n"), `fakekafka: process "worker"`, "the log repeats the failure")
					require.ErrorContains(t, app.Err(), c.want)
				})
			})
		}
	}
}

func TestProcessMayReturnTheEndOfTheTestsContext(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fk.Start(t, fk.InMemoryNetwork()).Go("worker", func(context.Context, *fk.Process) error {
			<-t.Context().Done()
			return t.Context().Err()
		})
		t.Cleanup(synctest.Wait) // the process returns before it is stopped
	})
}

func TestRestartOnError(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *fk.Cluster{
		"cluster":                 func(t *testing.T) *fk.Cluster { return fk.Start(t, fk.InMemoryNetwork(), fk.RestartOnError()) },
		"scope":                   func(t *testing.T) *fk.Cluster { return fk.Start(t, fk.InMemoryNetwork()).Scope(t, fk.RestartOnError()) },
		"scope of such a cluster": func(t *testing.T) *fk.Cluster { return fk.Start(t, fk.InMemoryNetwork(), fk.RestartOnError()).Scope(t) },
		"neighbor of a scope with NoProcessErrors": func(t *testing.T) *fk.Cluster {
			k := fk.Start(t, fk.InMemoryNetwork(), fk.RestartOnError())
			k.Scope(t, fk.NoProcessErrors())
			return k.Scope(t)
		},
		"cluster from New": func(t *testing.T) *fk.Cluster {
			k, err := fk.New(fk.InMemoryNetwork())
			require.NoError(t, err)
			t.Cleanup(k.Close)
			return k
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := start(t)
				app := k.Go("worker", failingTwice)
				flusher := k.Go("flusher", untilStopped(func(context.Context) error { return errDiskFull }))
				time.Sleep(time.Second)
				require.Equal(t, 3, app.Process().Incarnation())
				require.NoError(t, flusher.Stop())
				require.Equal(t, errDiskFull, flusher.Err())
			})
		})
	}
}

func TestProcessErrorEndsTheAwaitCalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k := fk.Start(faketb.New(t), fk.InMemoryNetwork(), fk.Topic("o", 1))
		k.Go("worker", func(context.Context, *fk.Process) error { time.Sleep(time.Second); return errors.New("bad state") })
		began := time.Now()
		text := failure(t, func(tb testing.TB) { k.Topic("o").AwaitCount(tb, 1) })
		require.Equal(t, time.Second, time.Since(began))
		require.Equal(t, `    process "worker" has failed once, which fails the test and ends its Await calls: bad state`, secondLine(text))
	})
}

// panicsInError is like Ginkgo's TB.
type panicsInError struct{ *faketb.TB }

func (tb panicsInError) Error(args ...any) { tb.TB.Error(args...); panic("the spec has failed") }

func TestErrorOfAProcessSurvivesAFrameworkThatPanics(t *testing.T) {
	t.Parallel()
	tb := faketb.New(t)
	app := fk.Start(panicsInError{tb}).Go("worker", returning(errDiskFull))
	require.Error(t, app.Exited(t.Context()))
	require.Contains(t, tb.End(), "disk full")
}

func TestFailedJobHasNotExited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k, err := fk.New(fk.InMemoryNetwork(), fk.NoProcessErrors())
		require.NoError(t, err)
		defer k.Close()
		app := k.Go("job", func(_ context.Context, p *fk.Process) error {
			return map[int]error{1: errors.New("bad state")}[p.Incarnation()]
		})
		require.ErrorContains(t, app.Exited(t.Context()), "bad state")
		app.Restart()
		app.AwaitExit(t)
	})
}

func secondLine(text string) string { return strings.Split(text+"\n", "\n")[1] }

// failingTwice fails twice, and then runs until it is stopped.
func failingTwice(ctx context.Context, p *fk.Process) error {
	if p.Incarnation() <= 2 {
		return fmt.Errorf("bad state %d", p.Incarnation())
	}
	<-ctx.Done()
	return nil
}

const failedTwice = `    process "worker" has failed 2 times, most recently with: bad state 2`

func TestFailedWaitNamesAFailedProcessFirst(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		core.Of(c.k).Options.OnError = core.Restart
		c.k.Go("worker", failingTwice)
		_, err := c.run()
		require.True(t, strings.HasPrefix(err.Error(), c.first), err)
		require.Equal(t, failedTwice, secondLine(err.Error()))
		require.Equal(t, 1, strings.Count(err.Error(), "has failed 2 times"), err)
	})
}

func TestFailedAssertionNamesAFailedProcessFirst(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g, o := k.Group("g"), k.Topic("o")
		joinManualMember(t, k, "consumer", "a")
		joinManualMember(t, k, "consumer", "b") // a race, which is a less certain cause
		o.Produce(fk.V("x"))
		assertions := map[string]func(testing.TB){
			"records":  func(tb testing.TB) { o.RequireRecords(tb, fk.InOrder(fk.V("y"))) },
			"no more":  o.RequireNoMore,
			"no topic": k.Topic("none").RequireNoMore,
			"lag":      func(tb testing.TB) { g.RequireLag(tb, 0) },
			"owner":    func(tb testing.TB) { g.RequireOwner(tb, "o", 0, "c") },
			"left":     func(tb testing.TB) { g.RequireLeft(tb, "a") },
			"commits":  k.Group("none").RequireSafeCommits,
		}
		firstLines := map[string]string{}
		for name, assertion := range assertions {
			firstLines[name], _, _ = strings.Cut(failure(t, assertion), "\n")
		}
		k.Go("worker", failingTwice)
		time.Sleep(10 * time.Millisecond)
		for name, assertion := range assertions {
			text := failure(t, assertion)
			require.True(t, strings.HasPrefix(text, firstLines[name]+"\n"+failedTwice), text)
		}
	}, fk.Topic("o", 1), fk.RestartOnError())
}

func TestProcessesThatAFailureNames(t *testing.T) {
	t.Parallel()
	failOnStop := untilStopped(func(context.Context) error { return errors.New("flush failed") })
	for name, c := range map[string]struct {
		play func(k *fk.Cluster)
		want string
	}{
		"finished": {func(k *fk.Cluster) { k.Go("job", returning(nil)) }, `process "job" has finished by itself once, without an error, and is not running`},
		"finished twice": {func(k *fk.Cluster) {
			app := k.Go("job", returning(nil))
			synctest.Wait()
			app.Restart()
		}, `process "job" has finished by itself 2 times, without an error, and is not running`},
		"failed in Stop": {func(k *fk.Cluster) { k.Go("a", failOnStop).Stop() }, `process "a" has failed once, with: flush failed`},
		"long error": {func(k *fk.Cluster) {
			k.Go("a", untilStopped(func(context.Context) error { return errors.New("exit status 1:\nTraceback\nKeyError: \x1b[1m\n") })).Stop()
		}, `process "a" has failed once, with: exit status 1: … KeyError: \x1b[1m`},

		"running": {play: func(k *fk.Cluster) { k.Go("a", failOnStop) }},
		"stopped": {play: func(k *fk.Cluster) { k.Go("a", untilStopped(context.Context.Err)).Stop() }},
		"crashed": {play: func(k *fk.Cluster) { k.Go("a", failOnStop).Crash() }},
		"finished and running again": {play: func(k *fk.Cluster) {
			app := k.Go("a", func(ctx context.Context, p *fk.Process) error {
				if p.Incarnation() > 1 {
					<-ctx.Done()
				}
				return nil
			})
			synctest.Wait()
			app.Restart()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
				shared.Scope(t).Go("other", failingTwice)
				k := shared.Scope(t, fk.Topic("o", 1))
				c.play(k)
				text := failure(t, func(tb testing.TB) { k.Topic("o").AwaitCount(tb, 1) })
				if c.want == "" {
					require.NotRegexp(t, "has (failed|finished)", text)
				} else {
					require.Equal(t, "    "+c.want, secondLine(text))
				}
			}, fk.RestartOnError())
		})
	}
}

func TestErrorOfAProcessNamesItsRemedy(t *testing.T) {
	t.Parallel()
	const option = "start the cluster or scope with fakekafka.RestartOnError()"
	for want, run := range map[string]service{
		"disk full\n    if the service relies on a restart after this error, " + option: returning(errDiskFull),
		"disk full\n    the process failed during its shutdown, where only a cancellation is accepted; " +
			"if the test expects this error, " + option: untilStopped(func(context.Context) error { return errDiskFull }),
		"stopping; context canceled\n    the process failed during its shutdown, where only a cancellation is accepted; " +
			"if the rest of this error only describes the cancellation, put it before the cancellation, without a semicolon or a newline": untilStopped(
			func(ctx context.Context) error { return fmt.Errorf("stopping; %w", ctx.Err()) }),
		"client closed the connection\n    the process failed during its shutdown, where only a cancellation is accepted; " +
			"if the test expects this error, " + option: untilStopped(func(context.Context) error { return errors.New("client closed the connection") }),
		"context canceled\n    the process was not told to stop; " +
			"if the test has canceled a context of its own, run the service with the ctx of Go instead": returning(context.Canceled),
	} {
		synctest.Test(t, func(t *testing.T) {
			tb := faketb.New(t)
			app := fk.Start(tb, fk.InMemoryNetwork()).Go("worker", run)
			synctest.Wait()
			require.Equal(t, `fakekafka: process "worker": `+want, strings.TrimSpace(tb.End()))
			require.EqualError(t, app.Err(), strings.Split(want, "\n")[0])
		})
	}
}
