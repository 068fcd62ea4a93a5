package clienttests

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// service is a supervised process with franz-go members, which have the client IDs "0", "1" and so on.
type service struct {
	order []int         // the order of starting and closing the members; by default, one member
	delay time.Duration // before each member starts or closes
	opts  []kgo.Opt
	// assigned receives the partitions of "orders" that a member gets.
	assigned func(member int, partitions []int32)
}

func (s service) start(k *fakekafka.Cluster, name string) *fakekafka.App {
	if s.order == nil {
		s.order = []int{0}
	}
	return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
		var clients []*kgo.Client
		for _, i := range s.order {
			time.Sleep(s.delay)
			cl, err := kgo.NewClient(slices.Concat(kgotest.Opts(p, fmt.Sprint(i)), s.opts, []kgo.Opt{
				kgo.ConsumerGroup(k.Name("billing")), kgo.ConsumeTopics(k.Name("orders")), kgo.DisableAutoCommit(),
				kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, got map[string][]int32) {
					if s.assigned != nil {
						s.assigned(i, got[k.Name("orders")])
					}
				}),
			})...)
			if err != nil {
				return err
			}
			clients = append(clients, cl)
		}
		<-ctx.Done()
		for _, cl := range clients {
			time.Sleep(s.delay)
			cl.Close()
		}
		return nil
	})
}

var serviceStrategies = map[string]kgo.Opt{
	"range":              kgo.Balancers(kgo.RangeBalancer()),
	"cooperative-sticky": kgo.Balancers(kgo.CooperativeStickyBalancer()),
	"KIP-848":            kgo.ServerSideBalancer(),
}

func inLockstepBubble(t *testing.T, test func(*testing.T, *fakekafka.Cluster, *fakekafka.Group), opts ...fakekafka.Option) {
	embeddedOnly(t)
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("billing")
		g.Lockstep()
		test(t, k, g)
	}, append(opts, fakekafka.Topic("orders", 12))...)
}

// assignmentsOf counts the runs of the group's assignor.
func assignmentsOf(g *fakekafka.Group) int {
	return len(slices.DeleteFunc(g.History(), func(e fakekafka.Event) bool {
		return e.Kind != groups.EventGeneration && e.Kind != groups.EventTarget
	}))
}

// ownersOf returns the partitions of each process.
func ownersOf(g *fakekafka.Group) map[string][]int32 {
	owners := map[string][]int32{}
	for _, m := range g.State().Members {
		owners[m.ClientID] = append(owners[m.ClientID], m.Owned["orders"]...)
		slices.Sort(owners[m.ClientID])
	}
	return owners
}

func TestLeaveTogetherMakesAStopOneStep(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, strategy := range serviceStrategies {
		t.Run(name, func(t *testing.T) {
			results := map[string]bool{}
			for _, order := range [][]int{{0, 1, 2}, {1, 2, 0}, {2, 1, 0}} {
				inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
					g.LeaveTogether()
					s := service{order: order, delay: 2 * time.Second, opts: []kgo.Opt{strategy}}
					a, b := s.start(k, "a"), s.start(k, "b")
					s.start(k, "c")
					g.AwaitStable(t, 9)
					before := assignmentsOf(g)
					a.Stop()
					require.Len(t, g.State().Members, 6, "the leaves have taken effect when Stop returns")
					g.AwaitStable(t, 6)
					require.Equal(t, before+1, assignmentsOf(g))
					stopped := ownersOf(g)
					b.Restart()
					g.AwaitStable(t, 6)
					results[fmt.Sprint(stopped, ownersOf(g), assignmentsOf(g), len(g.Interruptions()))] = true
					require.NotContains(t, faketb.FatalMessage(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "z") }), "LeaveTogether")
				}, fakekafka.WaitLimit(time.Minute))
			}
			require.Len(t, results, 1)
		})
	}
}

func TestFailureAfterSeparateLeavesNamesLeaveTogether(t *testing.T) {
	t.Parallel()
	inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		s := service{order: []int{0, 1, 2}, delay: 2 * time.Second, opts: []kgo.Opt{serviceStrategies["range"]}}
		a, lone := s.start(k, "a"), service{opts: s.opts}.start(k, "lone")
		s.start(k, "b")
		g.AwaitStable(t, 7)
		failure := func() string {
			return faketb.FatalMessage(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "z") })
		}
		lone.Stop()
		g.AwaitStable(t, 6)
		require.NotContains(t, failure(), "LeaveTogether")

		before := assignmentsOf(g)
		a.Stop()
		g.AwaitStable(t, 3)
		require.Equal(t, before+3, assignmentsOf(g), "each leave starts a rebalance, as in Kafka")
		require.Contains(t, failure(), "the members of a left one by one; call LeaveTogether")
	}, fakekafka.WaitLimit(time.Minute))
}

// The leader of a classic group sorts the members by their IDs, which have a random part.
func TestMembersOfAProcessGetTheSamePartitionsInEveryRun(t *testing.T) {
	t.Parallel()
	inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		var got [6][]int32
		service{
			order: []int{3, 5, 0, 2, 4, 1}, opts: []kgo.Opt{serviceStrategies["range"]},
			assigned: func(member int, partitions []int32) { got[member] = slices.Clone(partitions) },
		}.start(k, "a")
		g.AwaitStable(t, 6)
		g.AwaitFetching(t)
		require.Equal(t, [6][]int32{{0, 1}, {2, 3}, {4, 5}, {6, 7}, {8, 9}, {10, 11}}, got)
	})
}

// evictedService starts the process "a", and evicts its members.
func evictedService(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group, order ...int) {
	a := service{order: order}.start(k, "a")
	g.AwaitStable(t, len(order))
	g.AwaitFetching(t)
	require.Equal(t, len(order), a.Process().Evict())
}

// startIdle starts the process "idle", which never uses the cluster.
func startIdle(k *fakekafka.Cluster) {
	k.Go("idle", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
}

func requireOnlyProcess(t *testing.T, g *fakekafka.Group, name string) {
	t.Helper()
	require.Equal(t, []string{name}, slices.Collect(maps.Keys(ownersOf(g))))
}

func TestStartingProcessPrecedesAReturningOne(t *testing.T) {
	t.Parallel()
	for _, order := range [][]int{{0}, {0, 1, 2}} {
		inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
			evictedService(t, k, g, order...)
			service{order: order, delay: 1500 * time.Millisecond}.start(k, "b")
			g.AwaitStable(t, len(order))
			requireOnlyProcess(t, g, "b")
			require.NotContains(t, g.Timeline(), "Admit")
		})
	}
}

func TestUnusedProcessDelaysAReturningClientOnce(t *testing.T) {
	t.Parallel()
	inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		evictedService(t, k, g, 0)
		startIdle(k)
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		began := time.Now()
		require.NoError(t, g.Stable(ctx, 1))
		require.InDelta(t, 15, time.Since(began).Seconds(), 1)
		require.Contains(t, g.Timeline(), "process idle was awaited for 15s (Admit names who enters)")

		g.AwaitFetching(t)
		g.Member("a").Evict()
		g.AwaitStable(t, 1)
		require.Equal(t, 1, strings.Count(g.Timeline(), "was awaited"))
		require.Contains(t, g.Timeline(), "no other client asked to join within 300ms")
	})
}

func TestProcessOfAnotherScopeDelaysNoClient(t *testing.T) {
	t.Parallel()
	inLockstepBubble(t, func(t *testing.T, shared *fakekafka.Cluster, _ *fakekafka.Group) {
		k := shared.Scope(t, fakekafka.Topic("orders", 1))
		g := k.Group("billing")
		g.Lockstep()
		evictedService(t, k, g, 0)
		startIdle(shared.Scope(t))
		g.AwaitStable(t, 1)
		require.NotContains(t, g.Timeline(), "was awaited")
	})
}

func TestAdmitNamesWhoEnters(t *testing.T) {
	t.Parallel()
	inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		evictedService(t, k, g, 0)
		service{}.start(k, "b")
		service{order: []int{0, 1}, delay: 4 * time.Second}.start(k, "c")
		g.Admit("c")
		g.AwaitStable(t, 2) // although b is new too, and waits
		requireOnlyProcess(t, g, "c")

		g.Admit("a", "typo")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.ErrorContains(t, g.Stable(ctx, 4), "Admit allows only a, typo, with 1 client waiting; it waits for typo")

		g.Admit("a")
		g.AwaitStable(t, 3)
		require.NotContains(t, ownersOf(g), "b")
		g.AwaitStable(t, 4)
		require.NotContains(t, g.Timeline(), "Admit")
	})
}

func TestBlockedStartIsNoticedOnce(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tb := faketb.New(t)
		k := fakekafka.Start(tb, fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 1))
		g := k.Group("billing")
		g.Lockstep()
		service{}.start(k, "a")
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		require.Error(t, g.CommittedAt(ctx, "orders", 0, 1))
		require.Empty(t, tb.Logs(), "the test was waiting")

		time.Sleep(time.Minute)
		require.Len(t, tb.Logs(), 1)
		require.Contains(t, tb.Logs()[0], "lockstep keeps a out of group billing")
		require.Contains(t, tb.Logs()[0], "ExpectMembers(1)")
		g.AwaitStable(t, 1)
		require.Empty(t, tb.End())
	})
}

func TestFailuresExplainMistakesWithAnInstance(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tb := faketb.New(t)
		k := fakekafka.Start(tb, fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 2))
		g := k.Group("billing")
		g.ExpectMembers(2)
		a := service{order: []int{0, 1}}.start(k, "a")
		g.AwaitStable(t, 2)
		failure := faketb.FatalMessage(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "a#1") })
		require.Contains(t, failure, "a number only labels a member")
		require.NotContains(t, failure, "no member is named")

		g.Member("a").Pause()
		require.ErrorContains(t, a.Stop(), "it was paused")
	})
}

// ExpectMembers has no time limit, so the limit of the next wait applies.
func TestUnusedProcessLeavesAnyWaitHalfOfItsTime(t *testing.T) {
	t.Parallel()
	inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		evictedService(t, k, g, 0)
		startIdle(k)
		g.ExpectMembers(1)
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		require.NoError(t, g.Owned(ctx, "orders", 0, "a"))
	})
}

func TestProcessOfAnotherGroupDelaysNoClient(t *testing.T) {
	t.Parallel()
	inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		evictedService(t, k, g, 0)
		k.Group("audit").Lockstep()
		k.Go("auditor", func(ctx context.Context, p *fakekafka.Process) error {
			cl, err := kgo.NewClient(append(kgotest.Opts(p, "0"), kgo.ConsumerGroup("audit"), kgo.ConsumeTopics("orders"))...)
			if err == nil {
				<-ctx.Done()
				cl.Close()
			}
			return err
		})
		g.AwaitStable(t, 1)
		require.NotContains(t, g.Timeline(), "was awaited")
	})
}

// This test combines the features that tests of instances use. Each instance has two members in
// each of two groups.
func TestInstancesOfTwoGroupsInASecureScope(t *testing.T) {
	long.Only(t)
	t.Parallel()
	eachClient(t, goMatrixClients(), func(t *testing.T, c matrixClient) {
		shared := fakekafka.Start(t, fakekafka.Brokers(2), fakekafka.TLS(nil), fakekafka.DataDir(t.TempDir()), fakekafka.WaitLimit(time.Minute))
		k := shared.Scope(t, fakekafka.Topic("orders", 4))
		both := []*fakekafka.Group{k.Group("billing"), k.Group("audit")}
		for _, g := range both {
			g.Lockstep()
			g.LeaveTogether()
		}
		run := func(ctx context.Context, p *fakekafka.Process) error {
			var members []*worker
			for i := range 4 {
				members = append(members, c.launch(t, p, memberSpec{id: fmt.Sprint(i), group: both[i%2].ID(), topic: k.Name("orders")}))
			}
			<-ctx.Done()
			var closing sync.WaitGroup
			for _, w := range members {
				closing.Go(func() { _ = w.close() })
			}
			closing.Wait()
			return nil
		}
		a := k.Go("a", run)
		k.Go("b", run)
		for _, g := range both {
			g.Admit("b")
			g.AwaitStable(t, 2)
			g.AwaitStable(t, 4)
			g.Only("orders").AwaitFetching(t)
		}
		a.Stop()
		k.Topic("orders").Produce(fakekafka.V("order").On(3))
		for _, g := range both {
			g.AwaitStable(t, 2)
			g.RequireAssignment(t, fakekafka.Assignment{"b": {"orders": {0, 1, 2, 3}}})
			// A kafka-go leader can start a rebalance while it closes, and no leave is deferred during one.
			if hasRejoined := c.name == "kafka-go" && strings.Contains(g.Timeline(), "the leader, joined again"); !hasRejoined {
				require.Contains(t, g.Timeline(), "its leave waits")
			}
			g.Only("orders").AwaitLag(t, 0)
			g.Only("orders").RequireSafeCommits(t)
		}
	})
}
