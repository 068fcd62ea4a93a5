package explore_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestStuckProcessDelaysTheSearchOnlyOnce(t *testing.T) {
	long.Only(t)
	t.Parallel()
	s := overTCP(job(nil, nil))
	s.Options, s.MaxTime = []fakekafka.Option{fakekafka.WaitLimit(time.Hour)}, 2*time.Second
	s.RunTimeout = time.Minute
	work, runs := s.Test, 0
	s.Test = func(run testing.TB, k *fakekafka.Cluster) {
		work(run, k)
		if runs++; runs > 1 {
			k.Go("stuck", func(context.Context, *fakekafka.Process) error { <-t.Context().Done(); return nil })
			run.Fatal("no progress")
		}
	}
	text := faketb.Run(t, func(t testing.TB) { explore.Replay(t, s, "crash-after:job/ListGroups#1") })
	require.Contains(t, text, "no progress")
	require.Contains(t, text, "not confirmed")
	require.NotContains(t, text, "a stuck run", "the cleanup must not wait for WaitLimit")
	require.Equal(t, 2, runs, "replays must not exceed MaxTime")
}

func TestFailedCleanRunShowsItsTimelineAndOneStack(t *testing.T) {
	s := overTCP(job(func(_ context.Context, p *fakekafka.Process) {
		if p.Incarnation() == 1 {
			panic("broken")
		}
	}, nil))
	s.Options = append(s.Options, fakekafka.RestartOnError())
	text := faketb.Run(t, func(t testing.TB) { explore.Search(t, s) })
	require.Contains(t, text, "2nd DescribeGroups")
	require.Equal(t, 1, strings.Count(text, "debug.Stack()"))
}

func TestDeadlineBeforeTheEndOfTheCoreIsInconclusive(t *testing.T) {
	long.Only(t)
	t.Parallel()
	s := overTCP(job(nil, nil))
	work, runs := s.Test, 0
	s.Test = func(run testing.TB, k *fakekafka.Cluster) {
		work(run, k)
		if runs++; runs > 2 {
			<-run.Context().Done()
		}
	}
	verdict := faketb.New(t)
	verdict.Until = time.Now().Add(6 * time.Second)
	explore.Run(verdict, s)
	for _, want := range []string{"1 schedule passed", "inconclusive: the test's deadline", "adapters", "Scenario.Parallel", "bubble", "-timeout"} {
		require.Contains(t, verdict.Errors(), want)
	}
}

// Both starts together take longer than the wait, as those of a JVM can on a busy machine.
func TestSlowRestartCountsAgainstNoWait(t *testing.T) {
	long.Only(t)
	t.Parallel()
	explore.Replay(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.WaitLimit(5 * time.Second)},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				time.Sleep(time.Second + time.Duration(p.Incarnation()-1)*7*time.Second/2)
				return p.Step("a", func() error { return nil })
			}).AwaitExit(t)
		},
	}, "crash-after:job/External/a#1")
}
