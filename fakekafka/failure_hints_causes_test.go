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
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		k.Join("projector", fakekafka.Member{ClientID: "p1", Topics: []string{"outbox"}})
		k.Group("projector").AwaitStable(t, 1)
		tx := dialRaw(t, k, "relay").transaction("relay-1")
		tx.add("outbox", 1)
		tx.produce("outbox", 1, "row")
		const open = `"relay-1" of client "relay" has been Ongoing`
		lag, records := caughtUp(k.Group("projector")), topicHas(k.Topic("events"), fakekafka.AnyOrder(fakekafka.V("row")))
		f.timeout("open/lag", open, lag)
		f.timeout("open/records", open, records)
		f.timeout("open/idle", open, k.Idle)
		tx.end(true)
		f.timeout("ended/lag", "no commit yet", lag)
		f.timeout("ended/records", "1 Produce request", records)
		f.timeout("ended/idle", "has a lag", k.Idle)
	}, fakekafka.Topic("outbox", 2), fakekafka.Topic("events", 1))
}

func TestFailureListsPartitionsOfOpenTransaction(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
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
		f.timeout("idle", "Outbox-4, …, and a group's offsets", k.Idle)
	}, fakekafka.Topic("Outbox", 7))
}

func TestFailureNamesOtherTopicsWithRecords(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		wait := topicHas(k.Topic("mails.dlq"), fakekafka.AnyOrder(fakekafka.V("x")))
		require.NoError(t, k.Topic("mails").Produce(fakekafka.V("x")))
		f.timeout("no-client-has-written", "no client has sent a Produce", wait)
		dialRaw(t, k, "mailer").Do(produceTo(t, "mail.dlq", 0))
		f.timeout("misspelled-topic", "records are in other topics", wait)
		require.NoError(t, k.Topic("mails.dlq").Produce(fakekafka.V("another")))
		f.timeout("topic-has-a-record", `"another"`, wait)
	}, fakekafka.Topic("mails.dlq", 1), fakekafka.Topic("mail.dlq", 1), fakekafka.Topic("mails", 2), fakekafka.Topic("empty", 1))
}

func TestCommitFailureNamesUnownedPartition(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("mailer")
		committed := func(ctx context.Context) error { return g.CommittedAt(ctx, "mails", 1, 1) }
		f.timeout("no-group", "no client has connected", committed)
		k.Join("mailer", fakekafka.Member{ClientID: "a", Topics: []string{"mail"}})
		g.AwaitStable(t, 1)
		f.timeout("unowned", "it has no owner", committed)
		k.Join("mailer", fakekafka.Member{ClientID: "b", Topics: []string{"mails"}})
		g.AwaitStable(t, 2)
		f.timeout("owned", "a log that ends at 0\n", committed)
	}, fakekafka.Topic("mails", 2), fakekafka.Topic("mail", 1))
}

// A client that matches a pattern against all topics joins only once a topic matches.
func TestFailureNamesClientWaitingForPattern(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		all := metadataOf("")
		all.Topics = nil
		dialRaw(t, k, "tail").Do(all)
		f.timeout("stable", "it asked for all topics", stableWith(k.Group("audit"), 1))
	}, fakekafka.Topic("audit.a", 1))
}

// Subtests share a cluster and number their groups, and one misspells its group. The failure names
// that group first, and the final report is short.
func TestFailureInSharedClusterNamesMisspelledGroup(t *testing.T) {
	failureScenario(t, func(t *testing.T, _ *fakekafka.Cluster, f *failures) {
		r := faketb.New(t)
		k := f.start(r, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(time.Millisecond))
		for i := range 12 {
			k.Join(fmt.Sprintf("billing-%02d", i), fakekafka.Member{ClientID: fmt.Sprintf("worker-%02d", i), Topics: []string{"orders"}})
		}
		k.Join("biling-30", fakekafka.Member{ClientID: "worker-30", Topics: []string{"orders"}})
		for i := range 12 {
			require.NoError(t, k.Group(fmt.Sprintf("billing-%02d", i)).Stable(t.Context(), 1))
		}
		f.text("stable", `has joined another group: "biling-30"`, func() string {
			require.True(t, r.Stops(func() { k.Group("billing-30").AwaitStable(r, 1) }))
			return r.Errors()
		})
		require.True(t, r.Stops(func() { k.Group("billing-11").AwaitStable(r, 2) }))

		k.Join("biling-30", fakekafka.Member{ClientID: "worker-03", Topics: []string{"orders"}})
		require.NoError(t, k.Group("biling-30").Stable(t.Context(), 2))
		require.NoError(t, k.Group("billing-03").Member("worker-03").Pause())
		f.err("second-pause", "is already paused", func() error { return k.Group("biling-30").Member("worker-03").Pause() })
		require.NoError(t, k.Group("billing-11").Rebalance())
		k.Group("billing-11").Member("worker-11").Evict()
		r.End()
		logs := strings.Join(r.Logs(), "\n")
		require.Equal(t, 8, strings.Count(logs, "classic protocol"), logs)
		require.Contains(t, r.Logs()[0], "after the failure above, group billing-11 ")
		require.Contains(t, logs, "fakekafka: … and timelines of 5 groups more: Group(id).Timeline() has each")
	})
}

// The two processes may also have the same client ID.
func TestFailureNamesDuplicateInstanceID(t *testing.T) {
	file := newFailureFile(t)
	for _, second := range []string{"a", "b"} {
		file.run(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
			g := k.Group("billing")
			a := k.Join("billing", fakekafka.Member{ClientID: "a", InstanceID: "pod-1", Topics: []string{"orders"}})
			g.AwaitStable(t, 1)
			k.Join("billing", fakekafka.Member{ClientID: second, InstanceID: "pod-1", Topics: []string{"orders"}})
			f.timeout("replaced-by-"+second, second+" (instance pod-1)", stableWith(g, 2))
			require.Equal(t, fakekafka.FencedInstanceID, a.Heartbeat())
			f.timeout("fenced-by-"+second, "two processes have the instance id", stableWith(g, 2))
		}, fakekafka.Topic("orders", 1))
	}
}

func TestFailureNamesUnmatchedPattern(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		k.Join("audit", fakekafka.Member{ClientID: "tail", Protocol: fakekafka.Consumer, Regex: `audti\..*`})
		g := k.Group("audit")
		g.AwaitStable(t, 1)
		f.timeout("no-match", "matches no topic", ownedBy(g, "audit.a", "tail"))
		require.NoError(t, k.Topic("audti.b").Create(1))
		g.AwaitOwner(t, "audti.b", 0, "tail")
		f.timeout("matches-another-topic", "owns audti.b", ownedBy(g, "audit.a", "tail"))
	}, fakekafka.Topic("audit.a", 1))
}

func TestFailureNamesAMemberThatIgnoredARebalance(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g, m := k.Group("billing"), joinRaw(t, k, "billing", "worker")
		require.NoError(t, g.Rebalance())
		m.Do(m.heartbeat())
		time.Sleep(5 * time.Minute)
		f.timeout("stable", "never rejoined", stableWith(g, 1))
	}, fakekafka.Topic("orders", 1))
}
