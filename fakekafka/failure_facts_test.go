package fakekafka_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func fetchAt(topic string, partition int32, offset int64) *kmsg.FetchRequest {
	req := fetchFrom(0, 0, -1, topic, partition)
	req.Topics[0].Partitions[0].FetchOffset = offset
	return req
}

func TestFailureShowsReadersWithoutAGroup(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		receipt := func(ctx context.Context) error { return k.Topic("receipts").Has(ctx, fk.InOrder(fk.V("a"))) }
		orders, c := k.Topic("orders"), dialRaw(t, k, "reader")
		orders.Produce(fk.V("a").On(3))
		c.Do(fetchFrom(0, 0, -1, "orders", 0, 1, 2))
		c.Do(fetchAt("orders", 3, 1))
		x := dialRaw(t, k, "shop").transaction("shop")
		x.add("orders", 0)
		x.produce("orders", 0, "b")
		x.end(true)
		require.NotContains(t, f.canceled("late-start", "started at offset 1, after earlier records", receipt), "other topics")
		c.Do(fetchAt("orders", 0, 0))
		f.canceled("marker", "offset 1 holds only a transaction marker", receipt)

		orders.Produce(fk.V("c").On(3))
		c.Close()
		time.Sleep(time.Second)
		require.NotContains(t, checkNow(receipt).Error(), "state of")
		dialRaw(t, k, "reader").Do(fetchAt("orders", 3, 2))
		f.canceled("second-start", "started at offset 2", receipt)
	}, fk.Topic("orders", 4), fk.Topic("receipts", 1))
}

func TestStateOmitsMembersAndTheReadersOfOtherScopes(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("orders", 1), fk.Topic("rates", 1))
	m := joinRaw(t, k, "billing", "worker")
	dialRaw(t, k, "its-fetcher").Do(fetchAt("orders", 0, 0))
	require.NotContains(t, checkNow(noDeletion(k)).Error(), "without a group")
	m.Do(fetchAt("orders", 0, 0))
	require.NotContains(t, checkNow(noDeletion(k)).Error(), "state of worker")

	own, other := k.Scope(t), k.Scope(t)
	own.Go("a", waitsInPool)
	dialBroker(t, k, "kgo", other.Go("a", waitsInPool).Process().Bootstrap()).Do(fetchAt("rates", 0, 0))
	require.NotContains(t, checkNow(noDeletion(own)).Error(), "without a group")
	require.Contains(t, checkNow(noDeletion(other)).Error(), "rates 0 without a group")
}

func TestFailureShowsARequestThatItsClientGaveUp(t *testing.T) {
	file := newFailureFile(t)
	for name, c := range map[string]struct {
		cause string
		send  func(*testing.T, *fk.Cluster, *raw)
	}{
		"join": {"JoinGroup had waited 2s", func(t *testing.T, k *fk.Cluster, c *raw) {
			joinRaw(t, k, "billing", "slow")
			c.Send((&rawMember{raw: c, group: "billing", instance: new("pod")}).join())
		}},
		"delay": {"Produce had waited 2s", func(t *testing.T, k *fk.Cluster, c *raw) {
			k.On(fk.Produce).Delay(time.Minute)
			c.Send(produceTo(t, "orders", 0))
		}},
		"pipelined": {"Produce had waited at most", func(t *testing.T, k *fk.Cluster, c *raw) {
			k.On(fk.Produce).Delay(time.Minute)
			c.Send(produceTo(t, "orders", 0))
			c.Send(produceTo(t, "orders", 0))
		}},
		"minimum": {"Fetch had waited 2s", func(t *testing.T, k *fk.Cluster, c *raw) {
			k.Topic("orders").Produce(fk.V("a"))
			req := fetchFrom(30*time.Second, 0, -1, "orders", 0)
			req.MinBytes = 10000
			c.Send(req)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				k.Go("app", func(_ context.Context, p *fk.Process) error {
					if p.Incarnation() > 1 {
						return nil
					}
					conn := dialBroker(t, k, "client", p.Bootstrap())
					defer conn.Close()
					c.send(t, k, conn)
					time.Sleep(2 * time.Second)
					return errors.New("i/o timeout")
				}).AwaitExit(t)
				f.canceled(name, c.cause, noDeletion(k))
			}, fk.Topic("orders", 1), fk.RestartOnError())
		})
	}
}

func TestStateOmitsARequestThatAStopOrCrashHasEnded(t *testing.T) {
	t.Parallel()
	for _, end := range []func(*fk.App){func(a *fk.App) { a.Stop() }, (*fk.App).Crash} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			k.On(fk.Metadata).Delay(time.Minute)
			app := k.Go("app", func(ctx context.Context, p *fk.Process) error {
				c := dialBroker(t, k, "client", p.Bootstrap())
				defer c.Close()
				c.Send(metadataRequest())
				<-ctx.Done()
				return nil
			})
			time.Sleep(time.Second)
			end(app)
			time.Sleep(time.Second)
			require.NotContains(t, checkNow(noDeletion(k)).Error(), "had waited")
		})
	}
}

// joinAsPod joins as a static member that subscribes to topics. As a leader, it assigns only orders-0.
func joinAsPod(t *testing.T, k *fk.Cluster, client string, topics ...string) *rawMember {
	m := &rawMember{raw: dialRaw(t, k, client), group: "billing", instance: new("pod")}
	m.Do(findGroup("billing"))
	m.joinWith(topics...)
	return m
}

func (m *rawMember) joinWith(topics ...string) {
	req := m.join()
	req.Protocols[0].Metadata, _ = assignors.EncodeSubscription(assignors.Subscription{Topics: topics, Generation: -1}, 3)
	joined := m.Do(req).(*kmsg.JoinGroupResponse)
	require.Zero(m.t, joined.ErrorCode)
	m.id, m.generation = joined.MemberID, joined.Generation
	m.Do(m.sync())
}

func TestFailureNamesAChangedStaticSubscription(t *testing.T) {
	const fact = "another subscription"
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		g := k.Group("billing")
		k.Topic("refunds").Produce(fk.V("r"))
		joinAsPod(t, k, "v1", "orders")
		joinAsPod(t, k, "v2", "orders", "refunds")
		f.canceled("fetching", fact, g.Fetching)
		require.NotContains(t, f.canceled("lag", fact, caughtUp(g)), "leaves it out")

		k.Topic("late").Create(1)
		joinAsPod(t, k, "v3", "orders", "late")
		require.NotContains(t, f.canceled("new-topic", fact, g.Fetching), "metadata refresh")

		joinAsPod(t, k, "rollback", "orders")
		require.NotContains(t, canceledMessage(t, g.Fetching), fact)
		joinAsPod(t, k, "v2", "orders", "refunds").joinWith("orders", "refunds") // the leader starts a rebalance
		require.NotContains(t, f.canceled("rebalanced", "leaves it out", caughtUp(g)), fact)
	}, fk.Topic("orders", 1), fk.Topic("refunds", 1))
}

func TestStaticSubscriptionIsComparedWithTheStoredOne(t *testing.T) {
	t.Parallel()
	dir := fk.DataDir(t.TempDir())
	k, err := fk.New(dir, fk.Topic("orders", 1), fk.Topic("refunds", 1))
	require.NoError(t, err)
	joinAsPod(t, k, "v1", "orders")
	k.Close()
	k = fk.Start(t, dir)
	joinAsPod(t, k, "v1", "orders")
	require.NotContains(t, canceledMessage(t, k.Group("billing").Fetching), "another subscription")
	joinAsPod(t, k, "v2", "orders", "refunds")
	require.Contains(t, canceledMessage(t, k.Group("billing").Fetching), "another subscription")
}

func TestFailureNamesAHeldHeartbeat(t *testing.T) {
	file := newFailureFile(t)
	for name, block := range map[string]func(*fk.Cluster){
		"hold":  func(k *fk.Cluster) { k.Group("billing").Hold(fk.Beat) },
		"delay": func(k *fk.Cluster) { k.On(fk.Heartbeat).Delay(time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				m := joinRaw(t, k, "billing", "m")
				for range 3 {
					m.Do(m.heartbeat())
					time.Sleep(time.Second)
				}
				block(k)
				defer k.ReleaseAll()
				m.Send(m.heartbeat())
				time.Sleep(30 * time.Second)
				text := f.canceled(name, "the test blocks the heartbeats of m", stableWith(k.Group("billing"), 0))
				require.NotContains(t, text, "not sending")
			}, fk.Topic("orders", 1))
		})
	}
}
