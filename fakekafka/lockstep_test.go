package fakekafka_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// lockstepGroup is a group in lockstep whose members are scripted.
type lockstepGroup struct {
	*fk.Group
	k        *fk.Cluster
	protocol fk.Protocol
}

func inLockstep(t *testing.T, test func(*testing.T, lockstepGroup), opts ...fk.Option) {
	t.Parallel()
	for name, protocol := range map[string]fk.Protocol{"classic": fk.Classic, "consumer": fk.Consumer} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := lockstepGroup{k.Group("g"), k, protocol}
				g.Lockstep()
				test(t, g)
			}, append(opts, fk.Topic("o", 6))...)
		})
	}
}

func (g lockstepGroup) join(ids ...string) (last *fk.ScriptedMember) {
	for _, id := range ids {
		last = g.k.Join("g", fk.Member{ClientID: id, Topics: []string{"o"}, Protocol: g.protocol})
	}
	return last
}

func memberNames(g *fk.Group) []string { return slices.Sorted(maps.Keys(g.Assignment())) }

// clientsOf returns the client of each event of a kind.
func clientsOf(g *fk.Group, kinds ...groups.EventKind) (clients []string) {
	for _, e := range g.History() {
		if slices.Contains(kinds, e.Kind) {
			clients = append(clients, e.ClientID)
		}
	}
	return clients
}

func TestLockstepAdmitsTogetherInOrderOfClientID(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("c", "a")
		time.Sleep(time.Hour)
		text := timeoutMessage(t, stableWith(g.Group, 3))
		require.Contains(t, text, "lockstep admits the 3 missing members together, and only 2 asked to join")
		require.Contains(t, text, "lockstep keeps a, c out of group g; to admit 2 clients, call AwaitStable(t, 2)")
		require.Empty(t, g.State().Members)

		g.join("b")
		require.Empty(t, g.State().Members, "a wait that has ended admits nobody")
		g.AwaitStable(t, 3)
		require.Equal(t, []string{"a", "b", "c"}, clientsOf(g.Group, groups.EventJoined))
		require.Len(t, clientsOf(g.Group, groups.EventGeneration, groups.EventTarget), 1)
	})
}

func TestLockstepOrdersRandomIDsUnderKafkaTimings(t *testing.T) {
	t.Parallel()
	for range 10 {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			g.Lockstep()
			for _, id := range []string{"c", "a", "b"} {
				k.Join("g", fk.Member{ClientID: id, Topics: []string{"o"}, Protocol: fk.Consumer, Assignors: []string{"range"}})
			}
			g.AwaitStable(t, 3)
			g.RequireAssignment(t, fk.Assignment{"a": {"o": {0}}, "b": {"o": {1}}, "c": {"o": {2}}})
		}, fk.Topic("o", 3), fk.KafkaTimings())
	}
}

func TestLockstepKeepsRemovedMembersOut(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a", "b")
		g.AwaitStable(t, 2)
		g.Member("a").Evict()
		g.AwaitStable(t, 1)
		g.k.AwaitIdle(t)

		g.join("c")
		g.AwaitStable(t, 2)
		require.Equal(t, []string{"b", "c"}, memberNames(g.Group), "a new member precedes a returning one")
		g.AwaitStable(t, 3)
	})
}

func TestLockstepFailsAWaitThatLeavesANewClientOut(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		extra := g.join("a", "b", "c")
		require.Contains(t, timeoutMessage(t, stableWith(g.Group, 2)), "c waits to join and was never admitted")
		require.Equal(t, []string{"a", "b"}, memberNames(g.Group))
		extra.FallSilent()
		g.AwaitStable(t, 2)
	})
}

func TestWaitingScriptedMemberCanLeave(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a")
		g.AwaitStable(t, 1)
		b := g.join("b")
		require.Zero(t, b.Leave())
		time.Sleep(time.Minute)
		g.AwaitStable(t, 1)
		g.k.AwaitIdle(t)
		b.ComeBack()
		g.AwaitStable(t, 2)
	})
}

func TestLockstepAdmitsBothProtocolsTogether(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a")
		g.protocol = fk.Classic + fk.Consumer - g.protocol
		g.join("b")
		g.AwaitStable(t, 2)
	})
}

func TestLockstepDoesNotCountAClosedClient(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		m := joinManualMember(t, k, "classic", "m")
		g.Lockstep()
		g.AwaitStable(t, 1)
		m.Close()
		require.Contains(t, timeoutMessage(t, stableWith(g, 1)), "m has closed its connection and has not left")
		k.ReleaseAll()
		g.AwaitStable(t, 1) // as Kafka describes it
	}, fk.Topic("o", 1))
}

func TestLockstepExpiresMembersTogetherAfterAStall(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		a := joinManualMember(t, k, "consumer", "a")
		joinManualMember(t, k, "consumer", "b")
		g.Lockstep()
		time.Sleep(3 * time.Second)
		a.sendHeartbeat(nil)
		g.Member("a").Pause()
		g.Member("b").Pause()
		k.FastForward(46 * time.Second)
		require.Equal(t, []string{"a", "b"}, clientsOf(g, groups.EventExpired))
	}, fk.Topic("o", 1))
}

// A cooperative rebalance has two rounds. A member that missed the first would revoke in the second,
// and cause a third.
func TestLockstepAcceptsALateSyncGroup(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		g.Lockstep()
		join := func(id string) {
			k.Join("g", fk.Member{ClientID: id, Topics: []string{"o"}, Assignors: []string{"cooperative-sticky"}})
		}
		join("a")
		join("b")
		g.AwaitStable(t, 2)
		k.On(fk.SyncGroup).From("b").Times(1).Delay(time.Second)
		join("c")
		g.AwaitStable(t, 3)
		require.EqualValues(t, 1+2, g.State().Epoch)
	}, fk.Topic("o", 6))
}

func TestOnlyStableAndExpectMembersAdmit(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a")
		owned := func(ctx context.Context) error { return g.Owned(ctx, "o", 0, "a") }
		written := func(ctx context.Context) error { return g.k.Topic("o").Has(ctx, fk.InOrder(fk.V("x"))) }
		for _, wait := range []func(context.Context) error{owned, written, g.Fetching, g.k.Idle} {
			require.Contains(t, timeoutMessage(t, wait), "lockstep keeps a out of group g; to admit 1 client, call AwaitStable(t, 1)")
		}

		g.ExpectMembers(2)
		time.Sleep(time.Hour)
		require.Empty(t, g.State().Members)
		g.join("b")
		g.AwaitOwner(t, "o", 0, "a")

		g.Member("b").Evict()
		time.Sleep(time.Hour)
		require.Equal(t, []string{"a"}, memberNames(g.Group), "ExpectMembers admits once")
	})
}

func TestLockstepTakesOverExpectMembers(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := lockstepGroup{k.Group("g"), k, fk.Classic}
		g.ExpectMembers(2)
		g.Lockstep()
		g.Lockstep()
		g.join("b", "a")
		g.AwaitOwner(t, "o", 0, "a")
	}, fk.Topic("o", 2))
}

func TestLockstepWaitsForTheLastRebalance(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a", "b")
		g.AwaitStable(t, 2)
		g.Member("a").Pause()
		g.Member("b").Evict()
		g.join("c")
		require.Contains(t, timeoutMessage(t, stableWith(g.Group, 2)), "lockstep keeps c, b out")
		g.Member("a").Resume()
		g.AwaitStable(t, 2)
		require.Len(t, clientsOf(g.Group, groups.EventGeneration, groups.EventTarget), 3)
	})
}

func TestLockstepLetsAStaticMemberBeReplaced(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		member := fk.Member{ClientID: "old", InstanceID: "i", Topics: []string{"o"}, Protocol: g.protocol}
		old := g.k.Join("g", member)
		require.Empty(t, g.State().Members)
		g.AwaitStable(t, 1)
		if g.protocol == fk.Consumer {
			old.LeaveForAWhile()
		}
		member.ClientID = "new"
		g.k.Join("g", member)
		g.RequireOwner(t, "o", 0, "new")
	})
}

func TestLockstepSurvivesTheCoordinator(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a")
		for broker := 1; broker <= 3; broker++ {
			g.MoveCoordinator(broker)
			time.Sleep(time.Second)
		}
		g.ReloadCoordinator()
		time.Sleep(time.Second)
		require.Empty(t, g.State().Members)
		g.AwaitStable(t, 1)
	}, fk.Brokers(3))
}

func TestLockstepWorksWithFaultRulesAndAManualClock(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		hold := g.Hold(fk.Leave) // any rule takes scripted requests off the control loop
		g.join("b", "a")
		g.AwaitStable(t, 2)
		g.Member("a").Evict()
		g.AwaitStable(t, 1)
		g.AwaitStable(t, 2)
		hold.Release()
	}, fk.ManualClock(startTime))
}

func TestReleaseAllEndsLockstep(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a")
		g.k.ReleaseAll()
		g.AwaitOwner(t, "o", 0, "a")
	})
}

func TestFatalFailureEndsLockstep(t *testing.T) {
	for name, wait := range map[string]func(testing.TB, *fk.Cluster){
		"records":  func(tb testing.TB, k *fk.Cluster) { k.Topic("o").AwaitCount(tb, 1) },
		"requests": func(tb testing.TB, k *fk.Cluster) { k.Requests(fk.Produce).AwaitCount(tb, 1) },
		"scripted member": func(tb testing.TB, k *fk.Cluster) {
			k.Join("other", fk.Member{Topics: []string{"o"}}).AwaitOwned(tb, map[string][]int32{"o": {1}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tb := faketb.New(t)
				k := fk.Start(tb, fk.Topic("o", 1), fk.InMemoryNetwork())
				g := lockstepGroup{k.Group("g"), k, fk.Consumer}
				g.Lockstep()
				g.join("a")
				require.True(t, tb.Stops(func() { wait(tb, k) }))
				require.Len(t, g.State().Members, 1)
				if name == "records" {
					require.Contains(t, tb.Errors(), "lockstep keeps a out of group g")
				}
			})
		})
	}
}

func TestLockstepEndsWithItsScopeOnly(t *testing.T) {
	t.Parallel()
	shared := fk.Start(t)
	inScope := func(t *testing.T) lockstepGroup {
		k := shared.Scope(t, fk.Topic("o", 1))
		g := lockstepGroup{k.Group("g"), k, fk.Consumer}
		g.Lockstep()
		g.join(t.Name())
		return g
	}
	outer := inScope(t)
	t.Run("inner", func(t *testing.T) {
		inner := inScope(t)
		require.NotContains(t, timeoutMessage(t, inner.Fetching), "out of group "+outer.ID())
	})
	require.Empty(t, outer.State().Members)
	outer.AwaitStable(t, 1)
}

func TestLockstepRejectsOtherKindsOfGroup(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"share", "streams"} {
		t.Run(protocol, func(t *testing.T) {
			k, err := fk.New(fk.Topic("o", 1))
			require.NoError(t, err)
			defer k.Close()
			g := k.Group("g")
			require.NoError(t, g.Lockstep(), "the group does not exist yet")
			joinManualMember(t, k, protocol, "m")
			text := "lockstep supports only classic and KIP-848 groups, and this is a " + protocol + " group"
			require.ErrorContains(t, g.Stable(t.Context(), 2), text)
			k.ReleaseAll()
			require.ErrorContains(t, g.Lockstep(), text)
			require.ErrorContains(t, k.Group("").Lockstep(), "the group has no name")
		})
	}
}

func TestWaitingJoinGetsRetriableError(t *testing.T) {
	t.Parallel()
	join := func(version int16) func(*manualMember) kmsg.Request {
		return func(m *manualMember) kmsg.Request { return versioned(m.join(""), version) }
	}
	for name, c := range map[string]struct {
		software string
		request  func(*manualMember) kmsg.Request
		after    time.Duration
		code     fk.ErrorCode
	}{
		"KIP-848":              {"", func(m *manualMember) kmsg.Request { return m.heartbeat(nil) }, 300 * time.Millisecond, fk.CoordinatorLoadInProgress},
		"v4":                   {"sarama", join(4), 300 * time.Millisecond, fk.MemberIDRequired},
		"v4, no software name": {"", join(4), 5 * time.Second, fk.UnknownMemberID},
		"v3":                   {"sarama", join(3), 5 * time.Second, fk.UnknownMemberID},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				g.Lockstep()
				m := &manualMember{raw: dialRaw(t, k, "m"), protocol: "consumer", id: "m"}
				if c.software != "" {
					m.Do(&kmsg.ApiVersionsRequest{Version: 3, ClientSoftwareName: c.software, ClientSoftwareVersion: "1"})
				}
				began := time.Now()
				switch resp := m.Do(c.request(m)).(type) {
				case *kmsg.JoinGroupResponse:
					require.EqualValues(t, c.code, resp.ErrorCode)
					require.Empty(t, resp.MemberID)
				case *kmsg.ConsumerGroupHeartbeatResponse:
					require.EqualValues(t, c.code, resp.ErrorCode)
				}
				require.Equal(t, c.after, time.Since(began))

				require.Contains(t, timeoutMessage(t, stableWith(g, 0)), "m waits to join", "between two retries")
				g.AwaitStable(t, 0) // the client has stopped retrying
				m.Send(c.request(m))
				synctest.Wait()
				require.Contains(t, timeoutMessage(t, stableWith(g, 0)), "m waits to join")
				m.Close()
				began = time.Now()
				g.AwaitStable(t, 0)
				require.Zero(t, time.Since(began))
			}, fk.Topic("o", 1))
		})
	}
}

func TestFailureNamesARace(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		play func(t *testing.T, k *fk.Cluster, g *fk.Group)
		want string
	}{
		"overlapping joins": {func(t *testing.T, k *fk.Cluster, _ *fk.Group) {
			joinManualMember(t, k, "consumer", "a")
			joinManualMember(t, k, "consumer", "b")
		}, "a race: a joined at +0.000s and b joined at +0.000s, with no wait for the group between them; call Lockstep"},
		"a return": {func(t *testing.T, k *fk.Cluster, g *fk.Group) {
			m := joinManualMember(t, k, "consumer", "a")
			g.Member("a").Evict()
			m.epoch = 0
			m.sendHeartbeat(nil)
		}, "a race: a was evicted at +0.000s and rejoined at +0.000s; call Lockstep"},
		"a wait between joins": {play: func(t *testing.T, k *fk.Cluster, g *fk.Group) {
			joinManualMember(t, k, "consumer", "a")
			g.AwaitStable(t, 1)
			joinManualMember(t, k, "consumer", "b")
		}},
		"expected members": {play: func(t *testing.T, k *fk.Cluster, g *fk.Group) {
			g.ExpectMembers(3)
			for _, id := range []string{"a", "b", "c"} {
				joinManualMember(t, k, "consumer", id)
			}
		}},
		"a return after a pause": {play: func(t *testing.T, k *fk.Cluster, g *fk.Group) {
			m := joinManualMember(t, k, "consumer", "a")
			g.Member("a").Pause()
			g.Member("a").Evict()
			g.AwaitStable(t, 0)
			g.Member("a").Resume()
			m.epoch = 0
			m.sendHeartbeat(nil)
		}},
		"a share group": {play: func(t *testing.T, k *fk.Cluster, _ *fk.Group) {
			joinManualMember(t, k, "share", "a")
			joinManualMember(t, k, "share", "b")
		}},
		"scripted members": {play: func(t *testing.T, k *fk.Cluster, g *fk.Group) {
			lockstepGroup{g, k, fk.Consumer}.join("a", "b")
			g.Member("a").Evict()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				c.play(t, k, g)
				text := timeoutMessage(t, stableWith(g, 9))
				if c.want == "" {
					require.NotContains(t, text, "Lockstep")
					return
				}
				require.Contains(t, strings.Split(text, "\ngroup g")[0], "\n    "+c.want)
				require.Equal(t, 1, strings.Count(text, "Lockstep"))
			}, fk.Topic("o", 2))
		})
	}
}

func TestRestartRacesOnlyWithAnotherMember(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		crashes, hasOther bool
	}{
		"stop":                  {},
		"crash":                 {crashes: true},
		"stop beside a member":  {hasOther: true},
		"crash beside a member": {crashes: true, hasOther: true},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				if c.hasOther {
					joinManualMember(t, k, "consumer", "other")
					k.Group("g").AwaitStable(t, 1)
				}
				joined := make(chan struct{})
				app := k.Go("worker", func(ctx context.Context, p *fk.Process) error {
					r := dialBroker(t, k, "worker", p.Bootstrap())
					heartbeat := &kmsg.ConsumerGroupHeartbeatRequest{
						Version: 1, Group: "g", MemberID: fmt.Sprint("m", p.Incarnation()), RebalanceTimeoutMillis: 60_000,
						SubscribedTopicNames: []string{"o"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
					}
					r.Do(heartbeat)
					joined <- struct{}{}
					<-ctx.Done()
					heartbeat.MemberEpoch = -1
					_, _ = rawclient.RoundTrip(r.Conn, r.ClientID, heartbeat) // it fails after a crash
					return r.Close()
				})
				<-joined
				if c.crashes {
					app.Crash()
				} else {
					require.NoError(t, app.Stop())
				}
				require.NoError(t, app.Restart())
				<-joined
				text := timeoutMessage(t, stableWith(k.Group("g"), 9))
				require.Equal(t, c.hasOther, strings.Contains(text, "a race"), text)
			}, fk.Topic("o", 2))
		})
	}
}

func TestEndOfFailedTestNamesRace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tb := faketb.New(t)
		k := fk.Start(tb, fk.Topic("o", 2), fk.InMemoryNetwork())
		joinManualMember(t, k, "consumer", "a")
		joinManualMember(t, k, "consumer", "b")
		tb.Error("wrong assignment")
		tb.End()
		require.Contains(t, strings.Join(tb.Logs(), "\n"), "a race: a joined")
	})
}
