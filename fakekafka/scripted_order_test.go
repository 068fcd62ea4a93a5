package fakekafka_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// A scripted request that a rule may match runs outside the control loop. These tests check that it
// still has one place in the timeline.

// withSlowRequests runs a test in which the response to each scripted request takes virtual time. A call
// that does not wait for the members therefore overtakes them in every run.
func withSlowRequests(t *testing.T, test func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group)) {
	t.Helper()
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		k.On(fakekafka.AnyAPI).Observe(takeTime)
		test(t, k, k.Group("billing"))
	}, fakekafka.Topic("orders", 2), fakekafka.Brokers(2), fakekafka.ManualClock(startTime))
}

func takeTime(*fakekafka.Call) { time.Sleep(time.Millisecond) }

var bothPartitions = map[string][]int32{"orders": {0, 1}}

func TestReleaseAllWaitsForScriptedMembers(t *testing.T) {
	withSlowRequests(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		g.Lockstep()
		m := k.Join("billing", memberKinds["range"])
		k.ReleaseAll()
		require.Equal(t, bothPartitions, m.Owned())
	})
}

func TestAdmissionWaitsForScriptedMembers(t *testing.T) {
	withSlowRequests(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		g.Lockstep()
		m := k.Join("billing", memberKinds["consumer"])
		g.AwaitStable(t, 1)
		require.Equal(t, bothPartitions, m.Owned())
	})
}

func TestWaitAfterFenceWaitsForScriptedMembers(t *testing.T) {
	withSlowRequests(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		m := k.Join("billing", fakekafka.Member{InstanceID: "one", Topics: []string{"orders"}})
		g.Member("one").Fence()
		g.AwaitStable(t, 1)
		require.ErrorContains(t, m.Err(), "FENCED_INSTANCE_ID")
	})
}

func TestRestartAtNewAddressWaitsForScriptedMembers(t *testing.T) {
	withSlowRequests(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		k.JoinAll("billing", members(2, memberKinds["range"])...)
		k.On(fakekafka.Heartbeat).Fail(fakekafka.CoordinatorNotAvailable)
		k.Broker(g.Coordinator()).RestartAtNewAddress()
		require.Regexp(t, `(?s)broker stopped.*fault: Heartbeat.*fault: Heartbeat.*broker started`, k.Timeline())
	})
}

func TestResumeOrdersScriptedRequests(t *testing.T) {
	withSlowRequests(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		k.JoinAll("billing", members(2, memberKinds["range"])...)
		join := k.On(fakekafka.JoinGroup).From("worker-1").Times(1).HoldReply()
		g.Rebalance()
		g.Member("worker-1").Pause()
		join.Release() // the response now waits for the end of the pause
		k.Join("audit", fakekafka.Member{ClientID: "other", Topics: []string{"orders"}})
		k.Group("audit").Member("other").Pause()
		k.Group("audit").Member("other").Evict()
		k.ReleaseAll()
		require.Regexp(t, `(?s)resumed.*audit[^\n]*assigned.*billing[^\n]*synced`, k.Timeline())
	})
}

func TestRuleActsOnLeaveAfterOthersHaveReacted(t *testing.T) {
	withSlowRequests(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		list := k.JoinAll("billing", members(2, memberKinds["range"])...)
		k.On(fakekafka.LeaveGroup).FailReply(fakekafka.NotCoordinator)
		require.Equal(t, fakekafka.NotCoordinator, list[1].Leave())
		require.Regexp(t, `(?s)left.*assigned orders 0 1.*fault: LeaveGroup`, g.Timeline())
	})
}

// The join phase of an empty group ends with a timer that is due at once.
func TestReleaseWaitsForDueTimers(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("billing")
		m := k.Join("billing", memberKinds["range"])
		k.On(fakekafka.SyncGroup).Observe(takeTime)
		heartbeat := g.Hold(fakekafka.Beat)
		g.Member("member-1").Evict()
		heartbeat.Release()
		require.Equal(t, bothPartitions, m.Owned())
	}, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
}

// The first member's request uses up the rule. The others must not overtake it for that reason.
func TestSpentRuleKeepsOrderOfScriptedMembers(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
	k.On(fakekafka.JoinGroup).Times(1).Observe(func(*fakekafka.Call) {})
	k.Group("billing").Lockstep() // so that each member sends one request
	specs := members(200, memberKinds["range"])
	k.JoinAll("billing", specs...)
	held := slices.DeleteFunc(k.Group("billing").History(), func(e fakekafka.Event) bool { return e.Kind != groups.EventHeld })
	require.Len(t, held, len(specs))
	for i, e := range held {
		require.Equal(t, specs[i].ClientID, e.ClientID)
	}
}

// The hook stands for a busy machine.
func TestJoinAllWaitsWhileItsRequestsAdvance(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		slow := k.On(fakekafka.JoinGroup).Before(func(*fakekafka.Call) { time.Sleep(700 * time.Millisecond) })
		k.Group("billing").Lockstep() // so that each member sends one request
		k.JoinAll("billing", members(10, memberKinds["range"])...)
		require.Equal(t, 10, slow.Count())

		began := time.Now()
		k.JoinAll("billing", slices.Repeat([]fakekafka.Member{{Topics: []string{"orders"}}}, 100)...)
		require.Equal(t, 30*time.Second, time.Since(began), "the wait has a limit")
		slow.Remove()
	}, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
}

func TestCloseWhileScriptedRequestReachesHold(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		before := k.On(fakekafka.JoinGroup).Before(func(c *fakekafka.Call) { <-c.Context().Done() })
		k.On(fakekafka.JoinGroup).Optional().Hold()
		k.Join("billing", memberKinds["range"])
		require.Equal(t, 1, before.Count())
		k.Close() // the bubble fails if this blocks
	}, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
}

func TestReleasedHoldKeepsOrderOfScriptedMembers(t *testing.T) {
	withSlowRequests(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
		k.JoinAll("billing", members(3, memberKinds["range"])...)
		barrier := g.Hold(fakekafka.JoinBarrier)
		reply := k.On(fakekafka.JoinGroup).From("worker-1").HoldReply()
		g.Rebalance()
		reply.Release() // its rule has matched the join, which has no response yet
		var senders []string
		k.On(fakekafka.SyncGroup).Before(func(c *fakekafka.Call) { senders = append(senders, c.Client) })
		barrier.Release()
		require.Equal(t, []string{"worker-1", "worker-2", "worker-3"}, senders)
	})
}
