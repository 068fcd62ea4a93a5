package fakekafka_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func (r *raw) openSession(topic string, partitions ...int32) int32 {
	r.t.Helper()
	id := r.Do(fetchFrom(0, 0, 0, topic, partitions...)).(*kmsg.FetchResponse).SessionID
	require.NotZero(r.t, id)
	return id
}

func TestReopenedNeedsANewSessionForEachEviction(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 2))
	sessions := k.FetchSessions()
	a, b, bystander := dialRaw(t, k, "same"), dialRaw(t, k, "same"), dialRaw(t, k, "same")
	first, second := a.openSession("o", 0), b.openSession("o", 0)
	bystander.openSession("o", 0)
	sessions.Evict(first)
	sessions.Evict(second)
	require.ErrorContains(t, checkNow(sessions.Reopened), `client "same" has not replaced session`)

	require.EqualValues(t, fk.FetchSessionIDNotFound, a.Do(fetchFrom(0, first, 1, "o")).(*kmsg.FetchResponse).ErrorCode)
	a.openSession("o", 0, 1)
	require.Error(t, checkNow(sessions.Reopened), "one session replaced two")
	dialRaw(t, k, "other").openSession("o", 0)
	require.Error(t, checkNow(sessions.Reopened), "another client's session counted")
	bystander.openSession("o", 1)
	require.Error(t, checkNow(sessions.Reopened), "a session for other partitions counted")
	b.Do(fetchFrom(0, 0, -1, "o", 0))
	require.Error(t, checkNow(sessions.Reopened), "a fetch without a session counted")
	b.openSession("o", 0)
	sessions.AwaitReopened(t)
}

func TestReopenedAfterRepeatedEvictions(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	c := dialRaw(t, k, "c")
	dialRaw(t, k, "crashed").openSession("o", 0)
	k.DropConnections("crashed")
	for range 3 {
		c.openSession("o", 0)
		require.Positive(t, k.FetchSessions().EvictAll())
	}
	require.Zero(t, k.FetchSessions().EvictAll())
	require.ErrorContains(t, checkNow(k.FetchSessions().Reopened), `client "c" has not replaced`)
	c.openSession("o", 0)
	k.FetchSessions().AwaitReopened(t)
}

func TestReopenedFailsWithoutEviction(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	dialRaw(t, k, "c").Do(fetchFrom(0, 0, -1, "o", 0))
	require.Zero(t, k.FetchSessions().EvictAll())
	require.Contains(t, failure(t, k.FetchSessions().AwaitReopened), "no session was evicted")
}

func TestReopenedIgnoresASessionThatItsClientHasMovedAwayFrom(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		client string  // of the session on broker 2
		moved  []int32 // the partitions of that session
		passes bool
	}{
		"all partitions moved":    {"c", []int32{0, 1}, true},
		"one partition remains":   {"c", []int32{0}, false},
		"another client has them": {"other", []int32{0, 1}, false},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, fk.Brokers(2), fk.Topic("o", 2, fk.Replicas(2)), fk.ManualClock(startTime))
			dialBroker(t, k, "c", k.Addrs()[0]).openSession("o", 0, 1)
			second := dialBroker(t, k, c.client, k.Addrs()[1])
			second.openSession("o", c.moved...)
			require.Equal(t, 2, k.FetchSessions().EvictAll())
			require.ErrorContains(t, checkNow(k.FetchSessions().Reopened), "of broker 2")
			second.openSession("o", c.moved...)
			if err := checkNow(k.FetchSessions().Reopened); c.passes {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, "has not replaced")
			}
		})
	}
}

func TestReopenedIgnoresASessionOfLostPartitions(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*fk.Cluster){
		"still owned": nil,
		"removed":     func(k *fk.Cluster) { k.Group("billing").Member("a").Evict() },
		"deleted":     func(k *fk.Cluster) { k.Topic("orders").Delete() },
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, fk.Topic("orders", 1), fk.Topic("o", 1))
			joinRaw(t, k, "billing", "a").openSession("orders", 0)
			b := dialRaw(t, k, "b")
			b.openSession("o", 0)
			if lose != nil {
				lose(k)
			}
			require.Equal(t, 2, k.FetchSessions().EvictAll())
			require.ErrorContains(t, checkNow(k.FetchSessions().Reopened), `client "b" has not replaced`)
			b.openSession("o", 0)
			if lose != nil {
				require.NoError(t, checkNow(k.FetchSessions().Reopened))
				return
			}
			require.ErrorContains(t, checkNow(k.FetchSessions().Reopened), `client "a" has not replaced`)
			k.Group("billing").Member("a").Evict() // as if the eviction had crashed its consumer
			require.ErrorContains(t, checkNow(k.FetchSessions().Reopened), `client "a" has not replaced`)
		})
	}
}

func TestReopenedIgnoresARedirectedSessionOfLostPartitions(t *testing.T) {
	t.Parallel()
	for _, lost := range []bool{false, true} {
		k := fk.Start(t, fk.Brokers(2), fk.Racks("east", "west"), fk.Topic("orders", 1, fk.Replicas(2)), fk.ManualClock(startTime),
			fk.Config("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"))
		k.Topic("orders").MoveLeader(0, 1)
		g := k.Group("billing")
		g.MoveCoordinator(1)
		a := joinRaw(t, k, "billing", "a")
		req := fetchFrom(0, 0, 0, "orders", 0)
		req.Rack = "west"
		resp := a.Do(req).(*kmsg.FetchResponse)
		require.EqualValues(t, 2, resp.Topics[0].Partitions[0].PreferredReadReplica)
		b := dialBroker(t, k, "b", k.Addrs()[0])
		b.openSession("orders", 0)
		if lost {
			g.Member("a").Evict()
		}
		require.Equal(t, 2, k.FetchSessions().EvictAll())
		b.openSession("orders", 0)
		if err := checkNow(k.FetchSessions().Reopened); lost {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, `client "a" has not replaced`)
		}
	}
}

func TestReopenedNeedsTheSessionsOfTwoConsumersWithOneClientID(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		first, second := dialBroker(t, k, "c", k.Addrs()[0]), dialBroker(t, k, "c", k.Addrs()[1])
		first.Send(fetchFrom(time.Minute, first.openSession("o", 0), 1, "o"))
		synctest.Wait()
		second.openSession("o", 0)
		require.Equal(t, 2, k.FetchSessions().EvictAll())
		second.openSession("o", 0)
		require.ErrorContains(t, checkNow(k.FetchSessions().Reopened), "has not replaced")
	}, fk.Brokers(2), fk.Topic("o", 1, fk.Replicas(2)))
}

// A fetch that is waiting to open a session counts as that session. Its client sees what it would on
// Kafka if the session were evicted just after the response.
func TestEvictAllReachesOpeningSession(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		sessions, c := k.FetchSessions(), dialRaw(t, k, "c")
		first := fetchFrom(time.Second, 0, 0, "o", 0)
		c.Send(first)
		synctest.Wait()
		require.Equal(t, 1, sessions.EvictAll())
		require.Zero(t, sessions.EvictAll(), "one session was evicted twice")
		require.ErrorContains(t, checkNow(sessions.Reopened), `client "c" has not replaced the session that it was opening at broker 1`)

		began := time.Now()
		resp := c.Receive(first).(*kmsg.FetchResponse)
		require.Equal(t, time.Second, time.Since(began))
		require.Zero(t, resp.ErrorCode)
		require.NotZero(t, resp.SessionID)
		require.Empty(t, sessions.List())
		require.EqualValues(t, 1, sessions.Stats().ForcedEvictions)
		require.Error(t, checkNow(sessions.Reopened), "the evicted session replaced itself")

		require.EqualValues(t, fk.FetchSessionIDNotFound, c.Do(fetchFrom(0, resp.SessionID, 1, "o")).(*kmsg.FetchResponse).ErrorCode)
		c.openSession("o", 0)
		sessions.AwaitReopened(t)
	}, fk.Topic("o", 1))
}

func TestEvictAllWhileClientReopensNeedsOneNewSession(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		sessions, c := k.FetchSessions(), dialRaw(t, k, "c")
		c.openSession("o", 0)
		require.Equal(t, 1, sessions.EvictAll())
		for range 2 {
			reopen := fetchFrom(time.Second, 0, 0, "o", 0)
			c.Send(reopen)
			synctest.Wait()
			require.Equal(t, 1, sessions.EvictAll())
			c.Receive(reopen)
			require.Error(t, checkNow(sessions.Reopened))
		}
		c.openSession("o", 0)
		require.NoError(t, checkNow(sessions.Reopened))
	}, fk.Topic("o", 1))
}

func TestEvictAllInScopeSparesOtherOpeningSessions(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		mine, other := k.Scope(t, fk.Topic("o", 1)), k.Scope(t, fk.Topic("o", 1))
		for _, scope := range []*fk.Cluster{mine, other} {
			dialRaw(t, k, "c").Send(fetchFrom(time.Second, 0, 0, scope.Name("o"), 0))
		}
		synctest.Wait()
		require.Equal(t, 1, mine.FetchSessions().EvictAll())
		time.Sleep(2 * time.Second)
		require.Empty(t, mine.FetchSessions().List())
		require.Len(t, other.FetchSessions().List(), 1)
	})
}

func TestEvictAllIgnoresFetchThatOpensNoSession(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		epoch      int32
		slots      string
		disconnect bool
	}{
		"sessionless":  {epoch: -1, slots: "1000"},
		"no slots":     {slots: "0"},
		"disconnected": {slots: "1000", disconnect: true},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				client := dialRaw(t, k, "c")
				client.Send(fetchFrom(time.Minute, 0, c.epoch, "o", 0))
				synctest.Wait()
				if c.disconnect {
					client.Close() // the waiting fetch has yet to notice
				}
				require.Zero(t, k.FetchSessions().EvictAll())
			}, fk.Topic("o", 1), fk.Config("max.incremental.fetch.session.cache.slots", c.slots))
		})
	}
}
