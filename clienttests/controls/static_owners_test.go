package controls

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

var (
	cooperative = kgo.Balancers(kgo.CooperativeStickyBalancer())

	sixOrders = fk.Topic("orders", 6)
)

// franz-go's rebalance timeout is a minute, so a round ends before this session does.
const longSession, pastOneRound = 5 * time.Minute, 61 * time.Second

// static returns the options of a static member of group g.
func static(id string, protocol kgo.Opt) []kgo.Opt {
	return append(memberOf("g", protocol), kgo.InstanceID(id), kgo.SessionTimeout(longSession))
}

// With range, c has partitions 3 to 5 beside a, and only 4 and 5 once b has joined.
func TestRoundThatEndsWithoutAStaticMember(t *testing.T) {
	for name, c := range map[string]struct {
		start     func(*testing.T, *fk.Cluster) (end func())
		isWorking bool
	}{
		"stopped": {start: func(_ *testing.T, k *fk.Cluster) func() {
			app := poll(k, "c", static("c", classic)...)
			return func() { app.Stop() }
		}},
		"crashed": {start: func(_ *testing.T, k *fk.Cluster) func() { return poll(k, "c", static("c", classic)...).Crash }},
		"closed":  {start: func(t *testing.T, k *fk.Cluster) func() { return connect(t, k, "c", static("c", classic)...).Close }},
		"paused": {isWorking: true, start: func(t *testing.T, k *fk.Cluster) func() {
			connect(t, k, "c", static("c", classic)...)
			return func() { k.Group("g").Member("c").Pause() }
		}},
		"disconnected": {isWorking: true, start: func(t *testing.T, k *fk.Cluster) func() {
			connect(t, k, "c", static("c", classic)...)
			return func() {
				k.On(fk.Heartbeat).From("c").Drop()
				k.On(fk.JoinGroup).From("c").Optional().Drop()
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				g.ExpectMembers(2)
				poll(k, "a", static("a", classic)...)
				end := c.start(t, k)
				g.AwaitFetching(t)
				end()
				poll(k, "b", static("b", classic)...)
				awaitMembers(g, 3)
				time.Sleep(pastOneRound + 5*time.Second)

				require.Equal(t, map[string][]int32{"orders": {2, 3}}, g.Assignment()["b"])
				if c.isWorking {
					require.Contains(t, faketb.FatalMessage(t, g.RequireNoDoubleOwner), "orders-3 was given to b")
					return
				}
				g.RequireNoDoubleOwner(t)
				g.RequireOwner(t, "orders", 3, "b")
				require.Equal(t, map[string][]int32{"orders": {4, 5}}, g.Assignment()["c"])
			}, sixOrders)
		})
	}
}

func awaitMembers(g *fk.Group, n int) {
	for len(g.State().Members) != n {
		time.Sleep(10 * time.Millisecond)
	}
}

// twoCooperativeMembers starts a and c, which claim three partitions each.
func twoCooperativeMembers(t *testing.T, k *fk.Cluster) (g *fk.Group, c *fk.App) {
	g = k.Group("g")
	g.ExpectMembers(2)
	poll(k, "a", static("a", cooperative)...)
	c = poll(k, "c", static("c", cooperative)...)
	g.AwaitStable(t, 2)
	g.Rebalance() // its joins store the claims
	g.AwaitFetching(t)
	return g, c
}

// The leader withholds one partition of each member for the second round.
func TestStoppedStaticMemberLosesAPartitionThatNobodyGets(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g, c := twoCooperativeMembers(t, k)
		c.Stop()
		poll(k, "b", static("b", cooperative)...)
		awaitMembers(g, 3)
		k.FastForward(pastOneRound)
		require.Len(t, g.Assignment()["c"]["orders"], 2)
		require.Empty(t, g.Assignment()["b"]["orders"])
		g.RequireNoDoubleOwner(t)
	}, sixOrders)
}

// As in real time, each round takes the rebalance timeout, and so does the wait for the last SyncGroup.
func TestFastForwardWaitsForTheSecondRound(t *testing.T) {
	for name, pass := range map[string]func(*fk.Cluster, time.Duration){
		"real time":   func(_ *fk.Cluster, d time.Duration) { time.Sleep(d) },
		"FastForward": func(k *fk.Cluster, d time.Duration) { k.FastForward(d) },
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g, c := twoCooperativeMembers(t, k)
				c.Stop()
				poll(k, "b", static("b", cooperative)...)
				awaitMembers(g, 3)
				k.On(fk.JoinGroup).From("a").Delay(time.Second) // or its rejoin would take no time in a bubble
				before := countEvents(g, groups.EventGeneration)
				pass(k, 170*time.Second)
				require.Equal(t, before+2, countEvents(g, groups.EventGeneration))
				require.Len(t, g.State().Members, 3)
				pass(k, 20*time.Second)
				g.AwaitStable(t, 2)
			}, sixOrders)
		})
	}
}

func TestStoppedStaticMembersExpireInOneStep(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		poll(k, "a", memberOf("g", kip848)...)
		b := pollAll(k, "b", 30*time.Millisecond, static("b-0", kip848), static("b-1", kip848))
		g.AwaitStable(t, 3)
		time.Sleep(time.Second + 10*time.Millisecond)
		b.Stop()
		before := countEvents(g, groups.EventTarget)
		k.FastForward(time.Minute)
		g.AwaitStable(t, 1)
		require.Equal(t, before+1, countEvents(g, groups.EventTarget))
	}, sixOrders)
}

func TestLockstepContinuesWhileAStaticMemberIsAway(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		g.Lockstep()
		g.LeaveTogether()
		away := poll(k, "a", static("a", kip848)...)
		pair := pollAll(k, "b", 0, memberOf("g", kip848), memberOf("g", kip848))
		g.AwaitStable(t, 3)
		away.Stop()
		for n, name := range []string{"c", "d"} {
			poll(k, name, memberOf("g", kip848)...)
			g.ExpectMembers(4 + n)
			time.Sleep(5 * time.Second)
			require.Len(t, g.State().Members, 4+n)
		}
		before := countEvents(g, groups.EventTarget)
		pair.Stop()
		time.Sleep(time.Second)
		require.Contains(t, g.Timeline(), "its leave waits")
		require.Equal(t, before+1, countEvents(g, groups.EventTarget))
	}, sixOrders)
}

// A client that has closed is no second owner, whatever happened to its connections before.
func TestStaticMemberThatClosesAfterAFault(t *testing.T) {
	for name, fault := range map[string]func(*fk.Cluster){
		"delay": func(k *fk.Cluster) {
			k.On(fk.Heartbeat).From("c").Delay(10 * time.Millisecond)
			time.Sleep(4 * time.Second)
		},
		"restart": func(k *fk.Cluster) { k.Broker(k.Group("g").Coordinator()).Restart() },
	} {
		for _, skips := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", FastForward ", skips), func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					g := k.Group("g")
					g.ExpectMembers(2)
					poll(k, "a", static("a", classic)...)
					c := connect(t, k, "c", static("c", classic)...)
					g.AwaitFetching(t)
					fault(k)
					c.Close()
					requireRoundEndsWithoutC(t, k, skips)
				}, sixOrders)
			})
		}
	}
}

// requireRoundEndsWithoutC adds b to a and c, and requires that b alone gets a partition of c.
func requireRoundEndsWithoutC(t *testing.T, k *fk.Cluster, skips bool) {
	g := k.Group("g")
	poll(k, "b", static("b", classic)...)
	awaitMembers(g, 3)
	if skips {
		k.FastForward(pastOneRound)
	} else {
		time.Sleep(pastOneRound)
	}
	time.Sleep(5 * time.Second)
	g.RequireNoDoubleOwner(t)
	g.RequireOwner(t, "orders", 3, "b")
}

func TestStaticMemberOfAnEarlierRunIsNoSecondOwner(t *testing.T) {
	dir := fk.DataDir(t.TempDir())
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Group("g").ExpectMembers(2)
		poll(k, "a", static("a", classic)...)
		poll(k, "c", static("c", classic)...)
		k.Group("g").AwaitFetching(t)
	}, sixOrders, dir)
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		poll(k, "a", static("a", classic)...)
		time.Sleep(time.Second)
		requireRoundEndsWithoutC(t, k, true)
	}, sixOrders, dir)
}

// timeOf returns how long a call takes on a bubble's clock.
func timeOf(call func()) time.Duration {
	began := time.Now()
	call()
	return time.Since(began)
}

// The round cannot end before the static member's session does, so the order of the two does not matter.
func TestFastForwardExpiresAStaticMemberBesideABusyOne(t *testing.T) {
	for name, protocol := range map[string]kgo.Opt{"classic": classic, "KIP-848": kip848} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g, revoked := k.Group("g"), make(chan struct{})
				busy := kgo.OnPartitionsRevoked(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) {
					if len(lost) > 0 {
						<-revoked
					}
				})
				g.ExpectMembers(2)
				poll(k, "a", append(memberOf("g", protocol), kgo.RebalanceTimeout(time.Hour), busy)...)
				c := poll(k, "c", append(static("c", protocol), kgo.SessionTimeout(45*time.Second))...)
				g.AwaitFetching(t)
				c.Stop()
				poll(k, "d", memberOf("g", protocol)...)
				awaitMembers(g, 3)
				took := timeOf(func() { k.FastForward(46 * time.Second) })
				close(revoked)
				require.Less(t, took, 5*time.Second)
				g.AwaitStable(t, 2)
			}, sixOrders)
		})
	}
}

// No member can get the next target before the clock has passed the assignment interval.
func TestFastForwardWaitsForNoTargetUnderAManualClock(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		g.Lockstep()
		poll(k, "a", memberOf("g", kip848)...)
		b, c := poll(k, "b", static("b", kip848)...), poll(k, "c", memberOf("g", kip848)...)
		g.AwaitStable(t, 3)
		b.Stop()
		c.Stop()
		k.FastForward(time.Minute)
		require.NotContains(t, k.Timeline(), "time limit")
		g.AwaitStable(t, 1)
	}, sixOrders, fk.ManualClock(time.Now()), fk.Config("group.consumer.assignment.interval.ms", "1000"))
}
