//go:build long

package search

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// restarting searches a correct worker with Restart. The worker calls beforeLeave once it has been told
// to stop. After its input is committed, the test calls check.
func restarting(t *testing.T, beforeLeave func(*fakekafka.Process), check func(testing.TB, *fakekafka.Cluster)) {
	t.Helper()
	s := relay(nil, fakekafka.InMemoryNetwork())
	s.Faults = []explore.Kind{explore.Restart}
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("1"), fakekafka.V("2"))
		k.Go("worker", batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			for _, r := range records {
				if err := forward(p, cl, r); err != nil {
					return err
				}
			}
			err := cl.CommitRecords(p.Context(), records...)
			if ctx.Err() != nil && !p.Stopping() {
				beforeLeave(p)
			}
			return err
		}, kgo.DisableAutoCommit()))
		k.Group("g").AwaitCommitted(t, "in", 0, 2)
		check(t, k)
	}
	require.Positive(t, requireCore(t, s))
}

func TestStableGroupHasNoWorkerThatTheSearchIsStopping(t *testing.T) {
	t.Parallel()
	var leaving atomic.Int32
	flush := func(*fakekafka.Process) {
		leaving.Add(1)
		defer leaving.Add(-1)
		time.Sleep(3 * time.Second)
	}
	restarting(t, flush, func(t testing.TB, k *fakekafka.Cluster) {
		k.Group("g").AwaitStable(t, 1)
		time.Sleep(time.Second)
		require.Zero(t, leaving.Load())
		k.Group("g").RequireBalanced(t)
	})
}

// The worker cannot finish its stop before the test continues, so the wait must not wait for that.
func TestWaitIgnoresAStopThatTheTestBlocks(t *testing.T) {
	t.Parallel()
	for name, block := range map[string]func(*fakekafka.Cluster) (release func()){
		"pause": func(k *fakekafka.Cluster) func() {
			k.Group("g").Member("worker").Pause()
			return k.ReleaseAll
		},
		"hold": func(k *fakekafka.Cluster) func() { return k.On(fakekafka.LeaveGroup).Optional().Hold().Release },
		"delay": func(k *fakekafka.Cluster) func() {
			return k.On(fakekafka.LeaveGroup).Optional().Delay(10 * time.Second).Remove
		},
	} {
		t.Run(name, func(t *testing.T) {
			restarting(t, func(*fakekafka.Process) { time.Sleep(time.Second) }, func(t testing.TB, k *fakekafka.Cluster) {
				defer block(k)()
				began := time.Now()
				k.Group("g").AwaitStable(t, 1)
				require.Less(t, time.Since(began), 5*time.Second)
			})
		})
	}
}

// The wait must end before the search kills the worker.
func TestWaitEndsBeforeABlockedWorkerIsKilled(t *testing.T) {
	t.Parallel()
	restartingBlocked(t, func(t testing.TB, k *fakekafka.Cluster) {
		k.Group("g").AwaitStable(t, 1)
		require.NotContains(t, k.Timeline(), "crashed")
	})
}

func TestContextFormPassesAtItsDeadlineBesideABlockedWorker(t *testing.T) {
	t.Parallel()
	restartingBlocked(t, func(t testing.TB, k *fakekafka.Cluster) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		require.NoError(t, k.Group("g").Stable(ctx, 1))
	})
}

// restartingBlocked is restarting with a worker that cannot leave before check has returned. The
// broker cannot see that the test blocks it.
func restartingBlocked(t *testing.T, check func(testing.TB, *fakekafka.Cluster)) {
	t.Helper()
	var checked atomic.Bool
	block := func(p *fakekafka.Process) {
		for !checked.Load() && p.Context().Err() == nil {
			time.Sleep(100 * time.Millisecond)
		}
	}
	restarting(t, block, func(t testing.TB, k *fakekafka.Cluster) {
		checked.Store(false)
		defer checked.Store(true)
		check(t, k)
	})
}
