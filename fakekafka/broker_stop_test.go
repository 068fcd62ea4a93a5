package fakekafka_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// timeOf returns how long fn takes. It is exact in a bubble.
func timeOf(fn func()) time.Duration {
	began := time.Now()
	fn()
	return time.Since(began)
}

func TestStopWaitsOnlyForResponsesOnTheirWay(t *testing.T) {
	t.Parallel()
	const slow = 50 * time.Millisecond
	sleep := func(*fk.Call) { time.Sleep(slow) }
	for name, c := range map[string]struct {
		obstruct    func(*fk.Cluster)
		takes       time.Duration
		isDelivered bool
	}{
		"nothing":      {func(*fk.Cluster) {}, 0, true},
		"latency":      {func(k *fk.Cluster) { k.Broker(1).Latency(slow) }, 0, true},
		"hook before":  {func(k *fk.Cluster) { k.On(fk.Metadata).Before(sleep) }, 0, false},
		"hook after":   {func(k *fk.Cluster) { k.On(fk.Metadata).Observe(sleep) }, slow, true},
		"long latency": {func(k *fk.Cluster) { k.Broker(1).Latency(time.Minute) }, 0, false},
		"blocked hook": {func(k *fk.Cluster) {
			k.On(fk.Metadata).Observe(func(c *fk.Call) { <-c.Context().Done() })
		}, time.Second, false},
		"hold":          {func(k *fk.Cluster) { k.On(fk.Metadata).Hold() }, 0, false},
		"held response": {func(k *fk.Cluster) { k.On(fk.Metadata).HoldReply() }, 0, false},
		"delay":         {func(k *fk.Cluster) { k.On(fk.Metadata).Delay(slow) }, 0, false},
		"isolation":     {func(k *fk.Cluster) { k.Broker(1).Isolate() }, 0, false},
		"latency before a hold": {func(k *fk.Cluster) {
			k.Broker(1).Latency(slow)
			k.On(fk.Metadata).After(1).Hold()
		}, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				defer k.ReleaseAll()
				c.obstruct(k)
				client := dialRaw(t, k, "c")
				client.Send(metadataRequest())
				client.Send(metadataRequest())
				synctest.Wait()
				require.Equal(t, c.takes, timeOf(func() { k.Broker(1).Stop() }))
				_, err := client.TryReceive(metadataRequest())
				require.Equal(t, c.isDelivered, err == nil, err)
			})
		})
	}
}

func TestStopDeliversAResponseThatExceedsTheSocketsBuffer(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Topic("o").Produce(fk.Record{Value: make([]byte, 900_000)})
		client, req := dialRaw(t, k, "c"), brokertest.FetchRequest("o", 0, 0)
		client.Send(req)
		synctest.Wait()
		var stopping sync.WaitGroup
		stopping.Go(func() { k.Broker(1).Stop() })
		time.Sleep(time.Second / 2)
		client.Receive(req)
		require.Zero(t, timeOf(stopping.Wait))
	}, fk.Topic("o", 1))
}

// A client that learned that there is no leader would back off for seconds after a restart.
func TestStoppingBrokerNeitherServesNorDisconnectsEarly(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		const hookTime = 500 * time.Millisecond
		connected := dialRaw(t, k, "connected")
		connected.Do(metadataRequest())
		k.On(fk.Metadata).From("slow").Observe(func(*fk.Call) { time.Sleep(hookTime) })
		dialRaw(t, k, "slow").Send(metadataRequest())
		synctest.Wait()
		var restarting sync.WaitGroup
		restarting.Go(func() { k.Broker(1).Restart() })
		synctest.Wait()
		_, err := k.DialContext(t.Context(), "tcp", k.Bootstrap())
		require.ErrorContains(t, err, "refused")
		require.Equal(t, hookTime, timeOf(func() { connected.requireDisconnect(metadataRequest()) }))
		restarting.Wait()
		dialRaw(t, k, "after").Do(metadataRequest())
	})
}

func TestStopDropsARequestWhoseDelayEndsMeanwhile(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.On(fk.Metadata).Observe(func(*fk.Call) { time.Sleep(300 * time.Millisecond) })
		dialRaw(t, k, "other").Send(metadataRequest())
		k.On(fk.DeleteTopics).Delay(200 * time.Millisecond)
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.Version, req.TopicNames = 4, []string{"o"}
		admin := dialRaw(t, k, "admin")
		admin.Send(req)
		synctest.Wait()
		require.Equal(t, 300*time.Millisecond, timeOf(func() { k.Broker(1).Stop() }))
		_, err := admin.TryReceive(req)
		require.Error(t, err)
		_, err = k.Topic("o").Describe()
		require.NoError(t, err)
	}, fk.Topic("o", 1))
}

// A test can use such a hook to cause a duplicate.
func TestRequestWhoseHookOutlastsARestartTakesEffect(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.On(fk.DeleteTopics).Before(func(*fk.Call) { time.Sleep(100 * time.Millisecond) })
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.Version, req.TopicNames = 4, []string{"o"}
		dialRaw(t, k, "admin").Send(req)
		synctest.Wait()
		k.Broker(1).Restart()
		time.Sleep(time.Second)
		_, err := k.Topic("o").Describe()
		require.Error(t, err)
	}, fk.Topic("o", 1))
}

func TestStopContinuesOnceItHasDroppedADelayedResponse(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Broker(1).Latency(time.Minute)
		took := make(chan time.Duration)
		for range 100 { // the check can also come after the drop
			k.On(fk.Metadata).After(1).Times(1).Before(func(*fk.Call) {
				time.Sleep(time.Millisecond) // the first response is then waiting in the queue
				took <- timeOf(func() { k.Broker(1).Restart() })
			})
			client := dialRaw(t, k, "c")
			client.Send(metadataRequest())
			client.Send(metadataRequest())
			require.Zero(t, <-took)
			synctest.Wait()
		}
	})
}

func TestRestartFreesTheBandwidthOfDroppedResponses(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Topic("o").Produce(fk.Record{Value: make([]byte, 500_000)})
		k.Broker(1).Bandwidth(10_000)
		dialRaw(t, k, "before").Send(brokertest.FetchRequest("o", 0, 0))
		time.Sleep(time.Second)
		k.Broker(1).Restart()
		require.Less(t, timeOf(func() { dialRaw(t, k, "after").Do(metadataRequest()) }), time.Second)
	}, fk.Topic("o", 1))
}

func TestResponseOfAHookThatOutlastsARestartUsesNoBandwidth(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Topic("o").Produce(fk.Record{Value: make([]byte, 500_000)})
		k.Broker(1).Bandwidth(10_000)
		k.On(fk.Fetch).Times(1).Observe(func(*fk.Call) { time.Sleep(2 * time.Second) })
		dialRaw(t, k, "before").Send(brokertest.FetchRequest("o", 0, 0))
		time.Sleep(100 * time.Millisecond)
		k.Broker(1).Restart()
		time.Sleep(3 * time.Second)
		require.Less(t, timeOf(func() { dialRaw(t, k, "after").Do(metadataRequest()) }), time.Second)
	}, fk.Topic("o", 1))
}

func TestResponseThatStopDropsAfterStartUsesNoBandwidth(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Topic("o").Produce(fk.Record{Value: make([]byte, 500_000)})
		k.Broker(1).Bandwidth(10_000)
		k.On(fk.Fetch).Times(1).Observe(func(*fk.Call) { time.Sleep(time.Second / 2) })
		dialRaw(t, k, "before").Send(brokertest.FetchRequest("o", 0, 0))
		time.Sleep(100 * time.Millisecond)
		var stopping sync.WaitGroup
		stopping.Go(func() { k.Broker(1).Stop() })
		synctest.Wait()
		k.Broker(1).Start()
		stopping.Wait()
		require.Less(t, timeOf(func() { dialRaw(t, k, "after").Do(metadataRequest()) }), time.Second)
	}, fk.Topic("o", 1))
}

// A wait for a mutex stops the time of a bubble, so neither a latency nor the limit of Stop would end.
func TestStopInABubbleWhileTheCallerHoldsAMutex(t *testing.T) {
	t.Parallel()
	for name, await := range map[string]func(k *fk.Cluster, lock func(*fk.Call)){
		"hook before":     func(k *fk.Cluster, lock func(*fk.Call)) { k.On(fk.Metadata).From("c").Before(lock) },
		"hook after":      func(k *fk.Cluster, lock func(*fk.Call)) { k.On(fk.Metadata).From("c").Observe(lock) },
		"other goroutine": func(_ *fk.Cluster, lock func(*fk.Call)) { go lock(nil) },
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				k.Broker(1).Latency(time.Millisecond)
				delayed := dialRaw(t, k, "delayed")
				delayed.Send(metadataRequest())
				synctest.Wait()

				var mu sync.Mutex
				entered := make(chan struct{})
				mu.Lock()
				defer mu.Unlock()
				await(k, func(*fk.Call) {
					close(entered)
					mu.Lock()
					defer mu.Unlock()
				})
				dialRaw(t, k, "c").Send(metadataRequest())
				<-entered
				require.Zero(t, timeOf(func() { k.Broker(1).Stop() }))
				delayed.Receive(metadataRequest())
			})
		})
	}
}

func TestConcurrentStopsLeaveNeitherBrokerListed(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		admin := dialBroker(t, k, "admin", k.Broker(3).Addr())
		for range 300 {
			var stopping sync.WaitGroup
			stopping.Go(func() { k.Broker(1).Stop() })
			stopping.Go(func() { k.Broker(2).Stop() })
			stopping.Wait()
			require.Len(t, admin.Do(metadataRequest()).(*kmsg.MetadataResponse).Brokers, 1)
			k.Broker(1).Start()
			k.Broker(2).Start()
		}
	}, fk.Brokers(3))
}

func TestBrokerCountsAsStoppedWhileStopWaits(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		listed := func() (ids []int32) {
			for _, b := range dialBroker(t, k, "admin", k.Broker(3).Addr()).Do(metadataRequest()).(*kmsg.MetadataResponse).Brokers {
				ids = append(ids, b.NodeID)
			}
			return ids
		}
		k.On(fk.Metadata).From("slow").Observe(func(*fk.Call) { time.Sleep(time.Second / 2) })
		slow := dialRaw(t, k, "slow")
		slow.Send(metadataRequest())
		synctest.Wait()
		var stopping sync.WaitGroup
		stopping.Go(func() { k.Broker(1).Stop() })
		synctest.Wait()

		k.Broker(2).Stop()
		require.Equal(t, []int32{3}, listed())
		k.Broker(1).Start()
		later := dialRaw(t, k, "later")
		later.Do(metadataRequest())

		stopping.Wait()
		slow.Receive(metadataRequest())
		later.Do(metadataRequest())
		require.ElementsMatch(t, []int32{1, 3}, listed())
	}, fk.Brokers(3))
}

func TestStopInAHook(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		require.NoError(t, k.Topic("o").MoveLeader(0, 1))
		k.On(fk.Fetch).Observe(func(*fk.Call) { time.Sleep(time.Millisecond) })
		consumer, fetch := dialRaw(t, k, "consumer"), brokertest.FetchRequest("o", time.Minute, 0)
		fetch.Version = 4 // the leader change ends its wait
		consumer.Send(fetch)

		k.Broker(1).Latency(time.Second / 2)
		stopped := make(chan struct{})
		k.On(fk.Metadata).From("bystander").Observe(func(*fk.Call) { <-stopped })
		dialRaw(t, k, "bystander").Send(metadataRequest())
		synctest.Wait()

		k.On(fk.Metadata).From("caller").Observe(func(*fk.Call) {
			k.Broker(1).Stop()
			close(stopped)
		})
		dialRaw(t, k, "caller").Send(metadataRequest())
		require.Equal(t, time.Millisecond, timeOf(func() { <-stopped }), "it waits only for the hook of the fetch")
		require.Contains(t, brokertest.ErrorCodes(consumer.Receive(fetch)), wire.NotLeaderOrFollower)
	}, fk.Brokers(2), fk.Topic("o", 1, fk.Replicas(2)), fk.MaxFetchWait(time.Minute))
}
