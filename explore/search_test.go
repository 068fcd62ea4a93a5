package explore

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore/internal/report"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// twoCalls has one name, so its second call is a repeat.
func twoCalls(opts ...fakekafka.Option) Scenario {
	return Scenario{Options: opts, Test: func(t testing.TB, k *fakekafka.Cluster) {
		k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			p.ClientConfig("job") // as an adapter does
			nothing := func() error { return nil }
			if err := p.Step("a", nothing); err != nil {
				return err
			}
			return p.Step("a", nothing)
		}).AwaitExit(t)
	}}
}

func TestOnlyTheUsersTimeLimitCutsTheCore(t *testing.T) {
	late := func(scenario Scenario) *Report {
		s := newSearch(t, scenario)
		s.began = s.began.Add(-time.Hour)
		return s.explore()
	}
	scenario := twoCalls(fakekafka.InMemoryNetwork())
	r := late(scenario)
	core, repeats := r.Tiers[report.Core], r.Tiers[report.Repeats]
	require.Equal(t, []int{9, 9, 0}, []int{core.Planned, core.Tried, repeats.Tried})
	require.Contains(t, r.String(), fmt.Sprintf("those of %d single faults were never planned", repeats.Planned))

	scenario.MaxTime = time.Minute
	r = late(scenario)
	require.Equal(t, 9, r.Tiers[report.Core].Cut)
	require.False(t, r.Inconclusive)
}

func TestAbridgedStallIsRepeatedAtFullLength(t *testing.T) {
	t.Parallel()
	scenario := twoCalls()
	scenario.Faults, scenario.MaxFaults, scenario.MaxTime = []Kind{Stall}, 1, time.Hour
	s := newSearch(t, scenario)
	s.timing.StallLimit = time.Second // as a default, so that the test is quick
	r := s.explore()
	require.Equal(t, 1, r.Tiers[report.Long].Tried)
	require.GreaterOrEqual(t, r.Tiers[report.Long].Elapsed, time.Second)
	require.Contains(t, r.String(), "not covered: 1 stall ended after 300ms", "that of the second call")
}

// Each run would take an hour if it waited as long as the test asks.
func TestApplicationThatHasGivenUpIsConfirmedEarly(t *testing.T) {
	t.Parallel()
	s := newSearch(t, Scenario{
		Options: []fakekafka.Option{fakekafka.Topic("out", 1), fakekafka.WaitLimit(time.Hour)},
		Faults:  []Kind{DropConnection},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				_ = p.Step("a", func() error { return k.Topic("out").Produce(fakekafka.V("a")) })
				return nil
			})
			k.Topic("out").AwaitCount(t, 1)
		},
	})
	s.recovery = 100 * time.Millisecond
	r := s.explore()
	require.Len(t, r.Failures, 1)
	require.Contains(t, r.Failures[0].Message, "wanted")
	require.True(t, r.Failures[0].Confirmed)
}
