package fakekafka_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

func TestWaitsDoNotPassBeforeAFenceHasActed(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		g := k.Group("g")
		g.Member("m").Fence()
		assignment := g.Assignment()
		assigned := func(ctx context.Context) error { return g.Assigned(ctx, assignment) }
		if m.protocol != "streams" && m.protocol != "share" { // these are not stable before their first assignment
			for _, wait := range []func(context.Context) error{stableWith(g, 1), assigned, g.Fetching, k.Idle} {
				require.Contains(t, timeoutMessage(t, wait), "m was fenced and has sent no request since")
			}
			g.Member("m").Pause()
			g.AwaitStable(t, 1)
			g.Member("m").Resume()
		}
		g.ReloadCoordinator()
		m.Do(m.heartbeat(nil))
		require.Equal(t, []string{"m"}, clientsOf(g, groups.EventFenced), "the fence survives its coordinator")
	})
}

func TestWaitMakesAFencedScriptedMemberHeartbeat(t *testing.T) {
	inLockstep(t, func(t *testing.T, g lockstepGroup) {
		g.join("a", "b")
		g.AwaitStable(t, 2)
		g.Member("a").Fence()
		g.AwaitStable(t, 2)
		require.Equal(t, []string{"a"}, clientsOf(g.Group, groups.EventFenced))
	})
}

func TestWaitPromptsAFencedScriptedMemberOnce(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := lockstepGroup{k.Group("g"), k, fk.Classic}
		g.join("a")
		g.AwaitStable(t, 1)
		swallowed := k.On(fk.Heartbeat).Reply(func(*fk.Call) kmsg.Response { return &kmsg.HeartbeatResponse{} })
		g.Member("a").Fence()
		g.AwaitStable(t, 1)
		require.EqualValues(t, 1, swallowed.Count())
	}, fk.Topic("o", 1))
}

func TestIdleWaitsForAnEvictedClient(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		joinManualMember(t, k, "consumer", "m")
		k.Topic("o").Produce(fk.V("unread"))
		k.Group("g").Member("m").Evict()
		require.Contains(t, timeoutMessage(t, k.Idle), `the removed client "m" may rejoin it`)
		k.AwaitIdle(t) // it does not
	}, fk.Topic("o", 1))
}

func TestFastForwardKeepsAMemberThatReconnects(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		k.DropConnections("m")
		time.AfterFunc(3*time.Second, func() { dialRaw(t, k, "m").Send(m.heartbeat(nil)) })
		requireFastForward(t, k, time.Hour, 3*time.Second, 1)
	})
}

func TestFastForwardExpiresAMemberThatDoesNotReconnect(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		k.DropConnections("m")
		requireFastForward(t, k, time.Second, 0, 1) // its session is not at risk
		requireFastForward(t, k, time.Minute, 6*time.Second, 0)
	})
}

func TestShortWaitLimitEndsTheWaitForAReconnect(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		k.DropConnections("m")
		requireFastForward(t, k, time.Minute, time.Millisecond, 0)
	}, fk.WaitLimit(time.Millisecond))
}

func TestFastForwardDoesNotRenewSilentMembers(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		survivor := joinManualMember(t, k, "consumer", "survivor")
		for _, id := range []string{"a", "b"} {
			joinManualMember(t, k, "consumer", id)
			k.Group("g").Member(id).Pause()
		}
		time.Sleep(2 * time.Second)
		survivor.sendHeartbeat(nil)
		requireFastForward(t, k, 44*time.Second, 0, 1)
	}, fk.Topic("o", 1))
}

func TestFastForwardDoesNotWaitForAClosedClient(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		m.Close()
		requireFastForward(t, k, time.Minute, 0, 0)
	})
}

func TestSilentMembersExpireTogether(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		between func(k *fk.Cluster)
		want    []string
	}{
		"within an interval":  {func(*fk.Cluster) { time.Sleep(4 * time.Second) }, []string{"a", "b"}},
		"after a long sleep":  {func(*fk.Cluster) { time.Sleep(20 * time.Second) }, []string{"b", "a"}},
		"after a FastForward": {func(k *fk.Cluster) { k.FastForward(time.Second) }, []string{"b", "a"}},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				a := joinManualMember(t, k, "consumer", "a")
				joinManualMember(t, k, "consumer", "b")
				g.Member("b").Pause()
				c.between(k)
				a.sendHeartbeat(nil)
				g.Member("a").Pause()
				k.FastForward(46 * time.Second)
				require.Equal(t, c.want, clientsOf(g, groups.EventExpired))
			}, fk.Topic("o", 2), fk.Config("group.consumer.heartbeat.interval.ms", "5000"))
		})
	}
}

// Under KIP-848, librdkafka 2.14 repeats a heartbeat that has got FENCED_INSTANCE_ID.
func TestFencedStaticMemberThatContinuesStaysAlive(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		m := &manualMember{raw: dialRaw(t, k, "a"), protocol: "consumer", id: "a"}
		m.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
		join := m.heartbeat(nil).(*kmsg.ConsumerGroupHeartbeatRequest)
		join.InstanceID = new("a")
		m.epoch = m.Do(join).(*kmsg.ConsumerGroupHeartbeatResponse).MemberEpoch
		g.Member("a").Fence()
		require.EqualValues(t, fk.FencedInstanceID, m.Do(m.heartbeat(nil)).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
		m.sendHeartbeat(nil)
		k.FastForward(time.Minute)
		g.AwaitStable(t, 1)
	}, fk.Topic("o", 1))
}
