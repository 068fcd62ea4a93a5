package fakekafka_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// These tests check that a failed wait names its likely cause, such as a misspelled name or an open
// transaction.

func TestFailureNamesOpenTransaction(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("outbox", 2), fakekafka.Topic("events", 1))
	k.Join("projector", fakekafka.Member{ClientID: "p1", Topics: []string{"outbox"}})
	k.Group("projector").AwaitStable(t, 1)
	tx := dialRaw(t, k, "relay").transaction("relay-1")
	tx.add("outbox", 1)
	tx.produce("outbox", 1, "row")
	const open = `transactional.id "relay-1" of client "relay" has been Ongoing for [0-9.]+[mµ]?s: read_committed consumers are blocked in outbox-1 until it ends`
	waits := map[string]func(context.Context) error{
		"lag": func(ctx context.Context) error { return k.Group("projector").LagAtMost(ctx, 0) },
		"records": func(ctx context.Context) error {
			return k.Topic("events").Has(ctx, fakekafka.AnyOrder(fakekafka.V("row")))
		},
		"idle": k.Idle,
	}
	for what, wait := range waits {
		require.Regexp(t, open, timeoutMessage(t, wait), what)
	}
	tx.end(true)
	for what, wait := range waits {
		require.NotContains(t, timeoutMessage(t, wait), "relay-1", what)
	}
}

func TestFailureListsPartitionsOfOpenTransaction(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("Outbox", 7))
	k.Join("projector", fakekafka.Member{ClientID: "p1", Topics: []string{"Outbox"}})
	k.Group("projector").AwaitStable(t, 1)
	tx := dialRaw(t, k, "relay").transaction("relay-1")
	for p := range int32(7) {
		tx.add("Outbox", p)
	}
	tx.produce("Outbox", 1, "row")
	offsets := versioned(kmsg.NewPtrAddOffsetsToTxnRequest(), 3)
	offsets.TransactionalID, offsets.ProducerID, offsets.ProducerEpoch, offsets.Group = tx.id, tx.producer, tx.epoch, "projector"
	require.Zero(t, tx.r.Do(offsets).(*kmsg.AddOffsetsToTxnResponse).ErrorCode)
	require.Contains(t, timeoutMessage(t, k.Idle), "in Outbox-0, Outbox-1, Outbox-2, Outbox-3, Outbox-4, …, and a group's offsets are pending until it ends")
}

func TestFailureNamesOtherTopicsWithRecords(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("mails.dlq", 1), fakekafka.Topic("mail.dlq", 1), fakekafka.Topic("mails", 2), fakekafka.Topic("empty", 1))
	message := func() string {
		return timeoutMessage(t, func(ctx context.Context) error {
			return k.Topic("mails.dlq").Has(ctx, fakekafka.AnyOrder(fakekafka.V("x")))
		})
	}
	require.NoError(t, k.Topic("mails").Produce(fakekafka.V("x")))
	require.NotContains(t, message(), "in other topics") // no client has written
	dialRaw(t, k, "mailer").Do(produceTo(t, "mail.dlq", 0))
	require.Contains(t, message(), "\n    1 Produce request(s) arrived, for any topic, from \"mailer\"\n    records are in other topics: [\"mail.dlq\" \"mails\"] (here it is \"mails.dlq\": is one of them misspelled?)")
	require.NoError(t, k.Topic("mails.dlq").Produce(fakekafka.V("another")))
	require.NotContains(t, message(), "in other topics")
}

func TestCommitFailureNamesUnownedPartition(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("mails", 2), fakekafka.Topic("mail", 1))
	g := k.Group("mailer")
	committed := func() string {
		return timeoutMessage(t, func(ctx context.Context) error { return g.CommittedAt(ctx, "mails", 1, 1) })
	}
	require.NotContains(t, committed(), "it has no owner")
	k.Join("mailer", fakekafka.Member{ClientID: "a", Topics: []string{"mail"}})
	g.AwaitStable(t, 1)
	require.Contains(t, committed(), "no committed offset, of a log that ends at 0; it has no owner: a owns mail 0\n")
	k.Join("mailer", fakekafka.Member{ClientID: "b", Topics: []string{"mails"}})
	g.AwaitStable(t, 2)
	require.Contains(t, committed(), "no committed offset, of a log that ends at 0\n")
}

// A client that matches a pattern against all topics joins only once a topic matches.
func TestFailureNamesClientWaitingForPattern(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("audit.a", 1))
	all := metadataOf("")
	all.Topics = nil
	dialRaw(t, k, "tail").Do(all)
	require.Contains(t, timeoutMessage(t, stableWith(k.Group("audit"), 1)),
		"\n    client \"tail\" has sent no group request; it sent Metadata; it asked for all topics, and there are [\"audit.a\"]\n")
}

// Subtests share a cluster and number their groups, and one misspells its group. The failure names
// that group first, and the final report is short.
func TestFailureInSharedClusterNamesMisspelledGroup(t *testing.T) {
	t.Parallel()
	r := faketb.New(t)
	k := fakekafka.Start(r, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(time.Millisecond))
	for i := range 12 {
		k.Join(fmt.Sprintf("billing-%02d", i), fakekafka.Member{ClientID: fmt.Sprintf("worker-%02d", i), Topics: []string{"orders"}})
	}
	k.Join("biling-30", fakekafka.Member{ClientID: "worker-30", Topics: []string{"orders"}})
	for i := range 12 {
		require.NoError(t, k.Group(fmt.Sprintf("billing-%02d", i)).Stable(t.Context(), 1))
	}
	require.True(t, r.Stops(func() { k.Group("billing-30").AwaitStable(r, 1) }))
	require.Regexp(t, `got: no such group
    client "worker-30" has joined another group: "biling-30" \(here it is "billing-30": is one of them misspelled\?\)
    client "worker-00" has joined another group: "billing-00"
`, r.Errors())
	require.True(t, r.Stops(func() { k.Group("billing-11").AwaitStable(r, 2) }))

	k.Join("biling-30", fakekafka.Member{ClientID: "worker-03", Topics: []string{"orders"}})
	require.NoError(t, k.Group("biling-30").Stable(t.Context(), 2))
	require.NoError(t, k.Group("billing-03").Member("worker-03").Pause())
	require.ErrorContains(t, k.Group("biling-30").Member("worker-03").Pause(),
		`client "worker-03" is already paused, as a member of group "billing-03": a pause stops all clients of a client.id, whatever their group`)
	require.NoError(t, k.Group("billing-11").Rebalance())
	k.Group("billing-11").Member("worker-11").Evict()
	r.End()
	logs := strings.Join(r.Logs(), "\n")
	require.Equal(t, 8, strings.Count(logs, "classic protocol"), logs)
	require.Contains(t, r.Logs()[0], "after the failure above, group billing-11 ")
	require.Contains(t, logs, "fakekafka: … and timelines of 5 groups more: Group(id).Timeline() has each")
}

// The two processes may also have the same client ID.
func TestFailureNamesDuplicateInstanceID(t *testing.T) {
	t.Parallel()
	for _, second := range []string{"a", "b"} {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
		g := k.Group("billing")
		a := k.Join("billing", fakekafka.Member{ClientID: "a", InstanceID: "pod-1", Topics: []string{"orders"}})
		g.AwaitStable(t, 1)
		k.Join("billing", fakekafka.Member{ClientID: second, InstanceID: "pod-1", Topics: []string{"orders"}})
		require.NotContains(t, timeoutMessage(t, stableWith(g, 2)), "two processes")
		require.Equal(t, fakekafka.FencedInstanceID, a.Heartbeat())
		require.Regexp(t, `two processes have the instance id "pod-1": client "a" was fenced at \+[0-9.]+s, as client "`+second+`" has taken its place`, timeoutMessage(t, stableWith(g, 2)))
	}
}

func TestFailureNamesUnmatchedPattern(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("audit.a", 1))
	k.Join("audit", fakekafka.Member{ClientID: "tail", Protocol: fakekafka.Consumer, Regex: `audti\..*`})
	g := k.Group("audit")
	g.AwaitStable(t, 1)
	msg := timeoutMessage(t, func(ctx context.Context) error { return g.Owned(ctx, "audit.a", 0, "tail") })
	require.Contains(t, msg, "\n    tail: epoch 1, owns nothing, subscribes to /audti\\..*/\n")
	require.Contains(t, msg, "\n    tail subscribes to /audti\\..*/, which matches no topic's whole name; there are [\"__consumer_offsets\" \"audit.a\"]\n")
	require.NoError(t, k.Topic("audti.b").Create(1))
	g.AwaitOwner(t, "audti.b", 0, "tail")
	require.NotContains(t, timeoutMessage(t, func(ctx context.Context) error { return g.Owned(ctx, "audit.a", 0, "tail") }), "matches no topic")
}

func TestFailureNamesAMemberThatIgnoredARebalance(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g, m := k.Group("billing"), joinRaw(t, k, "billing", "worker")
		require.NoError(t, g.Rebalance())
		m.Do(m.heartbeat())
		time.Sleep(5 * time.Minute)
		require.Contains(t, timeoutMessage(t, stableWith(g, 1)), "never rejoined after it was told of a rebalance")
	}, fakekafka.Topic("orders", 1))
}
