package fakekafka_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestStopIgnoresContextCause(t *testing.T) {
	app := fakekafka.Start(t).Go("worker", func(ctx context.Context, _ *fakekafka.Process) error {
		<-ctx.Done()
		return context.Cause(ctx)
	})
	require.NoError(t, app.Stop())
	require.NoError(t, app.Err())
}

func TestEndOfTestCausesNoRestartOrFailureWithRestartOnError(t *testing.T) {
	type appFunc = func(context.Context, *fakekafka.Process) error
	for name, newApp := range map[string]func(tb testing.TB, closed <-chan struct{}) appFunc{
		"uses the test's context": func(tb testing.TB, _ <-chan struct{}) appFunc {
			return func(context.Context, *fakekafka.Process) error { <-tb.Context().Done(); return tb.Context().Err() }
		},
		"loses a resource": func(_ testing.TB, closed <-chan struct{}) appFunc {
			return func(context.Context, *fakekafka.Process) error { <-closed; return errors.New("database is closed") }
		},
		"crashes": func(_ testing.TB, closed <-chan struct{}) appFunc {
			return func(_ context.Context, p *fakekafka.Process) error { <-closed; p.Crash(); return nil }
		},
		"fails to stop": func(testing.TB, <-chan struct{}) appFunc {
			return func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return errors.New("interrupted") }
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, scoped := range []bool{false, true} {
				withAppCluster(t, func(t *testing.T, k *fakekafka.Cluster) {
					tb, closed := faketb.New(t), make(chan struct{})
					if scoped {
						k = k.Scope(tb, fakekafka.RestartOnError())
					} else {
						k = fakekafka.Start(tb, fakekafka.InMemoryNetwork(), fakekafka.RestartOnError())
					}
					app := k.Go("worker", newApp(tb, closed))
					tb.Cleanup(func() { close(closed); time.Sleep(time.Minute) })
					require.Empty(t, tb.End())
					require.Empty(t, tb.Logs())
					require.NoError(t, app.Err())
					require.Equal(t, 1, app.Process().Incarnation())
				})
			}
		})
	}
}

func TestEndOfTestCancelsAPendingRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tb := faketb.New(t)
		app := fakekafka.Start(tb, fakekafka.InMemoryNetwork(), fakekafka.RestartOnError()).Go("worker", func(context.Context, *fakekafka.Process) error {
			return errors.New("before the end")
		})
		synctest.Wait()
		tb.Cleanup(func() { time.Sleep(time.Minute) })
		require.Empty(t, tb.End())
		require.Equal(t, 1, app.Process().Incarnation())
		require.EqualError(t, app.Err(), "before the end")
	})
}

func TestEndOfTestStillReportsPanicsAndStuckApps(t *testing.T) {
	for want, atEnd := range map[string]func(){
		"panic: boom": func() { panic("boom") },
		"stuck":       func() { time.Sleep(time.Minute) },
	} {
		synctest.Test(t, func(t *testing.T) {
			tb := faketb.New(t)
			fakekafka.Start(tb, fakekafka.InMemoryNetwork()).Go("worker", func(context.Context, *fakekafka.Process) error {
				<-tb.Context().Done()
				atEnd()
				return nil
			})
			require.Contains(t, tb.End(), want)
		})
	}
}

func TestAppStartedInACleanupIsRestarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := fakekafka.Start(t, fakekafka.InMemoryNetwork())
		t.Cleanup(func() {
			app := k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				if p.Incarnation() == 1 {
					p.Crash()
				}
				return nil
			})
			app.AwaitExit(t)
			require.Equal(t, 2, app.Process().Incarnation())
		})
	})
}
