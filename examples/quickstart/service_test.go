package quickstart

import (
	"context"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

var (
	order   = fakekafka.KV("ada", `{"id":"o-1","cents":1200}`)
	receipt = fakekafka.JSON(`{"order":"o-1","paid":1200}`).WithKey("ada")
)

func startCluster(t *testing.T) *fakekafka.Cluster {
	return fakekafka.Start(t, fakekafka.Topic("orders", 2),
		fakekafka.Topic("receipts", 1), fakekafka.Topic("dead-letters", 1))
}

func startWorker(k *fakekafka.Cluster, name string, env ...string) *fakekafka.App {
	return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
		vars := map[string]string{"KAFKA_BROKERS": p.Bootstrap()}
		for _, entry := range env {
			key, value, _ := strings.Cut(entry, "=")
			vars[key] = value
		}
		return Run(ctx, func(key string) string { return vars[key] })
	})
}

func TestReceipt(t *testing.T) {
	k := startCluster(t)
	g := k.Group("billing")
	startWorker(k, "worker")
	g.AwaitFetching(t)

	k.Topic("orders").Produce(order)
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt))
	g.AwaitLag(t, 0)
	k.Topic("receipts").RequireNoMore(t)
}

func TestRebalance(t *testing.T) {
	k := startCluster(t)
	g := k.Group("billing")
	g.Lockstep()
	g.LeaveTogether()
	a := startWorker(k, "a")
	startWorker(k, "b")
	g.AwaitStable(t, 2)
	g.RequireOwner(t, "orders", 0, "a")

	a.Stop()
	g.AwaitStable(t, 1)
	g.RequireOwner(t, "orders", 0, "b")
	k.Topic("orders").Produce(order.On(0))
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt))
}

func TestCrash(t *testing.T) {
	k := startCluster(t)
	writes := k.On(fakekafka.Produce).Drop()
	worker := startWorker(k, "worker")
	k.Topic("orders").Produce(order)
	writes.AwaitCount(t, 1) // the service is trying to write

	worker.Crash() // no flush, no commit, no LeaveGroup
	writes.Remove()
	worker.Restart()
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt))
}

func TestShutdown(t *testing.T) {
	k := startCluster(t)
	g := k.Group("billing")
	running := func(c *fakekafka.Call) bool { return !c.Process.Stopping() }
	commits := k.On(fakekafka.OffsetCommit).From("worker").When(running).Drop()
	worker := startWorker(k, "worker")
	k.Topic("orders").Produce(order)
	commits.AwaitCount(t, 1)

	worker.Stop()
	k.Topic("receipts").RequireRecords(t, fakekafka.InOrder(receipt))
	g.RequireLag(t, 0)  // it committed
	g.AwaitStable(t, 0) // it left the group
}
