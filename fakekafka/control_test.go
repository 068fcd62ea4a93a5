package fakekafka_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestPausedMemberExpires(t *testing.T) {
	k := startRaw(t)
	m := joinRaw(t, k, "billing", "worker-1")
	require.NoError(t, k.Group("billing").Member("worker-1").Pause())
	held := m.heartbeat()
	m.Send(held)
	require.NoError(t, m.SetReadDeadline(time.Now().Add(20*time.Millisecond)))
	_, err := m.Read(make([]byte, 1))
	require.Error(t, err, "a paused client gets no response")

	require.NoError(t, k.FastForward(46*time.Second))
	require.Empty(t, k.Group("billing").State().Members)
	require.NoError(t, k.Group("billing").Member("worker-1").Resume())
	resp, err := m.TryReceive(held)
	require.Equal(t, fakekafka.UnknownMemberID, heartbeatCode(t, resp, err))
}

func TestNextHeartbeatReportsControls(t *testing.T) {
	for name, s := range map[string]struct {
		control func(k *fakekafka.Cluster) error
		want    fakekafka.ErrorCode
	}{
		"evict":     {func(k *fakekafka.Cluster) error { return k.Group("billing").Member("worker-1").Evict() }, fakekafka.UnknownMemberID},
		"fence":     {func(k *fakekafka.Cluster) error { return k.Group("billing").Member("worker-1").Fence() }, fakekafka.UnknownMemberID},
		"rebalance": {func(k *fakekafka.Cluster) error { return k.Group("billing").Rebalance() }, fakekafka.RebalanceInProgress},
		"reload":    {func(k *fakekafka.Cluster) error { return k.Group("billing").ReloadCoordinator() }, fakekafka.NoError},
		"move":      {func(k *fakekafka.Cluster) error { return k.Group("billing").MoveCoordinator(2) }, fakekafka.NotCoordinator},
	} {
		t.Run(name, func(t *testing.T) {
			k := startRaw(t, fakekafka.Brokers(2))
			require.NoError(t, k.Group("billing").MoveCoordinator(1))
			m := joinRaw(t, k, "billing", "worker-1")
			require.NoError(t, s.control(k))
			resp, err := m.Try(m.heartbeat())
			require.Equal(t, s.want, heartbeatCode(t, resp, err))
		})
	}
}

func TestHoldOfHeartbeatsAppliesToOneGroup(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	m, other := joinRaw(t, k, "billing", "worker-1"), joinRaw(t, k, "refunds", "worker-2")
	hold := k.Group("billing").Hold(fakekafka.Beat)
	resp, err := other.Try(other.heartbeat())
	require.Equal(t, fakekafka.NoError, heartbeatCode(t, resp, err))
	next := m.heartbeat()
	m.Send(next)
	hold.Await(t)
	require.NoError(t, k.Group("billing").Rebalance())
	hold.Release()
	resp, err = m.TryReceive(next)
	require.Equal(t, fakekafka.RebalanceInProgress, heartbeatCode(t, resp, err))
}

func TestFastForwardWithARealConnection(t *testing.T) {
	long.Only(t)
	for name, opts := range map[string][]fakekafka.Option{
		"wall clock": nil, "manual clock": {fakekafka.ManualClock(startTime)}, "in memory": {fakekafka.InMemoryNetwork()},
	} {
		t.Run(name, func(t *testing.T) {
			k := startRaw(t, opts...)
			g := k.Group("billing")
			m := joinRaw(t, k, "billing", "worker-1")
			require.NoError(t, k.FastForward(time.Hour))
			s := g.State()
			require.Len(t, s.Members, 1, "it is connected")
			require.Greater(t, s.Members[0].SessionDeadline.Sub(k.Now()), 40*time.Second)

			// FastForward does not pass the rebalance timeout of a live member.
			require.NoError(t, g.Rebalance())
			resp, err := m.Try(m.heartbeat())
			require.Equal(t, fakekafka.RebalanceInProgress, heartbeatCode(t, resp, err))
			done := make(chan error, 1)
			go func() { done <- k.FastForward(10 * time.Minute) }()
			joined := m.Do(m.join()).(*kmsg.JoinGroupResponse)
			m.generation = joined.Generation
			require.Zero(t, m.Do(m.sync()).(*kmsg.SyncGroupResponse).ErrorCode)
			require.NoError(t, <-done)
			require.Len(t, g.State().Members, 1)

			// A disconnected member expires.
			require.NoError(t, m.Close())
			require.Eventually(t, func() bool { return len(k.Requests(fakekafka.AnyAPI).List()) > 0 && k.DropConnections("worker-1") == 0 }, 20*time.Second, time.Millisecond)
			require.NoError(t, k.FastForward(46*time.Second))
			require.Empty(t, g.State().Members)
		})
	}
}

func TestFastForwardNamesUnresponsiveMember(t *testing.T) {
	tb := faketb.New(t)
	defer tb.End()
	k := fakekafka.Start(tb, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(50*time.Millisecond))
	joinRaw(t, k, "billing", "lazy")
	require.NoError(t, k.Group("billing").Rebalance())
	err := k.FastForward(10 * time.Minute)
	require.Regexp(t, `the join timer of group "billing" waits for lazy \([0-9a-f]{8}…\), which did not respond within`, err.Error())
	require.ErrorContains(t, err, "did not respond within 50ms of real time")
	require.Contains(t, tb.Errors(), "FastForward(10m0s)")
	// FastForward does not wait for a paused member.
	require.NoError(t, k.Group("billing").Member("lazy").Pause())
	require.NoError(t, k.FastForward(10*time.Minute))
	require.Empty(t, k.Group("billing").State().Members)
}

func TestPauseOfGroupTrafficLeavesAZombie(t *testing.T) {
	k := startRaw(t)
	m := joinRaw(t, k, "billing", "worker-1")
	require.NoError(t, k.Group("billing").Member("worker-1").Pause(fakekafka.GroupTraffic))
	fetcher := dialRaw(t, k, "worker-1")
	require.Equal(t, codes{0: 0}, producedCodes(fetcher.Do(produceTo(t, "orders", 0))), "it still works")
	m.Send(m.commit(5))
	require.NoError(t, k.FastForward(46*time.Second))
	require.Empty(t, k.Group("billing").State().Members)
	require.NoError(t, k.Group("billing").Member("worker-1").Resume())
	resp, err := m.TryReceive(m.commit(5))
	require.NoError(t, err)
	require.Equal(t, int16(fakekafka.UnknownMemberID), resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
}

func TestHoldAndStep(t *testing.T) {
	t.Run("commit after eviction", func(t *testing.T) {
		k := startRaw(t)
		g := k.Group("billing")
		m := joinRaw(t, k, "billing", "worker-1")
		hold := g.Hold(fakekafka.Commit)
		m.Send(m.commit(5))
		hold.Await(t)
		require.NoError(t, g.Member("worker-1").Evict())
		hold.Release()
		resp, err := m.TryReceive(m.commit(5))
		require.NoError(t, err)
		require.Equal(t, int16(fakekafka.UnknownMemberID), resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
	})
	t.Run("FastForward passes a held step", func(t *testing.T) {
		k := startRaw(t)
		g := k.Group("billing")
		m := joinRaw(t, k, "billing", "worker-1")
		require.NoError(t, g.Rebalance())
		hold := g.Hold(fakekafka.Join)
		m.Send(m.join())
		hold.Await(t)
		require.NoError(t, k.FastForward(61*time.Second), "the held member cannot rejoin")
		require.Empty(t, g.State().Members)
		hold.Release()
		resp, err := m.TryReceive(m.join())
		require.NoError(t, err)
		require.Equal(t, int16(fakekafka.UnknownMemberID), resp.(*kmsg.JoinGroupResponse).ErrorCode)
	})
	t.Run("two holds released in order", func(t *testing.T) {
		k := startRaw(t, fakekafka.ManualClock(startTime))
		g := k.Group("billing")
		list := k.JoinAll("billing", members(2, fakekafka.Member{Topics: []string{"orders"}})...)
		g.AwaitStable(t, 2)
		barrier, sync := g.Hold(fakekafka.JoinBarrier), g.Hold(fakekafka.Sync)
		require.NoError(t, g.Rebalance())
		barrier.Await(t)
		require.Equal(t, []string{"join", "join"}, []string{g.State().Members[0].ParkedIn, g.State().Members[1].ParkedIn})
		barrier.Release()
		sync.Await(t)
		require.Equal(t, "CompletingRebalance", g.State().State)
		require.Equal(t, int32(2), list[0].Epoch())
		sync.Release()
		g.AwaitStable(t, 2)
	})
	t.Run("the server's assignor", func(t *testing.T) {
		k := startRaw(t, fakekafka.ManualClock(startTime))
		g := k.Group("billing")
		hold := g.Hold(fakekafka.Assign)
		m := k.Join("billing", fakekafka.Member{Protocol: fakekafka.Consumer, Topics: []string{"orders"}})
		hold.Await(t)
		require.Empty(t, m.Owned())
		hold.Release()
		m.AwaitOwned(t, map[string][]int32{"orders": {0}})
	})
	t.Run("the coordinator moves while a step is held", func(t *testing.T) {
		k := startRaw(t, fakekafka.ManualClock(startTime), fakekafka.Brokers(2))
		g := k.Group("billing")
		m := fakekafka.Member{Topics: []string{"orders"}}
		hold := g.Hold(fakekafka.JoinBarrier)
		require.NoError(t, g.ExpectMembers(2))
		require.NoError(t, g.MoveCoordinator(1))
		require.NoError(t, g.MoveCoordinator(2))
		k.Join("billing", m)
		k.Join("billing", m)
		hold.Await(t)
		require.NoError(t, g.MoveCoordinator(1))
		hold.Await(t)
		hold.Release()
		g.AwaitStable(t, 2)
	})
	for _, step := range []fakekafka.Step{fakekafka.Join, fakekafka.Beat, fakekafka.Leave, fakekafka.RevokeAck} {
		t.Run(string(step)+" of KIP-848", func(t *testing.T) {
			k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
			g := k.Group("billing")
			m := fakekafka.Member{Protocol: fakekafka.Consumer, Topics: []string{"orders"}}
			one := k.Join("billing", m)
			g.AwaitStable(t, 1)
			hold, want := g.Hold(step), 1
			var left chan fakekafka.ErrorCode
			switch step {
			case fakekafka.Leave:
				left = make(chan fakekafka.ErrorCode, 1)
				go func() { left <- one.Leave() }()
			case fakekafka.Beat:
				require.NoError(t, g.Rebalance())
			default:
				k.Join("billing", m)
				want = 2
			}
			hold.Await(t)
			hold.Release()
			if left != nil {
				require.Equal(t, fakekafka.NoError, <-left)
				g.AwaitStable(t, 0)
				return
			}
			g.AwaitStable(t, want)
		})
	}
}

func TestUnreachedHoldIsNamed(t *testing.T) {
	k := startRaw(t)
	hold := k.Group("billing").Hold(fakekafka.Sync)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	require.ErrorContains(t, hold.Reached(ctx), `wanted something blocked at Group("billing").Hold(Sync)`)
	hold.Release()
}

func TestBrokersStopKillAndRestart(t *testing.T) {
	for _, kill := range []bool{false, true} {
		t.Run(fmt.Sprintf("kill %t", kill), func(t *testing.T) {
			k := fakekafka.Start(t, fakekafka.Topic("orders", 3, fakekafka.Replicas(3)), fakekafka.Brokers(3))
			g := k.Group("billing")
			addr := k.Broker(1).Addr()
			require.NoError(t, g.MoveCoordinator(1))
			m := joinRaw(t, k, "billing", "worker-1")
			require.Zero(t, m.Do(m.commit(7)).(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
			dialRaw(t, k, "producer").Do(produceTo(t, "orders", 0))
			stop := k.Broker(1).Stop
			if kill {
				stop = k.Broker(1).Kill
			}
			require.NoError(t, stop())
			_, err := m.Read(make([]byte, 1))
			require.Error(t, err, "its clients lose their connections")
			require.NotEqual(t, 1, k.Topic("orders").Leader(0))
			g.RequireCommitted(t, "orders", 0, 7)
			require.Len(t, g.State().Members, 1, "the coordinator has moved and knows the member")

			require.NoError(t, k.Broker(1).Start())
			require.Equal(t, addr, k.Broker(1).Addr())
			require.Equal(t, int64(1), k.Topic("orders").EndOffset(0))
			require.NoError(t, k.Topic("orders").MoveLeader(0, 1))
			require.Equal(t, codes{0: 0}, producedCodes(dialRaw(t, k, "producer").Do(produceTo(t, "orders", 0))))
		})
	}
}

func TestRestartOfTheOnlyBroker(t *testing.T) {
	k := startRaw(t)
	g := k.Group("billing")
	m := joinRaw(t, k, "billing", "worker-1")
	m.Do(m.commit(7))
	require.NoError(t, k.Broker(1).Restart())
	g.RequireCommitted(t, "orders", 0, 7)
	again := &rawMember{raw: dialRaw(t, k, "worker-1"), group: m.group, id: m.id, generation: m.generation}
	resp, err := again.Try(again.commit(8))
	require.NoError(t, err)
	require.Zero(t, resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode, "the generation is unchanged")
}

func TestIsolatedFromABroker(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2, fakekafka.Replicas(2)), fakekafka.Brokers(2))
	isolated := dialRaw(t, k, "cut-off")
	require.NoError(t, k.Broker(1).Isolate("cut-off"))
	req := produceTo(t, "orders", 0)
	isolated.Send(req)
	require.Equal(t, codes{0: 0}, producedCodes(dialRaw(t, k, "other").Do(produceTo(t, "orders", 0))))
	require.Equal(t, codes{1: 0}, producedCodes(dialBroker(t, k, "cut-off", k.Broker(2).Addr()).Do(produceTo(t, "orders", 1))))
	require.Equal(t, int64(1), k.Topic("orders").EndOffset(0))
	require.NoError(t, k.Broker(1).Heal())
	resp, err := isolated.TryReceive(req)
	require.NoError(t, err)
	require.Equal(t, codes{0: 0}, producedCodes(resp))
	require.Equal(t, int64(2), k.Topic("orders").EndOffset(0))
}

func TestIsolatedMemberExpires(t *testing.T) {
	k := startRaw(t, fakekafka.Brokers(2))
	g := k.Group("billing")
	require.NoError(t, g.MoveCoordinator(1))
	m := joinRaw(t, k, "billing", "worker-1")
	require.NoError(t, k.Broker(1).Isolate())
	held := m.heartbeat()
	m.Send(held)
	require.NoError(t, k.FastForward(46*time.Second))
	require.Empty(t, g.State().Members)
	require.NoError(t, k.Broker(1).Heal())
	_, err := m.TryReceive(held)
	require.NoError(t, err)
}

func TestLatencyAndBandwidth(t *testing.T) {
	k := startRaw(t)
	r := dialRaw(t, k, "client")
	const d = 30 * time.Millisecond
	require.NoError(t, k.Broker(1).Latency(d))
	began := time.Now()
	for range 5 {
		r.Send(produceTo(t, "orders", 0))
	}
	for range 5 {
		_, err := r.TryReceive(produceTo(t, "orders", 0))
		require.NoError(t, err)
	}
	took := time.Since(began)
	require.GreaterOrEqual(t, took, d)
	require.Equal(t, int64(5), k.Topic("orders").EndOffset(0))
	require.NoError(t, k.Broker(1).Latency(0))
	require.NoError(t, k.Broker(1).Bandwidth(10_000))
	began = time.Now()
	big := produceTo(t, "orders", 0)
	big.Topics[0].Partitions[0].Records = oneRecord(t, strings.Repeat("x", 1000))
	require.Equal(t, codes{0: 0}, producedCodes(r.Do(big)))
	require.GreaterOrEqual(t, time.Since(began), 90*time.Millisecond)
}

func TestExpectMembers(t *testing.T) {
	for name, opts := range map[string][]fakekafka.Option{"wall clock": nil, "manual clock": {fakekafka.ManualClock(startTime)}} {
		for _, kind := range []string{"range", "consumer"} {
			t.Run(name+" "+kind, func(t *testing.T) {
				t.Parallel()
				k := startRaw(t, opts...)
				met := k.Group("billing")
				require.NoError(t, met.ExpectMembers(2))
				k.Join("billing", memberKinds[kind])
				k.Join("billing", memberKinds[kind])
				met.AwaitStable(t, 2)
				require.Equal(t, 1, countEvents(met.History(), "expectation met"))

				k = startRaw(t, append(slices.Clone(opts), fakekafka.WaitLimit(50*time.Millisecond))...)
				missed := k.Group("billing")
				require.NoError(t, missed.ExpectMembers(2))
				k.Join("billing", memberKinds[kind])
				require.NoError(t, missed.Stable(t.Context(), 1))
				require.Equal(t, 1, countEvents(missed.History(), "expectation missed"))
			})
		}
	}
}

// The docs recommend this for clients whose session timeout the test does not know.
func TestFastForwardToTheEndOfASession(t *testing.T) {
	t.Parallel()
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 6),
			fakekafka.Config("group.consumer.min.heartbeat.interval.ms", "50"), fakekafka.Config("group.consumer.heartbeat.interval.ms", "100"))
		k.JoinAll("billing", members(2, m)...)
		g := k.Group("billing")
		g.AwaitStable(t, 2)
		require.NoError(t, g.Member("worker-2").Pause())
		s, err := g.Member("worker-2").State()
		require.NoError(t, err)
		require.NoError(t, k.FastForward(s.SessionDeadline.Sub(k.Now())+time.Millisecond))
		g.AwaitStable(t, 1)
		g.RequireOwner(t, "orders", 5, "worker-1")
	})
}

// Under -race, this shows that a connection with a waiting join does not read the control loop's
// state.
func TestConcurrentJoins(t *testing.T) {
	t.Parallel()
	const n = 5
	k := startRaw(t)
	require.NoError(t, k.Group("billing").ExpectMembers(n))
	codes := make(chan int16, n)
	for range n {
		m := &rawMember{raw: dialRaw(t, k, "worker"), group: "billing", software: "kgo"}
		m.Do(&kmsg.FindCoordinatorRequest{Version: 2, CoordinatorKey: m.group})
		m.id = m.Do(m.join()).(*kmsg.JoinGroupResponse).MemberID
		go func() {
			resp, err := m.Try(m.join())
			if err != nil {
				t.Error(err)
				codes <- -1
				return
			}
			codes <- resp.(*kmsg.JoinGroupResponse).ErrorCode
		}()
	}
	for range n {
		require.Zero(t, <-codes)
	}
}
