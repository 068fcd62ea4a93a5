package explore_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// journal lists what the application of the latest run did.
type journal struct {
	mu     sync.Mutex
	events []string
	start  time.Time
	took   time.Duration
}

func (j *journal) add(format string, args ...any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.events = append(j.events, fmt.Sprintf(format, args...))
}

func (j *journal) String() string { return strings.Join(j.events, ", ") }

// write is a step that notes its effect.
func (j *journal) write(p *fakekafka.Process, name string) error {
	return p.Step(name, func() error {
		j.add("%s by %s#%d", name, p.Name(), p.Incarnation())
		return nil
	})
}

// scenario runs a job in a bubble. Its waits are far shorter than the faults.
func (j *journal) scenario(run func(context.Context, *fakekafka.Process) error) explore.Scenario {
	return explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 1), fakekafka.WaitLimit(3 * time.Second)},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			*j = journal{start: time.Now()}
			k.Go("job", run).AwaitExit(t)
			j.took = time.Since(j.start)
		},
	}
}

func commit(ctx context.Context, p *fakekafka.Process, offset int64) error {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group = 5, "g"
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "in", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset}}}}
	return send(ctx, p, req)
}

func TestEachFaultAtACall(t *testing.T) {
	for kind, want := range map[explore.Kind]string{
		explore.CrashBefore:    "error, error, a b by job#2, c by job#2",
		explore.CrashAfter:     "a b by job#1, error, error, a b by job#2, c by job#2",
		explore.DropConnection: "network error, c by job#1",
		explore.LoseResponse:   "a b by job#1, network error, c by job#1",
		explore.Outage:         "network error, c by job#1",
		explore.OutageAfter:    "a b by job#1, network error, c by job#1",
		explore.Delay:          "a b by job#1, c by job#1",
		explore.Stall:          "a b by job#1, c by job#1",
		explore.Restart:        "a b by job#1, c by job#1, told to stop, a b by job#2, c by job#2",
	} {
		var j journal
		explore.Replay(t, j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
			for _, name := range []string{"a b", "c"} {
				if err := j.write(p, name); errors.As(err, new(*net.OpError)) {
					j.add("network error")
				} else if err != nil {
					j.add("error")
				}
			}
			if ctx.Err() != nil && p.Context().Err() == nil {
				j.add("told to stop")
			}
			return nil
		}), string(kind)+":job/External/a+b#1")
		require.Equal(t, want, j.String(), kind)
	}
}

func TestCallsAreNotTakenForProduce(t *testing.T) {
	var j journal
	s := j.scenario(func(_ context.Context, p *fakekafka.Process) error { return j.write(p, "out") })
	s.Filter = func(f explore.Fault) bool { return f.Step.API == fakekafka.Produce }
	r := explore.Search(t, s)
	require.Equal(t, []explore.Step{{Process: "job", API: fakekafka.External, Resource: "out", Occurrence: 1}}, r.Steps)
	require.Equal(t, 1, r.Runs)
}

func TestOutageLastsUntilItsLimitAndCountsAgainstNoWait(t *testing.T) {
	for _, backoff := range []time.Duration{0, time.Second} {
		var j journal
		s := j.scenario(func(_ context.Context, p *fakekafka.Process) error {
			for j.write(p, "a") != nil {
				time.Sleep(backoff)
			}
			return nil
		})
		explore.Replay(t, s, "outage:job/External/a#1")
		require.InDelta(t, 6*time.Minute, j.took, float64(time.Second))

		s.OutageLimit = 2 * time.Hour // longer than a bubble may otherwise last
		explore.Replay(t, s, "outage:job/External/a#1")
		require.InDelta(t, 2*time.Hour, j.took, float64(time.Second))
	}
}

func TestOutageEndsWhenTheApplicationReacts(t *testing.T) {
	for want, react := range map[string]func(context.Context, *fakekafka.Process) error{
		"a by job#1": func(ctx context.Context, p *fakekafka.Process) error { return commit(ctx, p, 1) },
		"a by job#2": func(context.Context, *fakekafka.Process) error { return errors.New("giving up") },
	} {
		var j journal
		explore.Replay(t, j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
			for attempt := 1; j.write(p, "a") != nil; attempt++ {
				if time.Sleep(time.Second); attempt == 10 {
					if err := react(ctx, p); err != nil {
						return err
					}
				}
			}
			return nil
		}), "outage:job/External/a#1")
		require.Equal(t, want, j.String())
		require.InDelta(t, 10*time.Second, j.took, float64(time.Second))
	}
}

func TestStallCrashesOnlyAtACommitOfProgress(t *testing.T) {
	for _, c := range []struct {
		offset       int64
		after, limit time.Duration
		want         string
	}{
		{1, 2 * time.Second, 0, ""},
		{0, 2 * time.Second, 0, "a by job#1"},
		{1, 20 * time.Second, 0, ""}, // the run without faults shows how long the stall must be
		{1, 7 * time.Second, 6 * time.Second, "a by job#1"},
	} {
		var j journal
		s := j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
			if p.Incarnation() > 1 {
				return nil
			}
			var wg sync.WaitGroup
			defer wg.Wait()
			wg.Go(func() { _ = j.write(p, "a") })
			time.Sleep(c.after)
			return commit(ctx, p, c.offset)
		})
		s.Options, s.StallLimit = append(s.Options, fakekafka.WaitLimit(time.Minute)), c.limit
		explore.Replay(t, s, "stall:job/External/a#1")
		require.Equal(t, c.want, j.String(), c)
	}
}

// The job retries in the background while it commits, so only a crash after that commit loses the write.
func TestCoreCrashesAtACommitThatOvertakesAFailedEffect(t *testing.T) {
	var j journal
	s := j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
		if p.Incarnation() > 1 {
			return nil
		}
		failed := j.write(p, "a") != nil
		if err := commit(ctx, p, 1); err != nil || !failed {
			return err
		}
		return j.write(p, "a")
	})
	test := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		test(t, k)
		require.NotEmpty(t, j.events)
	}
	s.CoreOnly, s.Faults = true, []explore.Kind{explore.DropConnection, explore.CrashAfter}
	s.Filter = func(f explore.Fault) bool {
		return (f.Kind == explore.CrashAfter) == (f.Step.API == fakekafka.OffsetCommit)
	}
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1)
	require.Equal(t, "drop-connection:job/External/a#1,crash-after:job/OffsetCommit/g#1", r.Failures[0].Schedule.String())
}

func TestOwnTimeoutDuringAFaultIsNoFinding(t *testing.T) {
	r := explore.Search(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork()},
		Faults:  []explore.Kind{explore.Outage, explore.Stall, explore.Delay}, Delay: time.Minute, MaxFaults: 1,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			done := make(chan struct{})
			k.Go("job", func(ctx context.Context, p *fakekafka.Process) error {
				for p.Step("a", func() error { close(done); return nil }) != nil && ctx.Err() == nil {
					time.Sleep(100 * time.Millisecond)
				}
				return nil
			})
			select {
			case <-done:
			case <-time.After(4 * time.Second):
				t.Fatal("timeout")
			}
		},
	})
	require.Empty(t, r.Failures)
	require.Equal(t, 3, r.Passed)
	require.Contains(t, r.String(), "not covered: faults longer than 1s")
}

func TestAssertionAfterAWaitIsAFindingDuringAStall(t *testing.T) {
	r := explore.Search(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 1)},
		Faults:  []explore.Kind{explore.Stall},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			var saved atomic.Bool
			k.Go("job", func(ctx context.Context, p *fakekafka.Process) error {
				go p.Step("save", func() error { saved.Store(true); return nil })
				time.Sleep(time.Second)
				err := k.Topic("out").Produce(fakekafka.V("saved"))
				<-ctx.Done()
				return err
			})
			k.Topic("out").AwaitCount(t, 1)
			require.True(t, saved.Load())
		},
	})
	require.Len(t, r.Failures, 1)
}

func TestOutageOutlastsACommitOfEarlierRecords(t *testing.T) {
	var j journal
	s := j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
		for attempt := 1; j.write(p, "a") != nil; attempt++ {
			if time.Sleep(time.Second); attempt%10 == 0 {
				if err := commit(ctx, p, int64(attempt/10)); err != nil {
					return err
				}
			}
		}
		return nil
	})
	test := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("1"), fakekafka.V("2"), fakekafka.V("3"))
		k.Group("g").SetCommitted("in", map[int32]int64{0: 0})
		test(t, k)
	}
	explore.Replay(t, s, "outage:job/External/a#1")
	require.InDelta(t, 20*time.Second, j.took, float64(time.Second))
}

func TestFailureOfTheApplicationDuringAnOutageIsAFinding(t *testing.T) {
	r := explore.Search(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork()},
		Faults:  []explore.Kind{explore.Outage},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				for range 30 {
					if p.Step("a", func() error { return nil }) == nil {
						return nil
					}
					time.Sleep(time.Second)
				}
				t.Error("gave up")
				return nil
			}).AwaitExit(t)
		},
	})
	require.Len(t, r.Failures, 1)
	require.True(t, r.Failures[0].Confirmed)
}

func TestDeploymentKillsAProcessThatDoesNotStop(t *testing.T) {
	var j journal
	explore.Replay(t, j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
		err := j.write(p, "a")
		if ctx.Err() != nil {
			<-p.Context().Done()
		}
		return err
	}), "restart:job/External/a#1")
	require.Equal(t, "a by job#1, a by job#2", j.String())
	require.InDelta(t, 30*time.Second, j.took, float64(time.Second))
}

func TestPollingDoesNotFillTheTimeline(t *testing.T) {
	r := explore.Search(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork()}, Faults: []explore.Kind{explore.LoseResponse}, CoreOnly: true,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			app := k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				for range 50 {
					_ = p.Step("db SELECT", func() error { return nil })
				}
				return p.Step("db\nUPDATE", func() error { return nil })
			})
			app.AwaitExit(t)
			require.NoError(t, app.Err())
		},
	})
	require.Contains(t, r.Failures[0].Timeline, "1st call (db SELECT), and 49 more\n")
	require.Contains(t, r.String(), `FAILURE: job's 1st call ("db\nUPDATE") took effect but returned an error`)
	require.Contains(t, r.String(), "lose-response:job/External/db%0AUPDATE#1")
}

// A client's last retry races with the commit, so the outage alone loses the write only sometimes.
func TestFlakyLossIsConfirmedWithACrash(t *testing.T) {
	var j journal
	outages := 0
	s := j.scenario(func(ctx context.Context, p *fakekafka.Process) error {
		if p.Incarnation() > 1 {
			return nil
		}
		retry := false
		if j.write(p, "a") != nil {
			outages++
			retry = outages%2 == 0
		}
		if err := commit(ctx, p, 1); err != nil || !retry {
			return err
		}
		return j.write(p, "a")
	})
	test := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		test(t, k)
		require.NotEmpty(t, j.events)
	}
	s.CoreOnly = true
	s.Filter = func(f explore.Fault) bool {
		return f.Kind == explore.Outage && f.Step.API == fakekafka.External || f.Kind == explore.CrashAfter && f.Step.API == fakekafka.OffsetCommit
	}
	r := explore.Search(t, s)
	require.True(t, r.Failures[0].Confirmed)
	require.Equal(t, "outage:job/External/a#1,crash-after:job/OffsetCommit/g#1", r.Failures[0].Schedule.String())
}
