package fakekafka_test

import (
	"context"
	"regexp"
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
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1), fakekafka.ManualClock(startTime))
	g := k.Group("billing")
	worker := k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}})
	g.AwaitStable(t, 1)
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a"), fakekafka.V("b")))
	tx := dialRaw(t, k, "relay").transaction("relay-1")
	tx.add("orders", 0)
	tx.produce("orders", 0, "c")
	require.NoError(t, k.FastForward(3*time.Second))
	require.Equal(t, fakekafka.NoError, worker.Commit("orders", 0, 2))
	const open = `
    transactional.id "relay-1" of client "relay" has been Ongoing for 3s: read_committed consumers are blocked in orders-0 until it ends`
	const lag = "a lag of 1: orders-0: 1 (committed 2, end 3, for read_committed consumers 2, owned by worker-1)"
	wait := func(ctx context.Context) error { return g.LagAtMost(ctx, 0) }
	require.Equal(t, "fakekafka: group billing: wanted a lag of at most 0; when the wait was canceled, got: "+lag+open, canceledMessage(t, wait))
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireLag(tb, 0) }), "wanted a lag of 0; got: "+lag+open)
	require.Regexp(t, regexp.QuoteMeta("group billing has "+lag+open)+"$", canceledMessage(t, k.Idle)) // the text may first list a request that is still finishing
	require.NoError(t, k.FastForward(70*time.Second))                                                  // past its timeout
	require.NotContains(t, canceledMessage(t, k.Idle), "relay-1")

	autoCreateTopic(t, k, "admin", "receipts.v2")
	worker1 := dialRaw(t, k, "worker-1")
	worker1.Do(metadataOf("reciepts"))
	worker1.Do(metadataOf("orders")) // its input topic gets no hint
	require.NoError(t, k.Topic("orders").SetConfig("max.message.bytes", "1"))
	worker1.Do(produceTo(t, "orders", 0))
	require.Equal(t, `fakekafka: group billing: wanted a lag of at most 0; when the wait was canceled, got: a lag of 1: orders-0: 1 (committed 2, end 4, owned by worker-1)
    client "worker-1" asked for topic "reciepts": there is no topic "reciepts"; there are ["__consumer_offsets" "__transaction_state" "orders" "receipts" "receipts.v2"]; did you mean "receipts"?
    rejected batches for topic orders: 1, the last one from "worker-1" with MESSAGE_TOO_LARGE`, canceledMessage(t, wait))
}

// A client auto-creates a misspelled topic, and waits for the correct topic point that out.
func TestFailureNamesMisspelledTopic(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("shard-1", 1))
	autoCreateTopic(t, k, "worker-1", "oders")
	autoCreateTopic(t, k, "worker-2", "oders")
	autoCreateTopic(t, k, "worker-1", "shard-2")
	autoCreateTopic(t, k, "worker-1", "receipts")
	const hint = `
    topic "oders" was created because client "worker-1" asked for it; did you mean "orders"?`
	require.Equal(t, `fakekafka: wanted topic orders to hold, in order, 1 record; when the wait was canceled, got:
  - null="a"   (missing)`+hint+`
    no client has sent a Produce; requests came from "worker-1", "worker-2"`, canceledMessage(t, func(ctx context.Context) error {
		return k.Topic("orders").Has(ctx, fakekafka.InOrder(fakekafka.V("a")))
	}))
	require.Contains(t, fatalMessage(t, func(tb testing.TB) { k.Topic("orders").RequireRecords(tb, fakekafka.InOrder(fakekafka.V("a"))) }), hint)
	k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"oders"}})
	k.Group("billing").AwaitStable(t, 1)
	k.Group("billing").AwaitLag(t, 0)
	require.Contains(t, failure(t, func(tb testing.TB) { k.Group("billing").RequireOwner(tb, "orders", 0, "worker-1") }), hint)
	require.NoError(t, k.Topic("oders").Delete())
	require.NotContains(t, failure(t, func(tb testing.TB) { k.Group("billing").RequireOwner(tb, "orders", 0, "worker-1") }), "was created")
}
