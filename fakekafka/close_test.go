package fakekafka_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// closables return a test's view of a cluster, and the cluster.
var closables = map[string]func(*testing.T, testing.TB) (k, root *fk.Cluster){
	"cluster": func(_ *testing.T, tb testing.TB) (_, _ *fk.Cluster) {
		k := fk.Start(tb, fk.InMemoryNetwork())
		return k, k
	},
	"scope": func(_ *testing.T, tb testing.TB) (_, _ *fk.Cluster) {
		k := fk.Start(tb, fk.InMemoryNetwork())
		return k.Scope(tb), k
	},
	"scope of a cluster from New": func(t *testing.T, tb testing.TB) (_, _ *fk.Cluster) {
		k, err := fk.New(fk.InMemoryNetwork())
		require.NoError(t, err)
		return k.Scope(tb), k
	},
}

func forEachClosable(t *testing.T, test func(t *testing.T, tb *faketb.TB, k, root *fk.Cluster)) {
	for name, start := range closables {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tb := faketb.New(t)
				k, root := start(t, tb)
				test(t, tb, k, root)
			})
		})
	}
}

func TestCloseStopsTheProcessesWhileTheyAreConnected(t *testing.T) {
	t.Parallel()
	forEachClosable(t, func(t *testing.T, tb *faketb.TB, k, root *fk.Cluster) {
		var stopped []string // a restart would add a name
		for _, name := range []string{"first", "second"} {
			k.Go(name, func(ctx context.Context, p *fk.Process) error {
				<-ctx.Done()
				client := dialBroker(t, k, "client", p.Bootstrap())
				defer client.Close()
				client.Do(metadataRequest())
				stopped = append(stopped, name)
				return ctx.Err()
			})
		}
		root.Close()
		time.Sleep(time.Minute)
		require.Equal(t, []string{"second", "first"}, stopped)
		require.Empty(t, tb.End())
	})
}

func TestCloseReportsAFailedShutdown(t *testing.T) {
	t.Parallel()
	forEachClosable(t, func(t *testing.T, tb *faketb.TB, k, root *fk.Cluster) {
		k.Go("worker", untilStopped(func(context.Context) error { return errDiskFull }))
		root.Close()
		require.True(t, tb.Failed())
		require.Contains(t, tb.End(), `process "worker": disk full`)
	})
}

func TestCloseReportsAStuckProcessUnlessItHasCrashed(t *testing.T) {
	t.Parallel()
	for _, crashes := range []bool{false, true} {
		forEachClosable(t, func(t *testing.T, tb *faketb.TB, k, root *fk.Cluster) {
			app := k.Go("worker", func(_ context.Context, p *fk.Process) error { return idleApp(p.Context(), p) })
			if crashes {
				app.Crash()
			}
			root.Close()
			if failures := tb.End(); crashes {
				require.Empty(t, failures)
			} else {
				require.Regexp(t, "the process is stuck: .* call Crash first", failures)
			}
		})
	}
}

func TestCloseReportsAHoldThatStillBlocks(t *testing.T) {
	t.Parallel()
	for _, releases := range []bool{false, true} {
		forEachClosable(t, func(t *testing.T, tb *faketb.TB, k, root *fk.Cluster) {
			hold := k.On(fk.Metadata).From("worker").Hold()
			k.Go("worker", func(ctx context.Context, p *fk.Process) error {
				dialBroker(t, k, "client", p.Bootstrap()).Do(metadataRequest())
				return idleApp(ctx, p)
			})
			hold.Await(t)
			if releases {
				hold.Release()
			}
			root.Close()
			failures := tb.End()
			if releases {
				require.Empty(t, failures)
				return
			}
			require.Regexp(t, "still holds: .* call Crash or the brokers' Kill first", failures)
			require.NotContains(t, failures, "stuck")
		})
	}
}

func TestCloseOfAClusterFromNewCrashesItsProcesses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k, err := fk.New(fk.InMemoryNetwork())
		require.NoError(t, err)
		var alive error
		app := k.Go("worker", func(ctx context.Context, p *fk.Process) error {
			<-ctx.Done()
			alive = p.Context().Err()
			return errDiskFull
		})
		k.Close()
		require.Error(t, alive)
		require.NoError(t, app.Err())
	})
}

func TestCloseByAProcessOrAHookDoesNotWaitForItself(t *testing.T) {
	t.Parallel()
	for _, inHook := range []bool{false, true} {
		forEachClosable(t, func(t *testing.T, tb *faketb.TB, k, root *fk.Cluster) {
			closed, began := make(chan struct{}), time.Now()
			closeCluster := func() { root.Close(); close(closed) }
			k.On(fk.Metadata).Optional().Observe(func(*fk.Call) { closeCluster() })
			k.Go("worker", func(_ context.Context, p *fk.Process) error {
				if inHook {
					dialBroker(t, k, "client", p.Bootstrap()).Send(metadataRequest())
					<-p.Context().Done()
				} else {
					closeCluster()
				}
				return errDiskFull
			})
			<-closed
			require.Less(t, time.Since(began), 2*time.Second)
			require.Empty(t, tb.End())
		})
	}
}

func TestCloseChecksForLeaks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ lax, closes, fails bool }{
		"open": {fails: true}, "closed": {closes: true}, "no option": {lax: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tb, opts := faketb.New(t), []fk.Option{fk.InMemoryNetwork()}
				if !c.lax {
					opts = append(opts, fk.NoLeaks())
				}
				k := fk.Start(tb, opts...)
				client := dialBroker(t, k, "billing", k.Bootstrap())
				client.Do(metadataRequest())
				if c.closes {
					client.Close()
				}
				k.Close()
				k.Close()
				if failures := tb.End(); c.fails {
					require.Regexp(t, `^fakekafka: still connected at the test's call of Close, .*: "billing" \S+\s*$`, failures)
				} else {
					require.Empty(t, failures)
				}
			})
		})
	}
}
