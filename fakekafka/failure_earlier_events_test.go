package fakekafka_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// copier is a member of the group billing. The test decides what it fetches and commits.
type copier struct {
	*fk.ScriptedMember
	conn *raw
}

func joinCopier(t *testing.T, k *fk.Cluster) copier {
	m := k.Join("billing", fk.Member{ClientID: "worker", Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
	conn := dialRaw(t, k, "worker")
	conn.Do(&kmsg.OffsetFetchRequest{Version: 7, Group: "billing"}) // as each client does after an assignment
	return copier{m, conn}
}

func (c copier) fetch(offset int64) {
	req := fetchFrom(0, 0, -1, "orders", 0)
	req.Topics[0].Partitions[0].FetchOffset = offset
	c.conn.Do(req)
}

// commitFriday lets a member read and commit the first order, and leave.
func commitFriday(t *testing.T, k *fk.Cluster) {
	c := joinCopier(t, k)
	k.Topic("orders").Produce(fk.V("friday"))
	c.fetch(0)
	k.Group("billing").MarkHandled("orders", 0, 0)
	require.Zero(t, c.Commit("orders", 0, 1))
	c.Leave()
	c.conn.Close()
}

var copierOptions = []fk.Option{fk.Topic("orders", 1), fk.Topic("receipts", 1), fk.Config("offsets.retention.minutes", "60")}

func TestFailureNamesWhyRecordsWereReadAgain(t *testing.T) {
	file := newFailureFile(t)
	for name, c := range map[string]struct {
		event func(*testing.T, *fk.Cluster)
		from  int64
		cause string
	}{
		"expiry": {func(_ *testing.T, k *fk.Cluster) { k.FastForward(2 * time.Hour) }, 0, "the committed offset 1 expired"},
		"reset": {func(_ *testing.T, k *fk.Cluster) { k.Group("billing").SetCommitted("orders", map[int32]int64{0: 0}) },
			0, "the committed offset 1 was set to 0 from outside the group"},
		"eviction": {func(t *testing.T, k *fk.Cluster) {
			c := joinCopier(t, k)
			k.Topic("orders").Produce(fk.V("sunday"))
			c.fetch(1)
			k.Group("billing").MarkHandled("orders", 0, 1)
			c.conn.Close()
			c.FallSilent()
			k.Group("billing").Member("worker").Evict()
		}, 1, `"worker" was evicted before it committed offset 1`},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				commitFriday(t, k)
				c.event(t, k)
				joinCopier(t, k).fetch(c.from)
				k.Group("billing").MarkHandled("orders", 0, c.from)
				receipts, once := k.Topic("receipts"), fk.AtMostOnce(fk.V("x"))
				receipts.Produce(fk.V("x"), fk.V("x"))
				f.assertion(name+"/await", c.cause, func(tb testing.TB) { receipts.AwaitRecords(tb, once) })
				f.assertion(name+"/require", c.cause, func(tb testing.TB) { receipts.RequireRecords(tb, once) })
				f.assertion(name+"/no-more", c.cause, receipts.RequireNoMore)
				f.assertion(name+"/handled", c.cause, k.Group("billing").RequireHandledOnce)
			}, copierOptions...)
		})
	}
}

func TestFailureNamesWhyRecordsWereNotRead(t *testing.T) {
	file := newFailureFile(t)
	for name, c := range map[string]struct {
		event func(*fk.Cluster)
		cause string
	}{
		"expiry": {func(k *fk.Cluster) { k.FastForward(2 * time.Hour) }, "never sent offset 1, and the committed offset 1 expired"},
		"reset": {func(k *fk.Cluster) { k.Group("billing").SetCommitted("orders", map[int32]int64{0: 2}) },
			"the committed offset 1 was set to 2 from outside the group"},
		"deletion": {func(k *fk.Cluster) { k.Topic("orders").DeleteRecords(0, 2) }, "offset 1 had been deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				commitFriday(t, k)
				k.Topic("orders").Produce(fk.V("sunday"))
				c.event(k)
				joinCopier(t, k).fetch(2)
				receipts, want := k.Topic("receipts"), fk.InOrder(fk.V("sunday"))
				f.timeout(name+"/missing", c.cause, func(ctx context.Context) error { return receipts.Has(ctx, want) })
				receipts.Produce(fk.V("monday"))
				f.assertion(name+"/other", c.cause, func(tb testing.TB) { receipts.RequireRecords(tb, want) })
			}, copierOptions...)
		})
	}
}

func TestFailureNamesATruncation(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		receipts := k.Topic("receipts")
		receipts.Produce(fk.V("friday"))
		receipts.Replica(0, receipts.Followers(0)[0]).ElectUncleanAt(0)
		f.timeout("lost", "receipts-0 lost offsets 0 to 0", func(ctx context.Context) error { return receipts.Has(ctx, fk.InOrder(fk.V("friday"))) })
	}, fk.Brokers(2), fk.Topic("receipts", 1, fk.Replicas(2)))
}

func TestFailureNamesAPastOutage(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		const outage = "broker 1 was stopped at +1.000s and started again at +4.000s"
		receipts, want := k.Topic("receipts"), fk.InOrder(fk.V("during"))
		time.Sleep(time.Second)
		k.Broker(1).RestartAfter(3 * time.Second)
		f.timeout("missing", outage, func(ctx context.Context) error { return receipts.Has(ctx, want) })
		receipts.Produce(fk.V("after"))
		f.assertion("other", outage, func(tb testing.TB) { receipts.RequireRecords(tb, want) })

		later := k.Scope(t, fk.Topic("receipts", 1)).Topic("receipts")
		require.NotContains(t, failure(t, func(tb testing.TB) { later.RequireRecords(tb, want) }), "broker 1")
	}, fk.Topic("receipts", 1))
}

func TestOrderlyHandoverExplainsNothing(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		commitFriday(t, k)
		joinCopier(t, k).fetch(1)
		k.Topic("receipts").Produce(fk.V("x"))
		require.NotContains(t, failure(t, k.Topic("receipts").RequireNoMore), "orders-0")
	}, copierOptions...)
}

func TestExpiredOffsetsStillCoverTheirRecords(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("billing")
		commitFriday(t, k)
		for range 2 { // the second time, the group is deleted without any offset
			k.FastForward(2 * time.Hour)
			require.Empty(t, k.Groups())
			c := joinCopier(t, k)
			c.fetch(1)
			g.RequireNothingSkipped(t)
			c.Leave()
			c.conn.Close()
		}
		k.Topic("orders").Produce(fk.V("sunday"))
		joinCopier(t, k).fetch(2)
		require.Contains(t, failure(t, g.RequireNothingSkipped), "1 record is skipped: the group was never sent offset 1,")
	}, copierOptions...)
}
