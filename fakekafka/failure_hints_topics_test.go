package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// autoCreateTopic makes a client auto-create a topic with a Metadata request.
func autoCreateTopic(t *testing.T, k *fakekafka.Cluster, client, topic string) {
	t.Helper()
	r, ask := dialRaw(t, k, client), metadataOf(topic)
	ask.AllowAutoTopicCreation = true
	for r.Do(ask).(*kmsg.MetadataResponse).Topics[0].ErrorCode != 0 {
		continue // the response is sent before the topic is created
	}
}

// The failure names an open transaction with its owner and age, and the topics that a worker cannot
// write to.
func TestLagFailureNamesBlockers(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		worker := k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}})
		g.AwaitStable(t, 1)
		require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a"), fakekafka.V("b")))
		tx := dialRaw(t, k, "relay").transaction("relay-1")
		tx.add("orders", 0)
		tx.produce("orders", 0, "c")
		require.NoError(t, k.FastForward(3*time.Second))
		require.Equal(t, fakekafka.NoError, worker.Commit("orders", 0, 2))
		const open = `"relay-1" of client "relay" has been Ongoing`
		f.canceled("open/lag", open, caughtUp(g))
		f.assertion("open/require-lag", open, func(tb testing.TB) { g.RequireLag(tb, 0) })
		f.canceled("open/idle", open, k.Idle)
		require.NoError(t, k.FastForward(70*time.Second)) // past its timeout
		f.canceled("timed-out/idle", "has a lag", k.Idle)

		autoCreateTopic(t, k, "admin", "receipts.v2")
		worker1 := dialRaw(t, k, "worker-1")
		worker1.Do(metadataOf("reciepts"))
		worker1.Do(metadataOf("orders")) // its input topic gets no hint
		require.NoError(t, k.Topic("orders").SetConfig("max.message.bytes", "1"))
		worker1.Do(produceTo(t, "orders", 0))
		f.canceled("cannot-write", "MESSAGE_TOO_LARGE", caughtUp(g))
	}, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1), fakekafka.ManualClock(startTime))
}

// A client auto-creates a misspelled topic, and waits for the correct topic point that out.
func TestFailureNamesMisspelledTopic(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		autoCreateTopic(t, k, "worker-1", "oders")
		autoCreateTopic(t, k, "worker-2", "oders")
		autoCreateTopic(t, k, "worker-1", "shard-2")
		autoCreateTopic(t, k, "worker-1", "receipts")
		const created = `"oders" was created because`
		f.canceled("records", created, topicHas(k.Topic("orders"), fakekafka.InOrder(fakekafka.V("a"))))
		f.text("require-records", created, func() string {
			return fatalMessage(t, func(tb testing.TB) { k.Topic("orders").RequireRecords(tb, fakekafka.InOrder(fakekafka.V("a"))) })
		})
		k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"oders"}})
		k.Group("billing").AwaitStable(t, 1)
		k.Group("billing").AwaitLag(t, 0)
		f.assertion("require-owner", created, func(tb testing.TB) { k.Group("billing").RequireOwner(tb, "orders", 0, "worker-1") })
		require.NoError(t, k.Topic("oders").Delete())
		f.assertion("topic-deleted", `there is no topic "oders"`, func(tb testing.TB) { k.Group("billing").RequireOwner(tb, "orders", 0, "worker-1") })
	}, fakekafka.Topic("orders", 1), fakekafka.Topic("shard-1", 1))
}
