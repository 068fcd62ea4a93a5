package clienttests

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func (w *worker) errors() (all []string) {
	w.change(func() {
		all = slices.DeleteFunc(slices.Clone(w.calls), func(call string) bool { return !strings.HasPrefix(call, "error:") })
	})
	return all
}

// eachClient runs one subtest per client concurrently, regardless of -parallel.
func eachClient(t *testing.T, clients []matrixClient, test func(*testing.T, matrixClient)) {
	embeddedOnly(t)
	var running sync.WaitGroup
	for _, c := range clients {
		running.Go(func() { t.Run(c.name, func(t *testing.T) { test(t, c) }) })
	}
	running.Wait()
}

func startOrders(t *testing.T, opts ...fakekafka.Option) (*fakekafka.Cluster, *fakekafka.Group) {
	k := fakekafka.Start(t, append(opts, fakekafka.Topic("orders", 6), fakekafka.WaitLimit(time.Minute))...)
	return k, k.Group("billing")
}

// keptOut makes clients with default timers wait for admission through at least one retry.
func keptOut(t *testing.T, c matrixClient) {
	k, g := startOrders(t)
	g.Lockstep()
	first, closed := c.start(t, k, "w1", fakekafka.KeepTimers()), c.start(t, k, "w2", fakekafka.KeepTimers())
	join, retries := fakekafka.JoinGroup, 6 // more than sarama's Rebalance.Retry.Max
	switch {
	case c.name == "kafka-go":
		retries = 2
	case strings.HasSuffix(c.name, "KIP-848"):
		join, retries = fakekafka.ConsumerGroupHeartbeat, 3
	}
	for _, id := range []string{"w1", "w2"} {
		k.Requests(join).From(id).AwaitCount(t, retries)
	}
	require.Empty(t, g.State().Members)
	require.NoError(t, closed.close(), "a waiting client can be closed")
	g.AwaitStable(t, 1)
	g.RequireOwner(t, "orders", 0, "w1")
	require.Empty(t, first.errors())
	require.Empty(t, closed.errors())
}

func TestWaitingClientSeesNoError(t *testing.T) {
	long.Only(t)
	t.Parallel()
	eachClient(t, append(goMatrixClients(), librdkafkaMatrixClients()...), keptOut)
}

func TestWaitingJavaClientSeesNoError(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	eachClient(t, javaMatrixClients(startJVM(t)), keptOut)
}

// This test combines lockstep with the other features that a rebalance test uses.
func TestLockstepWithProcessesInASecureScope(t *testing.T) {
	long.Only(t)
	t.Parallel()
	eachClient(t, goMatrixClients(), func(t *testing.T, c matrixClient) {
		shared := fakekafka.Start(t, fakekafka.TLS(nil), fakekafka.DataDir(t.TempDir()), fakekafka.WaitLimit(time.Minute))
		k := shared.Scope(t, fakekafka.Topic("orders", 6))
		g := k.Group("billing")
		g.Lockstep()
		apps := map[string]*fakekafka.App{}
		for _, id := range []string{"w3", "w1", "w2"} {
			apps[id] = k.Go(id, func(ctx context.Context, p *fakekafka.Process) error {
				w := c.launch(t, p, memberSpec{id: "app", group: g.ID(), topic: k.Name("orders")})
				<-ctx.Done()
				_ = w.close() // it fails after a crash
				return nil
			})
		}
		requireMembers := func(ids ...string) {
			t.Helper()
			g.AwaitStable(t, len(ids))
			require.Equal(t, ids, slices.Sorted(maps.Keys(g.Assignment())))
		}
		requireMembers("w1", "w2", "w3")

		g.Member("w1").Evict()
		requireMembers("w2", "w3")
		g.AwaitFetching(t)
		k.Topic("orders").Produce(fakekafka.V("order").On(0))
		g.AwaitLag(t, 0)
		k.AwaitIdle(t)
		requireMembers("w1", "w2", "w3")

		apps["w2"].Restart()
		requireMembers("w1", "w2", "w3")
		apps["w3"].Crash()
		k.FastForward(46 * time.Second)
		requireMembers("w1", "w2")
		apps["w3"].Restart()
		requireMembers("w1", "w2", "w3")
	})
}

func TestReplacementPrecedesAnEvictedMember(t *testing.T) {
	t.Parallel()
	eachClient(t, goMatrixClients(), func(t *testing.T, c matrixClient) {
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			g := k.Group("billing")
			g.Lockstep()
			c.start(t, k, "w1")
			g.AwaitStable(t, 1)
			g.Member("w1").Evict()
			g.AwaitStable(t, 0)
			time.Sleep(2 * time.Second) // w1 asks to return
			k.On(fakekafka.FindCoordinator).From("w2").Times(1).Delay(100 * time.Millisecond)
			replacement := c.start(t, k, "w2")
			g.AwaitStable(t, 1)
			g.RequireOwner(t, "orders", 0, "w2")

			g.AwaitStable(t, 1)
			time.Sleep(2 * time.Second)
			require.NoError(t, replacement.close())
			k.On(fakekafka.FindCoordinator).From("w3").Times(1).Delay(100 * time.Millisecond)
			c.start(t, k, "w3")
			g.AwaitStable(t, 1)
			g.RequireOwner(t, "orders", 0, "w3")
		}, fakekafka.Topic("orders", 1))
	})
}

func TestEvictedMembersReturnInOrderOfClientID(t *testing.T) {
	t.Parallel()
	eachClient(t, goMatrixClients(), func(t *testing.T, c matrixClient) {
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			g := k.Group("billing")
			g.Lockstep()
			c.start(t, k, "w1")
			c.start(t, k, "w2")
			g.AwaitStable(t, 2)
			g.AwaitFetching(t)
			k.On(fakekafka.JoinGroup).From("w1").Times(1).Optional().Delay(2 * time.Second)
			g.Member("w1").Evict()
			g.Member("w2").Evict()
			g.AwaitStable(t, 1)
			g.RequireOwner(t, "orders", 0, "w1")
		}, fakekafka.Topic("orders", 2))
	})
}

// After a control call and a wait, the group must not change again by itself.
func TestWaitsOutlastControls(t *testing.T) {
	long.Only(t)
	t.Parallel()
	controls := map[string]func(*fakekafka.Cluster, *fakekafka.Group){
		"Fence":             func(_ *fakekafka.Cluster, g *fakekafka.Group) { g.Member("w1").Fence() },
		"Evict":             func(_ *fakekafka.Cluster, g *fakekafka.Group) { g.Member("w1").Evict() },
		"Rebalance":         func(_ *fakekafka.Cluster, g *fakekafka.Group) { g.Rebalance() },
		"MoveCoordinator":   func(_ *fakekafka.Cluster, g *fakekafka.Group) { g.MoveCoordinator(2) },
		"ReloadCoordinator": func(_ *fakekafka.Cluster, g *fakekafka.Group) { g.ReloadCoordinator() },
		"DropConnections":   func(k *fakekafka.Cluster, _ *fakekafka.Group) { k.DropConnections("w1") },
		"Restart":           func(k *fakekafka.Cluster, _ *fakekafka.Group) { k.Broker(1).Restart() },
		"Resume": func(_ *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("w1").Pause()
			g.Member("w1").Fence()
			g.Member("w1").Resume()
		},
		"FastForward": func(k *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("w1").Pause()
			k.FastForward(46 * time.Second)
			g.Member("w1").Resume()
		},
	}
	waits := map[string]func(*testing.T, *fakekafka.Cluster, *fakekafka.Group){
		"AwaitStable": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) { g.AwaitStable(t, 1) },
		"AwaitAssignment": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			g.AwaitAssignment(t, fakekafka.Assignment{"w1": {"orders": {0}}})
		},
		"AwaitFetching": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) { g.AwaitFetching(t) },
		"AwaitOwner":    func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) { g.AwaitOwner(t, "orders", 0, "w1") },
		"AwaitIdle": func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
			k.Topic("orders").Produce(fakekafka.V("order"))
			k.AwaitIdle(t)
			g.RequireLag(t, 0)
		},
	}
	changes := func(g *fakekafka.Group) int {
		return len(slices.DeleteFunc(g.History(), func(e fakekafka.Event) bool {
			return !slices.Contains([]groups.EventKind{groups.EventJoined, groups.EventRejoined, groups.EventFenced, groups.EventExpired}, e.Kind)
		}))
	}
	eachClient(t, goMatrixClients(), func(t *testing.T, c matrixClient) {
		for controlName, control := range controls {
			for waitName, wait := range waits {
				// AwaitOwner does not wait for the end of a rebalance.
				keepsOwner := waitName == "AwaitOwner" && controlName == "Rebalance"
				// After a rejected commit, this client rejoins with its position, and the worker does not retry.
				keepsLag := waitName == "AwaitIdle" && c.name == "franz-go cooperative-sticky"
				if keepsOwner || keepsLag {
					continue
				}
				t.Run(controlName+"/"+waitName, func(t *testing.T) {
					fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
						g := k.Group("billing")
						g.MoveCoordinator(1)
						c.start(t, k, "w1")
						g.AwaitFetching(t)
						control(k, g)
						wait(t, k, g)
						before := changes(g)
						time.Sleep(20 * time.Second)
						require.Equal(t, before, changes(g))
					}, fakekafka.Brokers(2), fakekafka.Topic("orders", 1, fakekafka.Replicas(2)), fakekafka.WaitLimit(time.Minute))
				})
			}
		}
	})
}

// kafka-go has no connection to its coordinator between two generations.
func TestFastForwardKeepsMembersThatRebalance(t *testing.T) {
	long.Only(t)
	t.Parallel()
	eachClient(t, goMatrixClients(), func(t *testing.T, c matrixClient) {
		for range 3 {
			t.Run("run", func(t *testing.T) {
				k, g := startOrders(t)
				g.Lockstep()
				c.start(t, k, "w1")
				c.start(t, k, "w2")
				leaving := c.start(t, k, "w3")
				g.AwaitStable(t, 3)
				require.NoError(t, leaving.close())
				k.FastForward(46 * time.Second)
				g.AwaitStable(t, 2)
				for _, e := range g.History() {
					require.NotEqual(t, groups.EventExpired, e.Kind, e.ClientID)
				}
			})
		}
	})
}

// The fence of a classic member of a KIP-848 group changes nothing in the group until the client rejoins.
func TestWaitOutlastsTheFenceOfAClassicMemberInAMixedGroup(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("billing")
		k.Join("billing", fakekafka.Member{ClientID: "new", Topics: []string{"orders"}, Protocol: fakekafka.Consumer})
		cl, err := kgo.NewClient(kgo.SeedBrokers(k.Bootstrap()), kgo.Dialer(k.DialContext), kgo.ClientID("old"),
			kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.Balancers(kgo.RangeBalancer()))
		require.NoError(t, err)
		defer cl.Close()
		g.AwaitStable(t, 2)

		before := len(g.History())
		g.Member("old").Fence()
		g.AwaitStable(t, 2)
		rejoined := func(e fakekafka.Event) bool { return e.Kind == groups.EventRejoined && e.ClientID == "old" }
		require.True(t, slices.ContainsFunc(g.History()[before:], rejoined), g.Timeline())
	}, fakekafka.Topic("orders", 2))
}
