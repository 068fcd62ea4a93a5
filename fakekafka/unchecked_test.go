package fakekafka_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// requireUnchecked ends a test, which must pass. It must have logged one line about what cannot be
// checked, which contains want, or none if want is empty.
func requireUnchecked(t *testing.T, tb *faketb.TB, want string) {
	t.Helper()
	require.Empty(t, tb.End())
	logs := slices.DeleteFunc(tb.Logs(), func(line string) bool { return !strings.Contains(line, "cannot check") })
	if want == "" {
		require.Empty(t, logs)
		return
	}
	require.Len(t, logs, 1)
	require.Contains(t, logs[0], want)
}

func TestNoLeaksLogsAClientThatAProcessLeavesOpen(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		lax, closes, crashes bool
		want                 string
	}{
		"open":      {want: `process "worker" has exited with 1 connection still open`},
		"closed":    {closes: true},
		"crashed":   {crashes: true},
		"no option": {lax: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tb, opts := faketb.New(t), []fk.Option{fk.InMemoryNetwork()}
				if !c.lax {
					opts = append(opts, fk.NoLeaks())
				}
				k := fk.Start(tb, opts...)
				app := k.Go("worker", idleApp)
				for range 2 {
					client := dialBroker(t, k, "client", app.Process().Bootstrap())
					client.Do(metadataRequest())
					if c.closes {
						client.Close()
					}
					if c.crashes {
						app.Crash()
					}
					app.Restart()
				}
				requireUnchecked(t, tb, c.want)
			})
		})
	}
}

func TestLeakThatFailsTheTestIsNotLoggedAsUnchecked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tb := faketb.New(t)
		k := fk.Start(tb, fk.InMemoryNetwork(), fk.NoLeaks())
		dialBroker(t, k, "billing", k.Bootstrap()).Do(metadataRequest())
		require.Contains(t, tb.End(), "still connected")
		require.NotContains(t, strings.Join(tb.Logs(), "\n"), "cannot check")
	})
}

func TestCloseLogsNothingForAnInstanceThatHasFinished(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		result := make(chan error)
		e := startEndingTest(t, true, func(context.Context) error { return <-result })
		result <- nil
		synctest.Wait()
		e.k.Close()
		requireUnchecked(t, e.tb, "")
	})
}

func TestSlowCleanupIsLoggedWithItsLocation(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(*fk.App){"Stop": func(a *fk.App) { a.Stop() }, "Crash": (*fk.App).Crash} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const quick, slow = 900 * time.Millisecond, 30 * time.Second // above WaitLimit
				tb := faketb.New(t)
				app := fk.Start(tb, fk.InMemoryNetwork()).Go("worker", idleApp)
				var want string
				for range 2 { // the second incarnation adds no line
					var meanwhile []string
					app.Process().Cleanup(func() { time.Sleep(quick) })
					_, _, line, _ := runtime.Caller(0)
					app.Process().Cleanup(func() { time.Sleep(slow); meanwhile = tb.Logs() })
					want = fmt.Sprintf(`the cleanup of process "worker" at unchecked_test.go:%d is still running after 1s`, line+1)
					began := time.Now()
					stop(app)
					require.Equal(t, quick+slow, time.Since(began))
					require.Len(t, meanwhile, 1)
					app.Restart()
				}
				require.Empty(t, tb.End())
				require.Len(t, tb.Logs(), 1)
				require.Contains(t, tb.Logs()[0], want)
			})
		})
	}
}
