package fakekafka_test

import (
	"context"
	"errors"
	"os/exec"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// withAppCluster uses New, so that errors are returned and do not fail the test.
func withAppCluster(t *testing.T, test func(*testing.T, *fakekafka.Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		k, err := fakekafka.New(fakekafka.InMemoryNetwork())
		require.NoError(t, err)
		defer k.Close()
		test(t, k)
	})
}

func idleApp(ctx context.Context, _ *fakekafka.Process) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestAppRestartsUntilItReturnsNil(t *testing.T) {
	withAppCluster(t, func(t *testing.T, k *fakekafka.Cluster) {
		addrs := map[string]bool{k.Bootstrap(): true}
		app := k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			if addrs[p.Bootstrap()] = true; p.Incarnation() < 3 {
				return errors.New("not yet")
			}
			return nil
		})
		app.AwaitExit(t)
		require.Len(t, addrs, 4)
		require.EqualError(t, app.Err(), "not yet")
	})
}

func TestOnlyCrashCancelsTheProcessContextFirst(t *testing.T) {
	withAppCluster(t, func(t *testing.T, k *fakekafka.Cluster) {
		var seen error
		app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
			<-ctx.Done()
			seen = p.Context().Err()
			return ctx.Err()
		})
		app.Crash()
		require.Error(t, seen)
		time.Sleep(time.Minute)
		require.Equal(t, 1, app.Process().Incarnation())
		require.NoError(t, app.Restart())
		require.NoError(t, app.Stop())
		require.NoError(t, seen)
		require.NoError(t, app.Err())
	})
}

func TestStopReportsAStuckApp(t *testing.T) {
	withAppCluster(t, func(t *testing.T, k *fakekafka.Cluster) {
		app := k.Go("worker", func(_ context.Context, p *fakekafka.Process) error { return idleApp(t.Context(), p) })
		require.ErrorContains(t, app.Stop(), "stuck")
		require.NoError(t, app.Stop())
	})
}

func TestConcurrentControlRunsOneIncarnationAtATime(t *testing.T) {
	withAppCluster(t, func(t *testing.T, k *fakekafka.Cluster) {
		var running atomic.Int32
		app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
			if running.Add(1) > 1 {
				t.Error("two incarnations are running")
			}
			defer running.Add(-1)
			return idleApp(ctx, p)
		})
		var wg sync.WaitGroup
		for range 50 {
			wg.Go(app.Crash)
			wg.Go(func() { app.Restart() })
			wg.Go(func() { app.Stop() })
		}
		wg.Wait()
		require.NoError(t, app.Restart())
		k.Close()
		require.Zero(t, running.Load())
	})
}

func TestInvalidApps(t *testing.T) {
	withAppCluster(t, func(t *testing.T, k *fakekafka.Cluster) {
		first := k.Go("worker", idleApp)
		require.ErrorContains(t, k.Go("worker", idleApp).Err(), "already running")
		require.ErrorContains(t, k.Go("", idleApp).Err(), "name is empty")
		require.ErrorContains(t, k.Go("a", nil).Err(), "nil")
		require.ErrorContains(t, k.Exec("a", func(*fakekafka.Process) *exec.Cmd { return nil }).Err(), "InMemoryNetwork")
		require.NoError(t, first.Stop())
		require.NoError(t, k.Go("worker", idleApp).Err())
		k.Close()
		require.ErrorContains(t, first.Restart(), "closed")
	})
}

func TestBubbleOutlastsASlowCrashedFunction(t *testing.T) {
	returned := false
	synctest.Test(t, func(t *testing.T) {
		fakekafka.Start(t, fakekafka.InMemoryNetwork()).Go("worker", func(context.Context, *fakekafka.Process) error {
			time.Sleep(time.Minute)
			returned = true
			return nil
		}).Crash()
	})
	require.True(t, returned)
}

func TestProcessKeepsTheProfilerLabelsOfItsCaller(t *testing.T) {
	k, started := fakekafka.Start(t, fakekafka.RestartOnError()), make(chan struct{})
	pprof.Do(t.Context(), pprof.Labels("test", t.Name()), func(context.Context) {
		k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
			if p.Incarnation() == 1 {
				return errors.New("the labels must also survive a restart")
			}
			return labeledApp(ctx, started)
		})
	})
	<-started
	var profile strings.Builder
	require.NoError(t, pprof.Lookup("goroutine").WriteTo(&profile, 1))
	entries := strings.Split(profile.String(), "\n\n")
	i := slices.IndexFunc(entries, func(entry string) bool { return strings.Contains(entry, ".labeledApp") })
	require.NotEqual(t, -1, i)
	require.Contains(t, entries[i], `"test":"`+t.Name()+`"`)
}

func labeledApp(ctx context.Context, started chan<- struct{}) error {
	close(started)
	<-ctx.Done()
	return nil
}
