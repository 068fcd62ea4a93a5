package quickstart

import (
	"context"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

var (
	order    = fakekafka.KV("ada", `{"id":"o-1","cents":1200}`)
	receipt  = fakekafka.JSON(`{"order":"o-1","paid":1200}`).WithKey("ada")
	order2   = fakekafka.KV("bob", `{"id":"o-2","cents":500}`)
	receipt2 = fakekafka.JSON(`{"order":"o-2","paid":500}`).WithKey("bob")

	options = []fakekafka.Option{
		fakekafka.Topic("orders", 2), fakekafka.Topic("receipts", 1), fakekafka.Topic("dead-letters", 1),
	}
)

func startCluster(t *testing.T) *fakekafka.Cluster {
	return fakekafka.Start(t, options...)
}

func startWorker(k *fakekafka.Cluster, name string, env ...string) *fakekafka.App {
	return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
		return Run(ctx, getenv(p, env...))
	})
}

func getenv(p *fakekafka.Process, env ...string) func(string) string {
	vars := map[string]string{"KAFKA_BROKERS": p.Bootstrap()}
	for _, entry := range env {
		key, value, _ := strings.Cut(entry, "=")
		vars[key] = value
	}
	return func(key string) string { return vars[key] }
}

func TestReceipt(t *testing.T) {
	t.Parallel()
	k := startCluster(t)
	g, receipts := k.Group("billing"), k.Topic("receipts")
	startWorker(k, "worker")
	g.AwaitFetching(t)

	k.Topic("orders").Produce(order)
	receipts.AwaitRecords(t, fakekafka.InOrder(receipt))
	g.AwaitLag(t, 0)
	receipts.RequireNoMore(t)

	k.Topic("orders").Produce(order2) // a second batch
	receipts.AwaitRecords(t, fakekafka.InOrder(receipt2))
	g.AwaitLag(t, 0)
	receipts.RequireNoMore(t)
}

func TestRebalance(t *testing.T) {
	t.Parallel()
	k := startCluster(t)
	g, receipts := k.Group("billing"), k.Topic("receipts")
	g.Lockstep()
	g.LeaveTogether()
	a := startWorker(k, "a")
	startWorker(k, "b")
	g.AwaitStable(t, 2)
	g.RequireOwner(t, "orders", 0, "a")
	k.Topic("orders").Produce(order.On(1)) // b has worked before the rebalance
	receipts.AwaitRecords(t, fakekafka.InOrder(receipt))
	g.AwaitLag(t, 0)

	a.Stop()
	g.RequireLeft(t, "a")
	g.AwaitStable(t, 1)
	g.RequireOwner(t, "orders", 0, "b")
	k.Topic("orders").Produce(order2.On(0))
	receipts.AwaitRecords(t, fakekafka.InOrder(receipt2))
}

func TestShutdown(t *testing.T) {
	t.Parallel()
	k := startCluster(t)
	g := k.Group("billing")
	writes := k.On(fakekafka.Produce).Hold()
	worker := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
		context.AfterFunc(ctx, writes.Release) // when the shutdown begins
		return Run(ctx, getenv(p))
	})
	k.Topic("orders").Produce(order)
	writes.Await(t) // the service is writing the receipt

	worker.Stop()
	k.Topic("receipts").RequireRecords(t, fakekafka.InOrder(receipt))
	g.RequireLag(t, 0) // it committed
	g.RequireLeft(t, "worker")
}

func TestCrash(t *testing.T) {
	t.Parallel()
	k := startCluster(t)
	writes := k.On(fakekafka.Produce).Hold()
	worker := startWorker(k, "worker")
	k.Topic("orders").Produce(order)
	writes.Await(t)

	worker.Crash() // no flush, no commit, no LeaveGroup
	writes.Release()
	worker.Restart()
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt))
}
