package fakekafka_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestDiscardedRequestFreesItsRule(t *testing.T) {
	t.Parallel()
	for name, discard := range map[string]func(*fk.Cluster){
		"Restart":         func(k *fk.Cluster) { k.Broker(1).Restart() },
		"DropConnections": func(k *fk.Cluster) { k.DropConnections("first") },
		"Disconnect":      nil,
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				rule := k.On(fk.Produce).Times(1).FailReply(fk.RequestTimedOut)
				hold := k.On(fk.Produce).From("first").Hold()
				if discard == nil {
					k.On(fk.Produce).From("first").Before((*fk.Call).Disconnect)
				}
				dialRaw(t, k, "first").Send(produceTo(t, "orders", 0))
				hold.Await(t)
				require.Equal(t, codes{0: 0}, producedCodes(dialRaw(t, k, "meanwhile").Do(produceTo(t, "orders", 0))), "the rule is reserved")
				if discard != nil {
					discard(k)
				}
				hold.Release()
				require.Zero(t, rule.Count())
				require.Equal(t, codes{0: fk.RequestTimedOut}, producedCodes(dialRaw(t, k, "next").Do(produceTo(t, "orders", 0))))
				require.Equal(t, 1, rule.Count())
			}, fk.Topic("orders", 1))
		})
	}
}

func TestRuleThatHasLostItsOnlyRequestIsUnused(t *testing.T) {
	t.Parallel()
	for _, isRemoved := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			require.Contains(t, faketb.Run(t, func(tb testing.TB) {
				k := fk.Start(tb, fk.InMemoryNetwork(), fk.Topic("orders", 1))
				rule, hold := k.On(fk.Produce).LoseReply(), k.On(fk.Produce).Hold()
				dialRaw(t, k, "c").Send(produceTo(t, "orders", 0))
				hold.Await(t)
				if isRemoved {
					rule.Remove()
				}
				k.DropConnections("c")
				hold.Release()
			}), "LoseReply() never acted on a request: a request that it had selected was discarded")
		})
	}
}

func TestCountOmitsARequestThatALaterRuleDrops(t *testing.T) {
	t.Parallel()
	for drops, want := range map[bool]int{false: 1, true: 0} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			rule := k.On(fk.Produce).Partition(0).Optional().Fail(fk.NotEnoughReplicas)
			k.On(fk.Produce).Delay(time.Second)
			if drops {
				k.On(fk.Produce).Times(1).Drop()
			}
			dialRaw(t, k, "c").Send(produceTo(t, "orders", 0, 1))
			synctest.Wait()
			require.Zero(t, rule.Count())
			time.Sleep(2 * time.Second)
			require.Equal(t, want, rule.Count())
		}, fk.Topic("orders", 2))
	}
}

func TestRuleIsCountedBeforeItsRequestWaits(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		lost, hold := k.On(fk.Fetch).Times(1).LoseReply(), k.On(fk.Produce).HoldReply()
		failed := k.On(fk.Produce).FailReply(fk.RequestTimedOut)
		unblock := make(chan struct{})
		replied := k.On(fk.Heartbeat).Reply(func(*fk.Call) kmsg.Response { <-unblock; return nil })
		dialRaw(t, k, "a").Send(fetchFrom(time.Hour, 0, -1, "orders", 1))
		dialRaw(t, k, "b").Send(produceTo(t, "orders", 0))
		dialRaw(t, k, "c").Send(kmsg.NewPtrHeartbeatRequest())
		synctest.Wait()
		require.Equal(t, []int{1, 1, 1}, []int{lost.Count(), failed.Count(), replied.Count()})
		close(unblock)
		hold.Release()
	}, fk.Topic("orders", 2))
}

func TestReleaseWaitsForALaterRulesCallback(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		hook   func(*fk.Cluster)
		took   time.Duration
		stored int64
	}{
		"slow":            {func(*fk.Cluster) { time.Sleep(time.Second) }, time.Second, 1},
		"blocked":         {func(*fk.Cluster) { time.Sleep(3 * time.Second) }, 2 * time.Second, 0},
		"calls a control": {func(k *fk.Cluster) { k.Topic("orders").BumpLeaderEpoch(0) }, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				hold := k.On(fk.Produce).Hold()
				k.On(fk.Produce).Before(func(*fk.Call) { c.hook(k) })
				dialRaw(t, k, "c").Send(produceTo(t, "orders", 0))
				hold.Await(t)
				began := time.Now()
				hold.Release()
				require.Equal(t, c.stored, k.Topic("orders").EndOffset(0))
				k.Topic("orders").BumpLeaderEpoch(0)
				require.Equal(t, c.took, time.Since(began))
			}, fk.Topic("orders", 1))
		})
	}
}

func TestRuleThatIsOnlyReservedAtTheEndIsUnused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		require.Contains(t, faketb.Run(t, func(tb testing.TB) {
			k := fk.Start(tb, fk.InMemoryNetwork(), fk.Topic("orders", 1))
			k.On(fk.Produce).LoseReply()
			delay := k.On(fk.Produce).Delay(time.Hour)
			dialRaw(t, k, "c").Send(produceTo(t, "orders", 0))
			delay.AwaitCount(t, 1)
		}), "LoseReply() never acted on a request")
	})
}
