package search

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// logReporter writes all lines to a test's log.
type logReporter struct{ t *testing.T }

func (r logReporter) Progress(line string) { r.t.Log(line) }
func (r logReporter) Notice(line string)   { r.t.Log(line) }

func prepare(t *testing.T, c Config) *search {
	if c.Name = t.Name(); c.Command == nil {
		c.TB = t
	}
	s, err := newSearch(t.Context(), c, logReporter{t})
	require.NoError(t, err)
	return s
}

func explore(t *testing.T, s *search) *report.Report {
	r, err := s.explore()
	require.NoError(t, err)
	return r
}

// twoCalls has one name, so its second call is a repeat.
func twoCalls(opts ...fakekafka.Option) Config {
	return Config{Options: opts, Test: func(t testing.TB, k *fakekafka.Cluster) {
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
	late := func(scenario Config) *report.Report {
		s := prepare(t, scenario)
		s.began = s.began.Add(-time.Hour)
		return explore(t, s)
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

func TestShortenedStallIsRepeatedAtFullLength(t *testing.T) {
	long.Only(t)
	t.Parallel()
	scenario := twoCalls()
	scenario.Faults, scenario.MaxFaults, scenario.MaxTime = []schedule.Kind{schedule.Stall}, 1, time.Hour
	s := prepare(t, scenario)
	s.timing.StallLimit = time.Second // as a default, so that the test is quick
	r := explore(t, s)
	require.Equal(t, 1, r.Tiers[report.Long].Tried)
	require.GreaterOrEqual(t, r.Tiers[report.Long].Elapsed, time.Second)
	require.Contains(t, r.String(), "not covered: 1 stall ended after 300ms", "that of the second call")
}

// Each run would take an hour if it waited as long as the test asks.
func TestApplicationThatHasGivenUpIsConfirmedEarly(t *testing.T) {
	long.Only(t)
	t.Parallel()
	s := prepare(t, Config{
		Options: []fakekafka.Option{fakekafka.Topic("out", 1), fakekafka.WaitLimit(time.Hour)},
		Faults:  []schedule.Kind{schedule.DropConnection},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				_ = p.Step("a", func() error { return k.Topic("out").Produce(fakekafka.V("a")) })
				return nil
			})
			k.Topic("out").AwaitCount(t, 1)
		},
	})
	s.recovery = 100 * time.Millisecond
	r := explore(t, s)
	require.Len(t, r.Failures, 1)
	require.Contains(t, r.Failures[0].Message, "wanted")
	require.True(t, r.Failures[0].Confirmed)
}

// retrying is a job that retries its call for some time, and then fails the test.
func retrying(t *testing.T, timeout time.Duration, parallel int) *search {
	s := prepare(t, Config{Faults: []schedule.Kind{schedule.Outage}, CoreOnly: true, Parallel: parallel, Test: func(t testing.TB, k *fakekafka.Cluster) {
		k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			p.ClientConfig("job") // as an adapter does
			for began := time.Now(); p.Step("a", func() error { return nil }) != nil; time.Sleep(20 * time.Millisecond) {
				if time.Since(began) > timeout {
					t.Error("dropped the record")
					break
				}
			}
			return nil
		}).AwaitExit(t)
	}})
	s.began = s.began.Add(-time.Hour) // the default MaxTime does not cut the core
	return s
}

func TestCoreHasTheFullLengthOfAnOutageThatReachedItsLimit(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, parallel := range []int{1, 4} {
		t.Run(fmt.Sprint(parallel), func(t *testing.T) {
			t.Parallel()
			require.Len(t, explore(t, retrying(t, time.Second, parallel)).Failures, 1)

			s := retrying(t, time.Hour, parallel)
			s.timing.OutageLimit = time.Second // as a default, so that the test is quick
			r := explore(t, s)
			require.Equal(t, []int{1, 1, 0}, []int{r.Tiers[report.Core].Tried, r.Tiers[report.Long].Tried, r.Failed})
			require.Equal(t, "not covered: 1 outage ended after 1s while the application was still waiting; set Scenario.OutageLimit for longer ones",
				strings.Split(r.String(), "\n")[1])
		})
	}
}

func TestCutLongFaultMakesTheCommandInconclusive(t *testing.T) {
	t.Parallel()
	s := retrying(t, time.Hour, 1)
	s.Command, s.MaxRuns = command{test: s.Test}, 2
	r := explore(t, s)
	require.Equal(t, []int{1, 1}, []int{r.Tiers[report.Core].Tried, r.Tiers[report.Long].Cut})
	require.True(t, r.Inconclusive)
}

func TestStallLimitBelowTheCommitTimerIsNamed(t *testing.T) {
	s := prepare(t, twoCalls(fakekafka.InMemoryNetwork()))
	stall := schedule.Schedule{{Kind: schedule.Stall}}
	res := result{Result: inject.Result{ReachedLimit: stall}, limits: plan.Limits{Stall: s.timing.StallLimit}}
	s.noteShortFaults(stall, res)
	require.Empty(t, s.shortFaultsText())
	s.baseline.CommitWait = 20 * time.Second
	s.noteShortFaults(stall, res)
	require.Contains(t, s.shortFaultsText(), "1 stall ended after 6s while the application was still waiting; set Scenario.StallLimit")
}
