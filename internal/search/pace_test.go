package search

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/shell"
)

// command runs a test as the command runs its workers.
type command struct {
	test   func(testing.TB, *fakekafka.Cluster)
	shared bool
}

func (command) ReplayCommand(schedule string) []shell.Line { return []shell.Line{{Text: schedule}} }
func (command) Setting(name string) string                 { return name }
func (command) Notes() []string                            { return nil }
func (c command) Isolated() (time.Duration, bool)          { return 0, !c.shared }

func (c command) Start(t testing.TB, k *fakekafka.Cluster) judge.Workload {
	c.test(t, k)
	return nil
}

func underCommand(c Config) Config {
	c.Command, c.Options = command{test: c.Test}, append(c.Options, fakekafka.RestartOnError())
	return c
}

// crowd counts the runs in progress.
type crowd struct {
	now, begun atomic.Int32
	alone      atomic.Int32 // the runs in a row that met no other
}

// scenario runs a job with one step. Its runs wait for each other in the given pairs, by number.
func (c *crowd) scenario(pairs [][2]int32, job func(t testing.TB, p *fakekafka.Process, run int32, paired bool) error) Config {
	arrived := map[int32]chan struct{}{}
	partner := map[int32]int32{}
	for _, p := range pairs {
		arrived[p[0]], arrived[p[1]] = make(chan struct{}), make(chan struct{})
		partner[p[0]], partner[p[1]] = p[1], p[0]
	}
	return Config{Faults: []schedule.Kind{schedule.CrashAfter, schedule.CrashBefore}, CoreOnly: true, Test: func(t testing.TB, k *fakekafka.Cluster) {
		run := c.begun.Add(1)
		if c.alone.Add(1); c.now.Add(1) > 1 {
			c.alone.Store(0)
		}
		defer c.now.Add(-1)
		other, paired := partner[run]
		if paired {
			close(arrived[run])
			require.True(t, concurrent.ClosedWithin(arrived[other], time.Minute), "the runs are not simultaneous")
		}
		k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			if err := job(t, p, run, paired); err != nil {
				return err
			}
			return p.Step("a", func() error { return nil })
		}).AwaitExit(t)
	}}
}

// The second and third runs have no faults. The fourth and fifth are the core.
var cleanPair, bothPairs = [][2]int32{{2, 3}}, [][2]int32{{2, 3}, {4, 5}}

func idle(testing.TB, *fakekafka.Process, int32, bool) error { return nil }

func TestCommandExecutesSeveralRunsAtOnce(t *testing.T) {
	t.Parallel()
	var c crowd
	r := explore(t, prepare(t, underCommand(c.scenario(bothPairs, idle))))
	require.Equal(t, []int{2, 0, 5}, []int{r.Passed, r.Failed, r.Runs})
	require.NotContains(t, r.String(), "one run at a time")
}

func TestRunsAreSerialIfTheyMayShareSomething(t *testing.T) {
	t.Parallel()
	for _, change := range []func(*Config){
		func(s *Config) { s.Command = command{test: s.Test, shared: true} },
		func(s *Config) { s.Command, s.Parallel = command{test: s.Test}, 1 },
		func(*Config) {}, // under go test
	} {
		var c crowd
		s := c.scenario(nil, idle)
		change(&s)
		r := explore(t, prepare(t, s))
		require.Equal(t, []int{2, 3, 3}, []int{r.Passed, r.Runs, int(c.alone.Load())})
	}
}

func TestSimultaneousCleanRunsDetectASharedPort(t *testing.T) {
	t.Parallel()
	var c crowd
	r := explore(t, prepare(t, underCommand(c.scenario(cleanPair, func(_ testing.TB, p *fakekafka.Process, run int32, _ bool) error {
		if run == 3 && p.Incarnation() == 1 {
			return errors.New("address already in use")
		}
		return nil
	}))))
	require.Equal(t, []int{2, 0, 2}, []int{r.Passed, r.Failed, int(c.alone.Load())})
	require.Contains(t, r.String(), "one run at a time, because two simultaneous runs without faults disturbed each other: a worker exited")
}

// The shared file is only read after a crash, so the runs without faults do not show it.
func TestFailureThatNeedsOtherRunsRestartsTheSearch(t *testing.T) {
	t.Parallel()
	var c crowd
	r := explore(t, prepare(t, underCommand(c.scenario(bothPairs, func(t testing.TB, p *fakekafka.Process, run int32, _ bool) error {
		if run == 4 && p.Incarnation() > 1 {
			t.Error("read the checkpoint of another run")
		}
		return nil
	}))))
	require.Empty(t, r.Failures)
	require.Equal(t, report.Tier{Name: "core", Planned: 2, Tried: 2, Elapsed: r.Tiers[0].Elapsed}, r.Tiers[report.Core])
	require.Equal(t, r.Runs-5, int(c.alone.Load()))
	require.Contains(t, r.String(), "failed beside other runs and passed alone (read the checkpoint of another run)")
}

// The sixth run is the first replay. The other two and a run without faults follow it.
func TestOnlyTheFirstReplayRunsAlone(t *testing.T) {
	t.Parallel()
	var c crowd
	r := explore(t, prepare(t, underCommand(c.scenario([][2]int32{{2, 3}, {4, 5}, {7, 9}}, func(tb testing.TB, p *fakekafka.Process, run int32, _ bool) error {
		if run == 6 {
			assert.Equal(t, []int32{1, 6}, []int32{c.now.Load(), c.begun.Load()})
		}
		if p.Incarnation() > 1 {
			tb.Error("charged twice")
		}
		return nil
	}))))
	require.Len(t, r.Failures, 1)
	require.True(t, r.Failures[0].Confirmed)
	require.Equal(t, 9, r.Runs)
}

func TestParallelSearchRecognizesATestThatKeepsState(t *testing.T) {
	t.Parallel()
	var c crowd
	r := explore(t, prepare(t, underCommand(c.scenario(bothPairs, func(t testing.TB, _ *fakekafka.Process, run int32, _ bool) error {
		if run > 3 {
			t.Error("the table exists")
		}
		return nil
	}))))
	require.Len(t, r.Failures, 1)
	require.Empty(t, r.Failures[0].Schedule)
}

// Runs 2 and 3 fail, and four more confirm that. Run 8 then waits for run 10, which can start only
// after run 9 has failed.
func TestKnownFailureDoesNotPauseTheQueue(t *testing.T) {
	t.Parallel()
	var c crowd
	s := c.scenario([][2]int32{{2, 3}, {8, 10}}, func(t testing.TB, p *fakekafka.Process, _ int32, _ bool) error {
		if p.Incarnation() > 1 {
			t.Error("charged twice")
		}
		return errors.Join(p.Step("b", func() error { return nil }), p.Step("c", func() error { return nil }))
	})
	s.Parallel = 2
	r := explore(t, prepare(t, s))
	require.Len(t, r.Failures, 1)
	require.Equal(t, 6, r.Failed)
}

// lineReporter keeps the lines of a search, and closes found at the first that names a failure.
type lineReporter struct {
	mu    sync.Mutex
	lines []string
	found chan struct{}
}

func (r *lineReporter) Notice(string) {}

func (r *lineReporter) Progress(line string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if strings.Contains(line, "confirmed") {
		if r.lines = append(r.lines, line); len(r.lines) == 1 {
			close(r.found)
		}
	}
}

// The fifth run ends only when the failure of the fourth has been shown.
func TestFailureIsShownBeforeOtherRunsEnd(t *testing.T) {
	t.Parallel()
	for verdict, recurs := range map[string]bool{"confirmed": true, "not confirmed": false} {
		var c crowd
		lines := &lineReporter{found: make(chan struct{})}
		s := prepare(t, underCommand(c.scenario(bothPairs, func(t testing.TB, p *fakekafka.Process, run int32, _ bool) error {
			if run == 5 {
				concurrent.ClosedWithin(lines.found, time.Minute)
				assert.True(t, concurrent.Closed(lines.found))
			} else if p.Incarnation() > 1 && (recurs || run == 4 || run == 6) {
				t.Error("charged twice:\nthe details")
			}
			return nil
		})))
		s.reporter = lines
		r := explore(t, s)
		require.Len(t, r.Failures, 1)
		f := r.Failures[0]
		require.Len(t, lines.lines, 2)
		require.Equal(t, fmt.Sprintf("unconfirmed failure: %s: charged twice (%s)", f.Story, f.Schedule), lines.lines[0])
		require.Regexp(t, "^"+verdict+": "+f.Schedule.String(), lines.lines[1])
	}
}

func TestSlowJobsComeFirstOnlyOnRequest(t *testing.T) {
	var q queue
	for tier, slow := range []bool{true, false, true, false} {
		q.add(job{tier: tier, slow: slow})
	}
	require.Equal(t, []int{1, 0, 3, 2}, []int{q.take(false).tier, q.take(true).tier, q.take(false).tier, q.take(false).tier})
	require.True(t, q.empty())
}

func TestNoRunStartsWhileEachCoreHasAStartingProcess(t *testing.T) {
	t.Parallel()
	var s *search
	var delays []bool
	s = prepare(t, underCommand(Config{Test: func(t testing.TB, k *fakekafka.Cluster) {
		ready := make(chan struct{})
		var apps []*fakekafka.App
		for i := range runtime.GOMAXPROCS(0) {
			running := make(chan struct{})
			delays = []bool{s.delay() > 0}
			apps = append(apps, k.Go(fmt.Sprint("job", i), func(_ context.Context, p *fakekafka.Process) error {
				close(running)
				<-ready
				return p.Step("a", func() error { return nil })
			}))
			<-running
		}
		delays = append(delays, s.delay() > 0)
		close(ready)
		apps[0].AwaitExit(t)
		delays = append(delays, s.delay() > 0)
	}}))
	s.pace.automatic, s.baseline.Startup = true, time.Hour
	require.Nil(t, s.try(attempt{exact: true}).Failure)
	require.Equal(t, []bool{false, true, false}, delays)
	require.Empty(t, s.live)
}
