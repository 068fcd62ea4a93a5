package clienttests

import (
	"context"
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// severalMembers has one client for each list of options. They read "wide" until the process stops.
func severalMembers(clients ...[]kgo.Opt) func(context.Context, *fakekafka.Process) error {
	return func(ctx context.Context, p *fakekafka.Process) error {
		for _, opts := range clients {
			cl, err := connect(p, opts...)
			if err != nil {
				return err
			}
			defer cl.Close()
		}
		<-ctx.Done()
		return nil
	}
}

// readsWide disables autocommit, which waits for a mutex during a join and so freezes a bubble.
func readsWide(k *fakekafka.Cluster, more ...kgo.Opt) []kgo.Opt {
	return append([]kgo.Opt{
		kgo.ConsumerGroup(k.Name("g")), kgo.ConsumeTopics(k.Name("wide")), kgo.Balancers(kgo.RangeBalancer()), kgo.DisableAutoCommit(),
	}, more...)
}

// startTwoByTwo starts the processes a and b, with two members each at the default client ID.
func startTwoByTwo(t *testing.T, k *fakekafka.Cluster, opts ...kgo.Opt) (g *fakekafka.Group, a *fakekafka.App) {
	k.Topic("wide").Create(4)
	g = k.Group("g")
	g.Lockstep()
	two := severalMembers(readsWide(k, opts...), readsWide(k, opts...))
	a = k.Go("a", two)
	k.Go("b", two)
	g.AwaitStable(t, 4)
	return g, a
}

func wide(partitions ...int32) map[string][]int32 { return map[string][]int32{"wide": partitions} }

func countEvents(g *fakekafka.Group, kind groups.EventKind, client string) (n int) {
	for _, e := range g.History() {
		if e.Kind == kind && e.ClientID == client {
			n++
		}
	}
	return n
}

func TestProcessNameControlsAllItsMembers(t *testing.T) {
	for name, opts := range map[string][]kgo.Opt{
		"range":       nil,
		"cooperative": {kgo.Balancers(kgo.CooperativeStickyBalancer())},
		"KIP-848":     {kgo.ServerSideBalancer()},
	} {
		run := func(control string, test func(*testing.T, *fakekafka.Cluster, *fakekafka.Group)) {
			t.Run(name+"/"+control, func(t *testing.T) {
				inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
					k = k.Scope(t)
					g, _ := startTwoByTwo(t, k, opts...)
					test(t, k, g)
				})
			})
		}
		onlyA := fakekafka.Assignment{"a": wide(0, 1, 2, 3)}
		run("Pause", func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("b").Pause()
			k.FastForward(46 * time.Second)
			g.AwaitAssignment(t, onlyA)
			g.Member("b").Resume()
			g.AwaitStable(t, 4)
		})
		run("Evict", func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("b").Evict()
			require.Len(t, g.State().Members, 2)
			g.AwaitAssignment(t, onlyA)
			g.AwaitStable(t, 4)
		})
		run("Fence", func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("b").Fence()
			g.AwaitStable(t, 4)
			require.Equal(t, 2, countEvents(g, groups.EventFenced, "b"))
			require.Zero(t, countEvents(g, groups.EventFenced, "a"))
		})
	}
}

// The range assignor sorts members by ID, and a classic member's ID begins with its client's name.
func TestProcessNameInOwnerAssertions(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g, _ := startTwoByTwo(t, k)
		for p, owner := range []string{"a", "a", "b", "b"} {
			g.RequireOwner(t, "wide", int32(p), owner)
			g.AwaitOwner(t, "wide", int32(p), owner)
		}
		g.RequireAssignment(t, fakekafka.Assignment{"a": wide(0, 1), "b": wide(2, 3)})
		require.Contains(t, faketb.Run(t, func(tb testing.TB) { g.RequireOwner(tb, "wide", 2, "a") }), "b#1 owns it")
		for _, wrong := range []fakekafka.Assignment{{"a": wide(0), "b": wide(2, 3)}, {"a": wide(0, 1, 2), "b": wide(2, 3)}} {
			require.Contains(t, faketb.Run(t, func(tb testing.TB) { g.RequireAssignment(tb, wrong) }), "its 2 members own wide 0 1\n        a#1: owns wide 0\n        a#2: owns wide 1")
		}
		require.Contains(t, faketb.Run(t, func(tb testing.TB) { g.RequireAssignment(tb, fakekafka.Assignment{"a": wide(0, 1)}) }), "b#2: not wanted")

		// These still describe single members.
		id, _ := g.Owner("wide", 0)
		s, err := g.Member(id).State()
		require.NoError(t, err)
		require.Equal(t, id, s.ID)
		require.Len(t, g.Assignment(), 4)
		g.RequireAssignment(t, g.Assignment())
		require.NotEmpty(t, faketb.Run(t, func(tb testing.TB) { g.RequireOwner(tb, "wide", 1, id) }))
		_, err = g.Member("a").State()
		require.ErrorContains(t, err, `has 2 members "a": State describes one member of a process`)
		_, err = g.Member("a#1").State()
		require.ErrorContains(t, err, "a number only labels a member")
	})
}

func TestMemberLabelsAreTheSameInEveryRun(t *testing.T) {
	for ids, clientID := range map[string]func(int) string{
		"distinct": func(i int) string { return fmt.Sprint("consumer-", 3-i) },
		"equal":    func(int) string { return "consumer" },
		"random":   func(int) string { return rand.Text() },
	} {
		for protocol, opts := range map[string][]kgo.Opt{"classic": nil, "KIP-848": {kgo.ServerSideBalancer()}} {
			t.Run(ids+"/"+protocol, func(t *testing.T) {
				inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
					k.Topic("wide").Create(4)
					g := k.Group("g")
					g.Lockstep()
					var clients [][]kgo.Opt
					for i := range 3 {
						clients = append(clients, append(readsWide(k, opts...), kgo.ClientID(clientID(i))))
					}
					k.Go("a", severalMembers(clients...))
					k.Go("b", severalMembers(clients[0]))
					g.AwaitStable(t, 4)
					const owners = `a#1: epoch \d+, owns wide 0\n +a#2: epoch \d+, owns wide 1\n +a#3: epoch \d+, owns wide 2\n +b: epoch \d+, owns wide 3\n`
					ctx, cancel := context.WithTimeout(t.Context(), time.Second)
					defer cancel()
					require.Regexp(t, owners, g.Stable(ctx, 5)) // a failed AwaitStable would end lockstep

					g.Member("a").Evict()
					require.Regexp(t, `(?s)a#1 +evicted.*a#2 +evicted.*a#3 +evicted`, g.Timeline())
					g.AwaitStable(t, 1)
					g.AwaitStable(t, 4)
					require.Regexp(t, `(?s)a#3 +evicted.*a#1 [^\n]*joined.*a#2 [^\n]*joined.*a#3 [^\n]*joined`, k.Timeline())
					require.NotRegexp(t, "a#4|b#", k.Timeline())
				})
			})
		}
	}
}

// Outside lockstep the clients join in any order, and their client IDs still decide their numbers.
func TestMemberLabelsFollowClientIDs(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		k.Topic("wide").Create(1)
		g := k.Group("g")
		app := k.Go("a", severalMembers(readsWide(k, kgo.ClientID("y"))))
		g.AwaitStable(t, 1)
		require.NotContains(t, g.Timeline(), "#")
		second, err := connect(app.Process(), readsWide(k, kgo.ClientID("x"), kgo.ConsumeTopics("in"))...)
		require.NoError(t, err)
		defer second.Close()
		g.AwaitStable(t, 2)
		require.Contains(t, faketb.Run(t, func(tb testing.TB) { g.RequireOwner(tb, "in", 0, "b") }), "a#1 owns it")
		require.Contains(t, faketb.Run(t, func(tb testing.TB) { g.RequireOwner(tb, "wide", 0, "b") }), "a#2 owns it")
	})
}

func TestProcessNameInShareGroup(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g, opts := k.Group("g"), []kgo.Opt{kgo.ShareGroup("g"), kgo.ConsumeTopics("in")}
		k.Go("a", severalMembers(opts, opts))
		g.AwaitStable(t, 2)
		g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {0, 1}}})
		g.RequireOwner(t, "in", 0, "a")
		g.RequireOwner(t, "in", 1, "a")
		g.Member("a").Pause()
		g.Member("a").Evict()
		require.Empty(t, g.State().Members)
		require.Regexp(t, `(?s)a#1 +evicted.*a#2 +evicted`, g.Timeline())
	})
}

func TestProcessNameIsAmbiguousWhileEarlierIncarnationHasMembers(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		k.Topic("wide").Create(4)
		g, two := k.Group("g"), severalMembers(readsWide(k), readsWide(k))
		app := k.Go("a", two)
		g.AwaitStable(t, 2)
		crashed := app.Process()
		app.Crash()
		g.RequireOwner(t, "wide", 0, "a") // no later incarnation exists yet

		requireAmbiguous := func() {
			t.Helper()
			msg := faketb.Run(t, func(tb testing.TB) { g.RequireOwner(tb, "wide", 0, "a") })
			require.Contains(t, msg, "an earlier incarnation of the process still has 2 members")
			require.NotContains(t, msg, "client.id")
		}
		joins := g.Hold(fakekafka.Join)
		app.Restart()
		requireAmbiguous()
		joins.Release()
		time.Sleep(time.Second)
		require.Len(t, g.State().Members, 4)
		requireAmbiguous()

		crashed.Expire()
		g.AwaitAssignment(t, fakekafka.Assignment{"a": wide(0, 1, 2, 3)})
	}, fakekafka.KafkaTimings())
}

func TestProcessNameIsAmbiguousWhileRestoredMembersRemain(t *testing.T) {
	dir := fakekafka.DataDir(t.TempDir())
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		_, a := startTwoByTwo(t, k)
		a.Crash()
		k.Group("g").ReloadCoordinator()
		k.Group("g").RequireOwner(t, "wide", 2, "b")
		k.Close()
	}, dir)
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		k.Go("a", severalMembers())
		_, err := k.Group("g").Member("a").State()
		require.ErrorContains(t, err, "an earlier incarnation of the process still has 2 members")
	}, dir)
}

func TestRequireStickyLabelsMembersOfProcess(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g, _ := startTwoByTwo(t, k)
		k.Go("0", severalMembers(readsWide(k))) // it sorts first, so the range assignor shifts every partition
		g.AwaitStable(t, 5)
		require.Contains(t, faketb.Run(t, g.RequireSticky), "wide-1: from a#2 to a#1")
	})
}

func TestProcessNameDoesNotCoverOutsideClient(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("g")
		k.Go("a", member(kgo.Balancers(kgo.RangeBalancer())))
		k.Join("g", fakekafka.Member{ClientID: "a", Topics: []string{"in"}})
		g.AwaitStable(t, 2)
		require.Contains(t, faketb.Run(t, func(tb testing.TB) { g.RequireOwner(tb, "in", 0, "a") }), "a process and a client outside it have this name")
	})
}

func TestFailureExplainsPauseThatReachedOtherMembers(t *testing.T) {
	failure := func(t *testing.T, g *fakekafka.Group) string {
		return faketb.Run(t, func(tb testing.TB) { g.AwaitStable(tb, 9) })
	}
	t.Run("client ID", func(t *testing.T) {
		inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			for i, group := range []string{"g", "g", "h", "g"} {
				k.Join(group, fakekafka.Member{ClientID: fmt.Sprint("worker-", i/3), Topics: []string{"in"}})
			}
			g := k.Group("g")
			g.AwaitStable(t, 3)
			g.Member("worker-1").Pause()
			require.NotContains(t, failure(t, g), "reached")

			k.Group("h").Member("worker-0").Pause()
			k.Group("h").Member("worker-0").Resume()
			require.Contains(t, failure(t, g), `the pause of member worker-0 reached 3 members, in group g, group h: they share the client ID "worker-0"`)
		})
	})
	for name, second := range map[string]string{"franz-go with one client ID": "a", "franz-go with two client IDs": "b"} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				for group, id := range map[string]string{"g": "a", "h": second} {
					cl, err := kgo.NewClient(kgo.SeedBrokers(k.Addrs()...), kgo.Dialer(k.DialContext),
						kgo.ClientID(id), kgo.ConsumerGroup(group), kgo.ConsumeTopics("in"))
					require.NoError(t, err)
					t.Cleanup(cl.Close)
					k.Group(group).AwaitStable(t, 1)
				}
				g := k.Group("g")
				g.Member("a").Pause()
				defer g.Member("a").Resume()
				if second == "a" {
					require.Contains(t, failure(t, g), "give each client its own")
					return
				}
				require.NotContains(t, failure(t, g), "reached")
				k.Group("h").AwaitFetching(t)
			})
		})
	}
	t.Run("process", func(t *testing.T) {
		inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			g, _ := startTwoByTwo(t, k)
			g.Member("b").Pause()
			require.NotContains(t, failure(t, g), "reached")

			id, _ := g.Owner("wide", 0)
			g.Member(id).Pause()
			require.Contains(t, failure(t, g), `reached 2 members, in group g: a pause stops the whole process "a"`)
		})
	})
}
