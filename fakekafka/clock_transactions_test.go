package fakekafka_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// These tests run in bubbles, so their durations are exact. A raw transaction has a timeout of one
// minute, and the coordinator checks it every 10 s.

const abortedBySkip = "its timeout of 1m0s has passed in time that FastForward skipped"

// onEachClock runs a test with each kind of clock and timing.
func onEachClock(t *testing.T, test func(*testing.T, *fk.Cluster)) {
	t.Parallel()
	for name, opt := range map[string]fk.Option{
		"running clock": fk.Brokers(1),
		"manual clock":  fk.ManualClock(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)),
		"Kafka timings": fk.KafkaTimings(),
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				for _, kind := range []int8{0, 1} { // with KafkaTimings, the first lookups fail
					dialRaw(t, k, "setup").Do(&kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: "x", CoordinatorType: kind})
				}
				time.Sleep(time.Second)
				test(t, k)
			}, fk.Topic("orders", 1), opt)
		})
	}
}

func beginRaw(t *testing.T, k *fk.Cluster, client, id string) *rawTxn {
	txn := dialRaw(t, k, client).transaction(id)
	txn.add("orders", 0)
	return txn
}

// skipInBackground starts a skip and returns a function that waits for it and returns its duration.
func skipInBackground(k *fk.Cluster, d time.Duration) (wait func() time.Duration) {
	took, began := make(chan time.Duration, 1), time.Now()
	go func() {
		k.FastForward(d)
		took <- time.Since(began)
	}()
	return func() time.Duration { return <-took }
}

func eventsWith(k *fk.Cluster, text string) (n int) {
	for _, e := range k.Events(0, 10_000).Events {
		if strings.Contains(e.Cause, text) {
			n++
		}
	}
	return n
}

func TestFastForwardWaitsForShortTransaction(t *testing.T) {
	onEachClock(t, func(t *testing.T, k *fk.Cluster) {
		txn, from := beginRaw(t, k, "worker", "x"), k.Now()
		wait := skipInBackground(k, 2*time.Minute)
		time.Sleep(900 * time.Millisecond)
		txn.end(true)
		require.Equal(t, 900*time.Millisecond, wait())
		require.Equal(t, 2*time.Minute, k.Now().Sub(from), "the wait is part of the skip")
	})
}

func TestFastForwardExpiresTransactionsThatStayOpen(t *testing.T) {
	onEachClock(t, func(t *testing.T, k *fk.Cluster) {
		for i := range 3 {
			beginRaw(t, k, "worker", fmt.Sprint("x", i))
		}
		require.Zero(t, skipInBackground(k, 30*time.Second)(), "no timeout is near")
		require.Equal(t, time.Second, skipInBackground(k, 41*time.Second)(), "they share one second")
		require.Equal(t, "CompleteAbort", k.Transaction("x0").State().State)
		require.Equal(t, 3, eventsWith(k, abortedBySkip))
	})
}

func TestSkipIsNotBlamedForTimeoutThatPassedWithoutIt(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		beginRaw(t, k, "worker", "x")
		k.FastForward(time.Second)
		time.Sleep(80 * time.Second)
		require.Equal(t, 1, eventsWith(k, "its timeout of 1m0s has passed"))
		require.Zero(t, eventsWith(k, abortedBySkip))
	}, fk.Topic("orders", 1))
}

func TestFastForwardDoesNotAgeTransactionThatBeginsDuringIt(t *testing.T) {
	begins := map[string]func(*rawTxn){
		"AddPartitionsToTxn": func(x *rawTxn) { x.add("orders", 0) },
		"AddOffsetsToTxn": func(x *rawTxn) {
			x.r.Do(&kmsg.AddOffsetsToTxnRequest{Version: 3, TransactionalID: x.id, ProducerID: x.producer, ProducerEpoch: x.epoch, Group: "g"})
		},
		"TxnOffsetCommit v5": func(x *rawTxn) { // adds its partition implicitly, as in KIP-890
			x.r.Do(&kmsg.TxnOffsetCommitRequest{
				Version: 5, TransactionalID: x.id, ProducerID: x.producer, ProducerEpoch: x.epoch, Group: "g", Generation: -1,
				Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: "orders", Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{}}}},
			})
		},
	}
	onEachClock(t, func(t *testing.T, k *fk.Cluster) {
		for id, begin := range begins {
			txn := beginRaw(t, k, "worker", id)
			beginRaw(t, k, "stuck", "stuck "+id) // keeps the skip waiting, and stops it at each check
			wait := skipInBackground(k, time.Hour)
			time.Sleep(100 * time.Millisecond)
			txn.end(true)
			begin(txn)
			wait()
			require.Equal(t, "CompleteAbort", k.Transaction("stuck "+id).State().State)

			require.NoError(t, k.Broker(1).Restart()) // the coordinator replays its log
			k.FastForward(50 * time.Second)
			require.Equal(t, "Ongoing", k.Transaction(id).State().State, id)
			k.FastForward(21 * time.Second)
			require.Equal(t, "CompleteAbort", k.Transaction(id).State().State, id)
		}
	})
}

func TestFastForwardDoesNotWaitForBlockedProducer(t *testing.T) {
	t.Parallel()
	holdEnd := func(k *fk.Cluster, txn *rawTxn, conn *raw) {
		hold := k.On(fk.EndTxn).Hold()
		conn.t.Cleanup(func() { hold.Release() })
		conn.Send(&kmsg.EndTxnRequest{Version: 3, TransactionalID: txn.id, ProducerID: txn.producer, ProducerEpoch: txn.epoch})
		synctest.Wait()
	}
	for name, c := range map[string]struct {
		block func(*testing.T, *fk.Cluster)
		waits time.Duration
	}{
		"paused": {func(t *testing.T, k *fk.Cluster) {
			joinRaw(t, k, "g", "worker")
			beginRaw(t, k, "worker", "x")
			k.Group("g").Member("worker").Pause()
		}, 0},
		"paused in its group": {func(t *testing.T, k *fk.Cluster) {
			joinRaw(t, k, "g", "worker")
			beginRaw(t, k, "worker", "x")
			k.Group("g").Member("worker").Pause(fk.GroupTraffic)
		}, 0},
		"held": {func(t *testing.T, k *fk.Cluster) {
			holdEnd(k, beginRaw(t, k, "worker", "x"), dialRaw(t, k, "worker"))
		}, 0},
		"behind a held request": {func(t *testing.T, k *fk.Cluster) {
			txn := beginRaw(t, k, "worker", "x")
			holdEnd(k, &rawTxn{id: "other"}, txn.r)
		}, 0},
		"crashed": {func(t *testing.T, k *fk.Cluster) {
			app := k.Go("worker", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
			dialBroker(t, k, "worker", app.Process().Addrs()[0]).transaction("x").add("orders", 0)
			app.Crash()
		}, 0},
		"another producer with the client ID is held": {func(t *testing.T, k *fk.Cluster) {
			beginRaw(t, k, "worker", "x")
			other := beginRaw(t, k, "worker", "other")
			holdEnd(k, other, other.r)
		}, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				c.block(t, k)
				require.Equal(t, c.waits, skipInBackground(k, 71*time.Second)())
				require.Equal(t, "CompleteAbort", k.Transaction("x").State().State)
				k.ReleaseAll()
			}, fk.Topic("orders", 1))
		})
	}
}

// A skip that fails ends early. A transaction that began during it is as old as the time since then.
func TestTransactionTimesOutAfterFailedFastForward(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k, err := fk.New(fk.Topic("orders", 1), fk.InMemoryNetwork(), fk.ManualClock(time.Now()), fk.WaitLimit(time.Second))
		require.NoError(t, err)
		defer k.Close()
		txn := dialRaw(t, k, "worker").transaction("x")
		slow := joinRaw(t, k, "g", "slow") // it keeps heartbeating, and never rejoins
		second := &rawMember{raw: dialRaw(t, k, "second"), group: "g"}
		second.id = second.Do(second.join()).(*kmsg.JoinGroupResponse).MemberID
		second.Send(second.join())
		failed := make(chan error, 1)
		go func() { failed <- k.FastForward(time.Hour) }()
		time.Sleep(100 * time.Millisecond)
		txn.add("orders", 0)
		for len(failed) == 0 {
			slow.Do(slow.heartbeat())
			time.Sleep(100 * time.Millisecond)
		}
		require.ErrorContains(t, <-failed, "waits for slow")

		require.NoError(t, k.Group("g").Member("slow").Evict())
		require.NoError(t, k.Group("g").Member("second").Evict())
		require.NoError(t, k.FastForward(50*time.Second))
		require.Equal(t, "Ongoing", k.Transaction("x").State().State)
		require.NoError(t, k.FastForward(21*time.Second))
		require.Equal(t, 1, eventsWith(k, abortedBySkip))
	})
}
