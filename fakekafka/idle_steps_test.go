package fakekafka_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

const stepWaitLimit = time.Minute

// startedProcess returns a process that no longer counts as starting. It needs a bubble.
func startedProcess(k *fakekafka.Cluster) (*fakekafka.App, *fakekafka.Process) {
	app := k.Go("worker", func(ctx context.Context, _ *fakekafka.Process) error {
		<-ctx.Done()
		return nil
	})
	time.Sleep(stepWaitLimit)
	return app, app.Process()
}

// slowStep makes a step that lasts for d, or until the process ends.
func slowStep(p *fakekafka.Process, name string, d time.Duration) error {
	return p.Step(name, func() error {
		select {
		case <-time.After(d):
		case <-p.Context().Done():
		}
		return p.Context().Err()
	})
}

func idleWithin(k *fakekafka.Cluster, d time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	return k.Idle(ctx)
}

func TestAwaitIdleWaitsForSteps(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		_, p := startedProcess(k)
		var done atomic.Int32
		go func() {
			for _, name := range []string{"db INSERT", "db INSERT", "db COMMIT"} {
				_ = slowStep(p, name, 5*time.Second)
				done.Add(1)
			}
		}()
		time.Sleep(time.Second)
		require.ErrorContains(t, idleWithin(k, time.Second), `process "worker" has not finished the step "db INSERT"`)
		began := time.Now()
		k.AwaitIdle(t)
		require.EqualValues(t, 3, done.Load())
		require.Less(t, time.Since(began), 14*time.Second)
	}, fakekafka.WaitLimit(stepWaitLimit))
}

func TestIdleIgnoresTheStepsOfOtherScopesAndOfCrashedProcesses(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		own, other := k.Scope(t), k.Scope(t)
		app, p := startedProcess(own)
		release := make(chan error)
		defer close(release)
		go func() { _ = p.Step("charge", func() error { return <-release }) }()
		time.Sleep(time.Second)
		require.ErrorContains(t, idleWithin(own, time.Second), `"charge"`)
		require.ErrorContains(t, idleWithin(k, time.Second), `"charge"`)
		require.NoError(t, idleWithin(other, time.Second))
		app.Crash()
		require.NoError(t, idleWithin(own, time.Second))
	}, fakekafka.WaitLimit(stepWaitLimit))
}

func TestAwaitIdlePassesDespiteStepsThatNeverEnd(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		loops       int
		call, pause time.Duration
		first, next time.Duration // the longest time for the first wait, and for the next
	}{
		"a blocking call":   {1, time.Hour, 0, 31 * time.Second, 0},
		"a long poll":       {1, time.Second, 0, 31 * time.Second, 0},
		"a poll with pause": {1, time.Second, time.Second, 2 * time.Second, 2 * time.Second},
		"overlapping polls": {3, 3 * time.Second, time.Second, 31 * time.Second, 31 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				app, p := startedProcess(k)
				var wg sync.WaitGroup
				defer wg.Wait()
				defer app.Crash()
				for i := range c.loops {
					wg.Go(func() {
						for slowStep(p, fmt.Sprint("poll ", i), c.call) == nil {
							time.Sleep(c.pause)
						}
					})
					time.Sleep(1300 * time.Millisecond)
				}
				for _, limit := range []time.Duration{c.first, c.next} {
					began := time.Now()
					k.AwaitIdle(t)
					require.LessOrEqual(t, time.Since(began), limit)
				}
			}, fakekafka.WaitLimit(stepWaitLimit))
		})
	}
}

// The worker writes in the background, and also has a call that blocks until it ends.
func TestAwaitIdleWaitsForAStepThatASearchHolds(t *testing.T) {
	t.Parallel()
	report := explore.Search(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.WaitLimit(2 * time.Second)},
		Faults:  []explore.Kind{explore.Stall, explore.Delay},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			var written atomic.Bool
			k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				go func() { _ = slowStep(p, "listen", time.Hour) }()
				time.Sleep(900 * time.Millisecond)
				err := p.Step("write", func() error {
					time.Sleep(50 * time.Millisecond)
					written.Store(true)
					return nil
				})
				<-ctx.Done()
				return err
			})
			k.AwaitIdle(t)
			require.True(t, written.Load())
		},
	})
	require.Empty(t, report.Failures, "%s", report)
	require.GreaterOrEqual(t, report.Passed, 2)
}
