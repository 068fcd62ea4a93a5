package fakekafka_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// currentTest is the test in which an example of this file runs.
var currentTest *testing.T

// TestExamples runs the examples that need a *testing.T. They have no Output comment, so go test
// would only compile them.
func TestExamples(t *testing.T) {
	for name, example := range map[string]func(){
		"Start":                    ExampleStart,
		"TopicHandle.AwaitRecords": ExampleTopicHandle_AwaitRecords,
		"Group.Lockstep":           ExampleGroup_Lockstep,
		"Cluster.Go":               ExampleCluster_Go,
		"Bubble":                   ExampleBubble,
		"Cluster.Scope":            ExampleCluster_Scope,
	} {
		t.Run(name, func(t *testing.T) {
			currentTest = t
			example()
		})
	}
}

// A test starts a cluster, writes input, and waits until the consumer has committed it. It then
// checks that the consumer leaves its group when it stops.
func ExampleStart() {
	t := currentTest // the *testing.T of your test

	k := fakekafka.Start(t, fakekafka.Topic("orders", 1)) // closed when the test ends
	k.Topic("orders").Produce(fakekafka.KV("ada", "o-1"), fakekafka.KV("bob", "o-2"))

	// Start your application here, with k.Bootstrap() as its broker address. In this example a
	// scripted member takes its place.
	worker := k.Join("billing", fakekafka.Member{ClientID: "worker", Topics: []string{"orders"}})
	g := k.Group("billing")
	g.AwaitStable(t, 1)
	worker.Commit("orders", 0, 2)

	g.AwaitLag(t, 0)
	g.RequireCommitted(t, "orders", 0, 2)

	worker.Leave() // stop your application here
	g.RequireLeft(t, "worker")
}

// Each assertion consumes the records that it matches, so the next one sees only the rest.
func ExampleTopicHandle_AwaitRecords() {
	t := currentTest // the *testing.T of your test

	k := fakekafka.Start(t, fakekafka.Topic("receipts", 3))
	receipts := k.Topic("receipts")

	// Your application would produce these.
	receipts.Produce(
		fakekafka.KV("ada", "opened"),
		fakekafka.KV("bob", `{"id": "8f3a", "status": "paid"}`),
		fakekafka.KV("ada", "paid"),
	)

	receipts.AwaitRecords(t, fakekafka.PerKey(fakekafka.KV("ada", "opened"), fakekafka.KV("ada", "paid")))
	receipts.AwaitRecords(t, fakekafka.AnyOrder(fakekafka.JSONSubset(`{"status": "paid"}`).WithKey("bob")))
	receipts.RequireNoMore(t)
}

// Members enter only when the test waits for them, so every run has the same assignments.
func ExampleGroup_Lockstep() {
	t := currentTest // the *testing.T of your test

	k := fakekafka.Start(t, fakekafka.Topic("orders", 4))
	g := k.Group("billing")
	g.Lockstep()

	// Start your consumers here. Their order does not matter.
	k.Join("billing", fakekafka.Member{ClientID: "worker-2", Topics: []string{"orders"}})
	k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}})
	g.AwaitStable(t, 2)
	g.RequireAssignment(t, fakekafka.Assignment{
		"worker-1": {"orders": {0, 1}},
		"worker-2": {"orders": {2, 3}},
	})

	g.Member("worker-2").Evict()
	g.AwaitStable(t, 1) // worker-2 tries to rejoin, but stays out
	g.RequireAssignment(t, fakekafka.Assignment{"worker-1": {"orders": {0, 1, 2, 3}}})

	g.AwaitStable(t, 2) // worker-2 returns
}

// A test crashes the application and checks what it does after a restart.
func ExampleCluster_Go() {
	t := currentTest // the *testing.T of your test

	k := fakekafka.Start(t, fakekafka.Topic("status", 1))
	status := k.Topic("status")

	app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
		// Run your application here, with p.Addrs() as its broker addresses.
		if err := status.Produce(fakekafka.V(fmt.Sprint("start ", p.Incarnation()))); err != nil {
			return err
		}
		<-ctx.Done()
		return nil
	})
	status.AwaitRecords(t, fakekafka.InOrder(fakekafka.V("start 1")))

	app.Crash() // its clients cannot flush, commit or leave their groups
	app.Restart()
	status.AwaitRecords(t, fakekafka.InOrder(fakekafka.V("start 2")))
}

// A session timeout passes in virtual time, so the test does not wait for it.
func ExampleBubble() {
	t := currentTest // the *testing.T of your test

	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		// Create your clients here, with k.DialContext as their dialer.
		k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}})
		k.Join("billing", fakekafka.Member{ClientID: "worker-2", Topics: []string{"orders"}})
		g := k.Group("billing")
		g.AwaitStable(t, 2)

		g.Member("worker-2").Pause()
		time.Sleep(time.Minute) // longer than the session timeout of 45 s
		g.RequireAssignment(t, fakekafka.Assignment{"worker-1": {"orders": {0, 1}}})
	}, fakekafka.Topic("orders", 2))
}

// Parallel tests share one cluster, and each has its own topic "orders".
func ExampleCluster_Scope() {
	t := currentTest // the *testing.T of your test

	shared := fakekafka.Start(t) // or New in TestMain
	for _, customer := range []string{"ada", "bob"} {
		t.Run(customer, func(t *testing.T) {
			t.Parallel()
			k := shared.Scope(t, fakekafka.Topic("orders", 1))

			// Handles take the short name. Give your clients k.Name("orders").
			orders := k.Topic("orders")
			orders.Produce(fakekafka.V(customer))
			orders.AwaitRecords(t, fakekafka.InOrder(fakekafka.V(customer)))
			orders.RequireNoMore(t)
		})
	}
}
