package explore_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// stalling is a job that hangs where hangs says so. The second run is the first with a fault.
func stalling(hangs func(run, incarnation int) bool) explore.Scenario {
	runs := 0
	return explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork()}, Faults: []explore.Kind{explore.CrashAfter}, CoreOnly: true,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			runs++
			k.Go("job", func(ctx context.Context, p *fakekafka.Process) error {
				if hangs(runs, p.Incarnation()) {
					<-ctx.Done()
					return nil
				}
				return p.Step("a", func() error { return nil })
			}).AwaitExit(t)
		},
	}
}

func TestStallThatDoesNotRecurIsTheApplicationsFlakiness(t *testing.T) {
	for _, hangsAt := range []int{1, 2} { // before and after the fault
		r := explore.Search(t, stalling(func(run, incarnation int) bool { return run == 2 && incarnation == hangsAt }))
		require.Empty(t, r.Failures)
		require.Equal(t, []int{1, 0}, []int{r.Passed, r.Failed})
		require.True(t, strings.HasPrefix(strings.Split(r.String(), "\n")[1], "flaky: "), r)
		require.Contains(t, r.String(), "FLAKY: the application stalled once by itself")
	}
}

func TestStallThatRecursIsAFailureOfItsFault(t *testing.T) {
	for _, period := range []int{1, 6} {
		r := explore.Search(t, stalling(func(run, incarnation int) bool { return (run-2)%period == 0 && incarnation == 2 }))
		require.Len(t, r.Failures, 1)
		require.Equal(t, "crash-after:job/External/a#1", r.Failures[0].Schedule.String())
		require.Equal(t, period == 1, r.Failures[0].Confirmed)
		require.NotContains(t, r.String(), "FLAKY")
	}
}

// The wait expires too, but the job is done, so the record is lost.
func TestLossThatDoesNotRecurIsAFailure(t *testing.T) {
	s, runs := stalling(nil), 0
	s.Options = append(s.Options, fakekafka.Topic("out", 1))
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		runs++
		k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			if err := p.Step("a", func() error { return nil }); err != nil || runs == 2 {
				return err
			}
			return k.Topic("out").Produce(fakekafka.V("a"))
		})
		k.Topic("out").AwaitCount(t, 1)
	}
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1)
	require.Contains(t, r.String(), "not confirmed: it failed again in 0 of 3 replays")
}
