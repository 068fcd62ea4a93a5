package controls

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Kafka draws each session ID at random, so the old ID of a busy consumer is unknown after a restart.
func TestConsumerDoesNotContinueInAnotherSession(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		topic := k.Topic("orders")
		topic.Produce(fk.V("0").On(0))
		busy := connect(t, k, "busy", kgo.ConsumeTopics("orders"))
		time.Sleep(time.Minute) // it has buffered the record, and sends no fetch until it is polled
		k.Broker(1).Restart()
		for _, value := range []string{"a", "b", "c"} { // one batch each
			topic.Produce(fk.V(value).On(1))
		}
		connect(t, k, "other", kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {1: kgo.NewOffset().At(2)}}))
		time.Sleep(time.Second)
		require.Equal(t, "0abc", read(t, busy, time.Minute))
	}, fk.Topic("orders", 2))
}

func TestSessionIDsOfTheNextCluster(t *testing.T) {
	firstID := func(opts ...fk.Option) int32 {
		k := fk.Start(t, append(opts, orders, fk.Seed(1))...)
		defer k.Close()
		k.Topic("orders").Produce(fk.V("a"))
		cl := connect(t, k, "a", kgo.ConsumeTopics("orders"))
		defer cl.Close()
		cl.PollFetches(t.Context())
		return k.FetchSessions().List()[0].ID
	}
	dir := fk.DataDir(t.TempDir())
	first := firstID()
	require.Equal(t, first, firstID(), "a seed repeats a run")
	require.Equal(t, first, firstID(dir))
	require.NotEqual(t, first, firstID(dir))
	require.NotEqual(t, firstID(fk.StableIDs()), firstID(fk.StableIDs()))
}

// The client of the evicted session is never polled, so it sends no fetch.
func TestBystanderDoesNotReopenASession(t *testing.T) {
	for name, startsFirst := range map[string]bool{"in its first fetch": true, "started later": false} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				startBystander := func() {
					connect(t, k, "kgo", append(memberOf("audit", classic), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))...)
					k.Group("audit").AwaitFetching(t)
				}
				k.Topic("orders").Produce(fk.V("a"))
				busy := connect(t, k, "kgo", memberOf("billing", classic)...)
				time.Sleep(time.Second)
				if startsFirst {
					startBystander()
				}
				sessions := k.FetchSessions()
				require.Len(t, sessions.List(), 1)
				sessions.Evict(sessions.List()[0].ID)
				if !startsFirst {
					startBystander()
				}
				require.ErrorContains(t, sessions.Reopened(within(t, 20*time.Second)), `client "kgo" has not replaced session`)

				read(t, busy, time.Second)
				sessions.AwaitReopened(t)
				require.EqualValues(t, 1, sessions.Stats().Clients["kgo"].NotFound)
			}, orders)
		})
	}
}

// As in Kafka, a client gets no session if the next shard is full. franz-go then fetches without one.
func TestAwaitReopenedWithAFullCache(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		for i := range 8 {
			connect(t, k, fmt.Sprint("worker-", i), kgo.ConsumeTopics("orders"))
		}
		time.Sleep(10 * time.Second) // each has a session by then
		sessions := k.FetchSessions()
		evicted := sessions.List()[3]
		sessions.Evict(evicted.ID)
		sessions.AwaitReopened(t)
		require.Len(t, sessions.List(), 7)
		require.EqualValues(t, 1, sessions.Stats().Clients[evicted.ClientID].NotFound)
	}, orders, fk.Config("max.incremental.fetch.session.cache.slots", "8"))
}

// franz-go asks for 5 s per fetch, and the wait lasts for two fetches.
func TestDefaultLimitSufficesForAwaitReopened(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Broker(1).Latency(time.Millisecond) // requests take some time, as they do outside a bubble
		connect(t, k, "a", memberOf("g", classic)...)
		k.Group("g").AwaitFetching(t)
		k.FetchSessions().EvictAll()
		k.FetchSessions().AwaitReopened(t)
		require.Len(t, k.FetchSessions().List(), 1)
	}, orders)
}

func TestStoppedBrokerListsNoSession(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		connect(t, k, "a", kgo.ConsumeTopics("orders"))
		time.Sleep(6 * time.Second)
		require.Len(t, k.FetchSessions().List(), 1)
		k.Broker(1).Stop()
		require.Empty(t, k.FetchSessions().List())
	}, orders)
}

func TestAwaitReopenedIfAClientNoLongerNeedsABroker(t *testing.T) {
	start := func(k *fk.Cluster, name string) *fk.App {
		return poll(k, name, memberOf("g", kgo.Balancers(kgo.CooperativeStickyBalancer()))...)
	}
	for name, c := range map[string]struct {
		change func(k *fk.Cluster, a *fk.App)
		passes bool
	}{
		"a rebalance":  {func(k *fk.Cluster, _ *fk.App) { start(k, "b") }, true},
		"a new leader": {func(k *fk.Cluster, _ *fk.App) { k.Topic("orders").MoveLeader(0, k.Topic("orders").Leader(0)%3+1) }, true},
		"a deletion":   {func(k *fk.Cluster, _ *fk.App) { k.Topic("orders").Delete() }, true},
		"the client ends, and another takes over": {func(k *fk.Cluster, a *fk.App) { a.Stop(); start(k, "b") }, false},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				a := start(k, "a")
				k.Group("g").AwaitFetching(t)
				require.Equal(t, 3, k.FetchSessions().EvictAll())
				c.change(k, a)
				err := k.FetchSessions().Reopened(within(t, 30*time.Second))
				require.Equal(t, c.passes, err == nil, err)
			}, fk.Brokers(3), fk.Topic("orders", 3, fk.Replicas(3)))
		})
	}
}

func TestAwaitReopenedIfAMemberUnsubscribes(t *testing.T) {
	for name, protocol := range protocols {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				k.Topic("orders").MoveLeader(0, 1)
				k.Topic("other").MoveLeader(0, 2)
				cl := connect(t, k, "a", append(memberOf("g", protocol), kgo.ConsumeTopics("orders", "other"))...)
				k.Group("g").AwaitFetching(t)
				require.Equal(t, 2, k.FetchSessions().EvictAll())
				cl.PurgeTopicsFromConsuming("orders")
				require.NoError(t, k.FetchSessions().Reopened(within(t, 30*time.Second)))
			}, fk.Brokers(2), fk.Topic("orders", 1, fk.Replicas(2)), fk.Topic("other", 1, fk.Replicas(2)))
		})
	}
}
