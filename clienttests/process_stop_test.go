package clienttests

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// stoppedKinds returns workers of the classic protocol, whose JoinGroup waits for an expectation.
func stoppedKinds() []workerKind {
	return append([]workerKind{
		{"franz-go", franzWorker()},
		{"franz-go eager", franzWorker(kgo.Balancers(kgo.RangeBalancer()))},
		{"sarama", saramaWorker},
		{"kafka-go", kafkaGoWorker},
	}, slices.DeleteFunc(librdkafkaKilledKinds(""), func(k workerKind) bool { return k.name != "librdkafka" })...)
}

// asProcess runs a worker in the group billing. It fails if the worker has seen an error or a loss.
func asProcess(k *fakekafka.Cluster, kind workerKind) func(context.Context, *fakekafka.Process) error {
	return func(ctx context.Context, p *fakekafka.Process) error {
		w, err := kind.start(p.Bootstrap(), k.Name("billing"), k.Name("orders"))
		if err != nil {
			return err
		}
		<-ctx.Done()
		err = w.close()
		w.change(func() {
			if slices.ContainsFunc(w.calls, func(call string) bool { return strings.HasPrefix(call, "lost") }) {
				err = errors.New("the worker has lost its partitions")
			}
		})
		return err
	}
}

// awaitWaitingJoins waits until the joins of n members wait.
func awaitWaitingJoins(t testing.TB, g *fakekafka.Group, n int) {
	require.Eventually(t, func() bool {
		waiting := slices.DeleteFunc(g.State().Members, func(m groups.MemberState) bool { return m.ParkedIn != "join" })
		return len(waiting) == n
	}, time.Minute, 5*time.Millisecond)
}

// startForStop has a limit that no test here reaches, so that only the stop can end a wait.
func startForStop(t testing.TB) *fakekafka.Cluster {
	return fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.WaitLimit(5*time.Minute))
}

// requireReleased fails unless the stop has ended a join. A timeout could have ended it too.
func requireReleased(t *testing.T, g *fakekafka.Group) {
	require.Regexp(t, "because its process is stopping|blocked the stop of", g.Timeline())
	require.NotContains(t, g.Timeline(), "expected members joined within")
}

func TestUnmetExpectationDoesNotBlockStop(t *testing.T) {
	t.Parallel()
	for _, kind := range stoppedKinds() {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			k := startForStop(t).Scope(t, fakekafka.Topic("orders", 2))
			g := k.Group("billing")
			g.ExpectMembers(3)
			a := k.Go("a", asProcess(k, kind))
			k.Go("b", asProcess(k, kind))
			awaitWaitingJoins(t, g, 2)
			require.NoError(t, a.Stop())
			requireReleased(t, g)
		})
	}
}

func TestUnmetExpectationDoesNotBlockCleanup(t *testing.T) {
	t.Parallel()
	for _, kind := range stoppedKinds() {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			k := startForStop(t)
			require.Empty(t, faketb.Run(t, func(tb testing.TB) {
				s := k.Scope(tb, fakekafka.Topic("orders", 2))
				g := s.Group("billing")
				g.ExpectMembers(3)
				tb.Cleanup(func() { requireReleased(t, g) })
				s.Go("never joins", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
				s.Go("a", asProcess(s, kind))
				s.Go("b", asProcess(s, kind))
				awaitWaitingJoins(t, g, 2)
			}))
		})
	}
}

// ranging is a member of the group g whose client can run in a bubble.
func ranging() func(context.Context, *fakekafka.Process) error {
	return member(kgo.Balancers(kgo.RangeBalancer()), kgo.DisableAutoCommit())
}

func TestOthersKeepWaitingAfterAStop(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("g")
		g.ExpectMembers(3)
		a := k.Go("a", ranging())
		k.Go("b", ranging())
		awaitWaitingJoins(t, g, 2)
		a.Stop()
		g.RequireLeft(t, "a")
		k.Go("c", ranging())
		time.Sleep(2 * time.Second)
		k.Go("d", ranging())
		g.AwaitStable(t, 3)
		require.EqualValues(t, 1, g.State().Epoch)
	})
}

func TestStopWaitsForTheProcessThatMeetsTheExpectation(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("g")
		g.ExpectMembers(2)
		a := k.Go("a", ranging())
		awaitWaitingJoins(t, g, 1)
		k.Go("slow", func(ctx context.Context, p *fakekafka.Process) error {
			time.Sleep(3 * time.Second)
			return ranging()(ctx, p)
		})
		a.Stop()
		g.AwaitStable(t, 1)
		require.Equal(t, 1, countEvents(g, groups.EventExpectationMet, ""))
	})
}

// instanceOf runs a consumer after each delay.
func instanceOf(delays ...time.Duration) func(context.Context, *fakekafka.Process) error {
	return func(ctx context.Context, p *fakekafka.Process) (err error) {
		errs := make(chan error)
		for _, delay := range delays {
			time.AfterFunc(delay, func() { errs <- ranging()(ctx, p) })
		}
		for range delays {
			err = errors.Join(err, <-errs)
		}
		return err
	}
}

func TestStopWaitsForAnInstanceWithSeveralConsumers(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for name, c := range map[string]struct{ first, second []time.Duration }{
		"as many":       {[]time.Duration{0, 0}, []time.Duration{2 * s, 2 * s}},
		"one is late":   {[]time.Duration{0, 0}, []time.Duration{s, 3 * s}},
		"more":          {[]time.Duration{0}, []time.Duration{2 * s, 2 * s, 2 * s}},
		"more, in turn": {[]time.Duration{0}, []time.Duration{2000 * ms, 2200 * ms, 2400 * ms}},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				g := k.Group("g")
				g.ExpectMembers(4)
				a := k.Go("a", instanceOf(c.first...))
				awaitWaitingJoins(t, g, len(c.first))
				k.Go("b", instanceOf(c.second...))
				a.Stop()
				require.Equal(t, 1, countEvents(g, groups.EventExpectationMet, ""), g.Timeline())
				require.NotRegexp(t, "because its process is stopping|blocked the stop of|joined within", g.Timeline())
				g.AwaitStable(t, len(c.second))
			})
		})
	}
}

func TestOwnerEndsTheExpectationThatBlocksItsStop(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("g")
		lost := kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) { t.Error("the partitions were lost") })
		a := k.Go("a", member(kgo.DisableAutoCommit(), lost))
		g.AwaitFetching(t)
		g.ExpectMembers(2)
		g.Rebalance()
		awaitWaitingJoins(t, g, 1)
		a.Stop()
		g.RequireLeft(t, "a")
		require.Contains(t, g.Timeline(), `1 of 2 expected members had joined when the wait for more blocked the stop of "a"`)
	})
}

// writesAtStop produces a record when it starts, and another during its shutdown.
func writesAtStop(ctx context.Context, p *fakekafka.Process) error {
	cl, err := connect(p, kgo.DefaultProduceTopic("in"), kgo.ProduceRequestTimeout(time.Hour))
	if err != nil {
		return err
	}
	// After a crash, ProduceSync can stay blocked until the client closes, which would outlast the bubble.
	closeClient := sync.OnceFunc(cl.Close)
	defer closeClient()
	defer context.AfterFunc(p.Context(), closeClient)()
	err = cl.ProduceSync(p.Context(), &kgo.Record{}).FirstErr()
	<-ctx.Done()
	return errors.Join(err, cl.ProduceSync(p.Context(), &kgo.Record{}).FirstErr())
}

func TestCleanupLiftsDelays(t *testing.T) {
	run := func(t *testing.T, end func(*fakekafka.App)) (failures string) {
		inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			rule := k.On(fakekafka.Produce).Delay(time.Minute)
			failures = faketb.Run(t, func(tb testing.TB) {
				app := k.Scope(tb).Go("writer", writesAtStop)
				rule.AwaitCount(t, 1)
				end(app)
			})
		})
		return failures
	}
	require.Empty(t, run(t, func(*fakekafka.App) {}))
	require.Contains(t, run(t, func(app *fakekafka.App) { app.Stop() }), "the process is stuck", "the test's own Stop is delayed")
}

func TestCleanupKeepsTheDelaysOfOtherProcesses(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		rule := k.On(fakekafka.Produce).Delay(time.Minute)
		k.Go("other", writesAtStop)
		require.Empty(t, faketb.Run(t, func(tb testing.TB) {
			k.Scope(tb).Go("writer", writesAtStop)
			rule.AwaitCount(t, 2)
		}))
		require.Len(t, k.Topic("in").Records(), 2, "only the writer's records")
	})
}
