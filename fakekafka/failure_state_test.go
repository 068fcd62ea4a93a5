package fakekafka_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// noDeletion is a wait that never passes and has no cause of its own.
func noDeletion(k *fk.Cluster) func(context.Context) error {
	return func(ctx context.Context) error { return k.Requests(fk.DeleteTopics).Counted(ctx, 1) }
}

func TestFailureShowsHeldRequests(t *testing.T) {
	file := newFailureFile(t)
	fetch := func(t *testing.T, k *fk.Cluster) {
		req := fetchFrom(30*time.Second, 0, -1, "orders", 0)
		req.MinBytes = 10000
		dialRaw(t, k, "app").Send(req)
	}
	for name, c := range map[string]struct {
		cause string
		send  func(*testing.T, *fk.Cluster)
	}{
		"idle-fetch": {"no client sent any", fetch},
		"minimum": {"a minimum of 10000 bytes", func(t *testing.T, k *fk.Cluster) {
			fetch(t, k)
			k.Topic("orders").Produce(fk.V("a"))
		}},
		"delay": {"blocks the Metadata", func(t *testing.T, k *fk.Cluster) {
			k.On(fk.Metadata).Delay(time.Second)
			dialRaw(t, k, "app").Send(metadataOf("orders"))
		}},
		"rebalance": {"JoinGroup during a rebalance", func(t *testing.T, k *fk.Cluster) {
			joinRaw(t, k, "billing", "slow")
			m := &rawMember{raw: dialRaw(t, k, "app"), group: "billing", instance: new("pod")}
			m.Send(m.join())
		}},
		"quota": {"a quota has muted", func(t *testing.T, k *fk.Cluster) {
			c := dialRaw(t, k, "app")
			c.Do(&kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{{
				Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "client-id", Name: new("app")}},
				Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: 5}},
			}}})
			c.Do(produceTo(t, "orders", 0))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				c.send(t, k)
				f.canceled(name, c.cause, noDeletion(k))
				time.Sleep(5 * time.Minute)
				const position = "state of app:\n        it reads orders 0 without a group" // it follows any held request
				require.NotContains(t, strings.Replace(checkNow(noDeletion(k)).Error(), position, "", 1), "state of")
			}, fk.Topic("orders", 1))
		})
	}
}

func TestFailureShowsAWriteThatWaitsForAReplica(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		k.Topic("orders").MoveLeader(0, 1)
		k.Topic("orders").Replica(0, 2).Stall()
		req := produceTo(t, "orders", 0)
		req.TimeoutMillis = 1000
		dialRaw(t, k, "app").Send(req)
		f.canceled("waiting", "until all in-sync replicas", noDeletion(k))
		time.Sleep(time.Second)
		f.canceled("timed-out", "REQUEST_TIMED_OUT", noDeletion(k))
	}, fk.Brokers(2), fk.Topic("orders", 1, fk.Replicas(2)))
}

func TestFailureShowsLatestErrors(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		a, b := dialRaw(t, k, "a"), dialRaw(t, k, "b")
		a.Do(metadataOf("late"))
		k.Topic("late").Create(1)
		a.Do(metadataOf("late"))
		require.NotContains(t, checkNow(noDeletion(k)).Error(), "state of", "the retry has succeeded")

		for _, c := range []*raw{a, b, b} {
			c.Do(produceTo(t, "small", 0))
		}
		f.canceled("equal-instances", "state of a and b:\n        Produce failed 3 times", noDeletion(k))

		a.Do(produceTo(t, "late", 0))
		a.Do(&kmsg.InitProducerIDRequest{TransactionalID: new("x"), TransactionTimeoutMillis: 3_600_000, ProducerID: -1, ProducerEpoch: -1})
		beyond := fetchFrom(0, 0, -1, "late", 0)
		beyond.Topics[0].Partitions[0].FetchOffset = 7
		b.Do(beyond)
		b.Do(&kmsg.CreateTopicsRequest{Version: 4, TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "new", NumPartitions: 1, ReplicationFactor: 3}}})
		silent := produceTo(t, "small", 0)
		silent.Acks = 0
		dialRaw(t, k, "").requireDisconnect(silent)
		text := f.canceled("every-level", "INVALID_TRANSACTION_TIMEOUT", noDeletion(k))
		require.Regexp(t, `(?s)acks=0.*INVALID_REPLICATION_FACTOR.*OFFSET_OUT_OF_RANGE.*MESSAGE_TOO_LARGE.*a later Produce`, text)
	}, fk.Topic("small", 1, fk.With("max.message.bytes", "1")))
}

func TestStateKeepsAnErrorThatAlternatesWithSuccesses(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("orders", 1))
	c := dialRaw(t, k, "app")
	for _, topic := range []string{"absent", "orders", "absent", "orders"} {
		c.Do(metadataOf(topic))
	}
	require.ErrorContains(t, checkNow(noDeletion(k)), "Metadata failed 2 times with UNKNOWN_TOPIC_OR_PARTITION")
}

func TestStateOmitsTheValueOfARejectedConfig(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("orders", 1))
	dialRaw(t, k, "app").Do(&kmsg.AlterConfigsRequest{Resources: []kmsg.AlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "orders",
		Configs: []kmsg.AlterConfigsRequestResourceConfig{{Name: "retention.ms", Value: new("secret")}},
	}}})
	text := checkNow(noDeletion(k)).Error()
	require.Contains(t, text, "INVALID_CONFIG")
	require.NotContains(t, text, "secret")
}

// sendsForever ignores a stop, and ends only after its crash.
func sendsForever(_ context.Context, p *fk.Process) error {
	jobs := make(chan int)
	context.AfterFunc(p.Context(), func() { <-jobs })
	jobs <- 1
	return nil
}

func waitsInPool(ctx context.Context, _ *fk.Process) error {
	var pool sync.WaitGroup
	for range 3 {
		pool.Go(func() { <-ctx.Done() })
	}
	pool.Wait()
	return nil
}

func TestFailureShowsGoroutines(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		tb := faketb.New(t)
		defer tb.End()
		stuck := f.start(tb).Go("a", sendsForever) // another test, with a process of the same name
		a := k.Go("a", waitsInPool)
		k.Go("b", waitsInPool)
		require.NotContains(t, f.canceled("wait", "3 goroutines are in a channel receive", noDeletion(k)), "sendsForever")
		f.canceled("exit", "state of a:", a.Exited)
		f.err("stop", "a channel send at failure_state_test.go", stuck.Stop)

		unread := checkNow(a.Exited)
		a.Stop()
		require.NotContains(t, unread.Error(), "goroutine", "only reading the text takes a profile")
	})
}

func TestFailureOfAScopeShowsOnlyItsOwnAndSharedInstances(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		k.Go("job", func(context.Context, *fk.Process) error { return nil })
		k.Go("shared", func(_ context.Context, p *fk.Process) error {
			if p.Incarnation() == 1 {
				return errors.New("bad setting")
			}
			return nil
		})
		own, other := k.Scope(t), k.Scope(t)
		own.Go("own", waitsInPool)
		other.Go("foreign", waitsInPool)
		dialRaw(t, k, "kgo").Do(produceTo(t, other.Name("foreign"), 0))
		earlier := dialRaw(t, k, "kgo")
		earlier.Do(metadataOf("foreign"))
		earlier.Close()
		dialRaw(t, k, "kgo").Do(&kmsg.ApiVersionsRequest{})
		dialRaw(t, k, "kgo").Do(produceTo(t, own.Name("own"), 0))
		time.Sleep(time.Second)
		require.NotContains(t, f.canceled("scope", "bad setting", noDeletion(own)), "foreign")
	}, fk.RestartOnError())
}

func TestFailureCountsRepeatedJoins(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		// The joins race only because another member competes for the partitions.
		k.Join("billing", fk.Member{ClientID: "resident", Topics: []string{"orders"}, Protocol: fk.Classic})
		k.Group("billing").AwaitStable(t, 1)
		visit := func() {
			for _, name := range []string{"a", "b"} {
				time.Sleep(20 * time.Millisecond)
				m := joinRaw(t, k, "billing", name)
				m.Do(&kmsg.LeaveGroupRequest{Group: "billing", MemberID: m.id})
			}
		}
		visit()
		f.canceled("once", "call Lockstep", stableWith(k.Group("billing"), 2))
		visit()
		visit()
		require.NotContains(t, f.canceled("repeated", "a and b left and joined 4 times", stableWith(k.Group("billing"), 2)), "Lockstep")
		k.Group("billing").AwaitStable(t, 1)
		visit()
		f.canceled("after-a-wait", "call Lockstep", stableWith(k.Group("billing"), 2))
	}, fk.Topic("orders", 1))
}

func TestFailureNamesATransactionWithoutOffsets(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		k.Topic("orders").Produce(fk.V("a"))
		joinRaw(t, k, "billing", "worker").Do(fetchFrom(0, 0, -1, "orders", 0))
		transact := func(client string) {
			x := dialRaw(t, k, client).transaction(client)
			x.add("receipts", 0)
			x.end(true)
		}
		transact("other")
		f.canceled("other-client", "no commit yet\n", caughtUp(k.Group("billing")))
		transact("worker")
		f.canceled("member", "a transaction without offsets", caughtUp(k.Group("billing")))
	}, fk.Topic("orders", 1), fk.Topic("receipts", 1))
}

func TestEarlyFailureSaysWhy(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		k.On(fk.Produce).Times(1).Fail(fk.NotEnoughReplicas)
		dialRaw(t, k, "app").Do(produceTo(t, "orders", 0))
		orders, first, second := k.Topic("orders"), fk.KV("ada", "1"), fk.KV("ada", "2")
		orders.Produce(second, second)
		for name, want := range map[string]fk.Expectation{
			"in-order":     fk.InOrder(first, second, second, fk.V("later")),
			"per-key":      fk.PerKey(fk.KV("bob", "1"), first, second),
			"at-most-once": fk.AtMostOnce(second),
		} {
			f.count = 0 // the entries are sorted by name
			text := f.err(name, "the wait ended early", func() error { return orders.Has(t.Context(), want) })
			require.Contains(t, text, "NOT_ENOUGH_REPLICAS")
			require.NotRegexp(t, `missing|(?s:bob.*ada)`, text)
		}
	}, fk.Topic("orders", 1))
}

func TestFailureKeepsARejectedJoinAfterASiblingHasJoined(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		m := &rawMember{raw: dialRaw(t, k, "service"), group: "billing", software: "sarama"}
		m.identify()
		m.Do(findGroup("billing"))
		join := m.join()
		join.SessionTimeoutMillis = 4000
		m.Do(join)
		m.joinAndSync()
		f.canceled("members", "Consumer.Group.Session.Timeout in sarama", stableWith(k.Group("billing"), 2))
	}, fk.Topic("orders", 1))
}

func TestTimelineSaysWhatABrokerStopDidToLeaders(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Brokers(2), fk.Topic("orders", 1, fk.Replicas(2)))
	k.Topic("orders").MoveLeader(0, 1)
	k.Broker(1).Stop()
	k.Broker(2).Stop()
	require.Regexp(t, `broker 1; a leader was elected for 1 partition\n.*broker 2; no leader is left for 1 partition\n`, k.Timeline())
}

func TestTimelineOfAScopeOmitsEventsAboutOtherScopes(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Brokers(2))
	own, other := k.Scope(t), k.Scope(t, fk.Topic("orders", 1, fk.Replicas(2)))
	other.Topic("orders").MoveLeader(0, 2)
	other.Topic("orders").MoveLeader(0, 1)
	other.Topic("orders").Replica(0, 2).Stall()
	other.On(fk.Produce).Fail(fk.NotEnoughReplicas)
	dialRaw(t, k, "app").Do(produceTo(t, other.Name("orders"), 0))
	for _, row := range []string{"is led by", "stopped replicating", "NOT_ENOUGH_REPLICAS"} {
		require.Contains(t, other.Timeline(), row)
		require.NotContains(t, own.Timeline(), row)
	}
}
