package controls

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// rounds repeats a race between a control and the requests that it frees.
const rounds = 30

func TestReleasesTakeEffectInOrder(t *testing.T) {
	test := func(t *testing.T, k *fk.Cluster) {
		clients := map[string]*kgo.Client{"a": connect(t, k, "a"), "b": connect(t, k, "b")}
		holdWrite := func(id string) *fk.Hold {
			h := k.On(fk.Produce).From(id).Hold()
			clients[id].Produce(t.Context(), &kgo.Record{Topic: "orders", Value: []byte(id)}, nil)
			h.Await(t)
			return h
		}
		for round := range rounds {
			first, second := holdWrite("a"), holdWrite("b")
			first.Release()
			second.Release()
			records := k.Topic("orders").Records()
			require.Len(t, records, 2*round+2)
			require.Equal(t, "a", string(records[2*round].Value))
		}
	}
	t.Run("bubble", func(t *testing.T) { fk.Bubble(t, test, orders) })
	t.Run("TCP", func(t *testing.T) { test(t, fk.Start(t, orders)) })
	t.Run("data directory", func(t *testing.T) { test(t, fk.Start(t, orders, fk.DataDir(t.TempDir()))) })
}

// The released request runs a callback that calls a control, and then blocks.
func TestOnlyOneControlWaitsForABlockedCallback(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		hold, unblock := k.On(fk.Produce).Hold(), make(chan struct{})
		k.On(fk.Produce).Before(func(*fk.Call) {
			k.Topic("orders").Produce(fk.V("callback"))
			<-unblock
		})
		connect(t, k, "a").Produce(t.Context(), &kgo.Record{Topic: "orders"}, nil)
		hold.Await(t)

		began := time.Now()
		hold.Release()
		k.Topic("orders").AwaitCount(t, 1)
		k.Topic("orders").BumpLeaderEpoch(0)
		close(unblock)
		require.Equal(t, 2*time.Second, time.Since(began))
		require.Contains(t, k.Timeline(), "time limit")
	}, orders)
}

func TestDiscardedRequestIsNotHeld(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		cl := connect(t, k, "a")
		for range rounds {
			rule := k.On(fk.Produce)
			hold := rule.Hold()
			cl.Produce(t.Context(), &kgo.Record{Topic: "orders"}, nil)
			hold.Await(t)

			require.Positive(t, k.DropConnections("a"))
			hold.Await(t)
			require.Equal(t, 2, rule.Count(), "the wait is for the retry")
			hold.Release()
			require.NoError(t, cl.Flush(t.Context()))
		}
	}, orders)
}

func TestAwaitFetchingIgnoresTheOldLeader(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		poll(k, "a", memberOf("g", classic)...)
		g.AwaitFetching(t)
		k.Broker(1).Latency(time.Second) // the client learns of the move late
		k.Topic("orders").MoveLeader(0, 2)
		g.AwaitFetching(t)
		require.Positive(t, k.Requests(fk.Fetch).Broker(2).Count())
	}, fk.Brokers(2), fk.Topic("orders", 1, fk.Replicas(2)))
}

func TestReleaseWhileTheCoordinatorIsStopped(t *testing.T) {
	for step, protocol := range map[fk.Step]kgo.Opt{fk.JoinBarrier: classic, fk.Assign: kip848} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			hold := g.Hold(step)
			poll(k, "a", memberOf("g", protocol)...)
			hold.Await(t)

			k.Broker(1).Stop()
			hold.Release()
			k.Broker(1).Start()
			require.NoError(t, g.Stable(within(t, time.Minute), 1), step)
		}, orders)
	}
}

func TestAwaitStableAfterFenceAndResume(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		connect(t, k, "a", memberOf("g", classic)...)
		for round := range rounds {
			g.AwaitFetching(t)
			g.Member("a").Pause()
			g.Member("a").Fence()
			time.Sleep(6 * time.Second) // the pause blocks a heartbeat
			before := countEvents(g, groups.EventJoined)
			g.Member("a").Resume()
			g.AwaitStable(t, 1)
			require.Greater(t, countEvents(g, groups.EventJoined), before, "round %d", round)
			time.Sleep(10 * time.Second)
		}
	}, orders)
}
