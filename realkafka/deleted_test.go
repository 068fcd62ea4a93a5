package realkafka_test

import (
	"cmp"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
)

func TestRequireNoMoreSaysWhatWasHidden(t *testing.T) {
	t.Parallel()
	k := start(t, fk.Topic("hidden", 1, fk.With("cleanup.policy", "compact,delete")))
	topic := k.Topic("hidden")
	producer := client(t, k, kgo.TransactionalID("hidden"), kgo.DefaultProduceTopic("hidden"))
	require.NoError(t, producer.BeginTransaction())
	require.NoError(t, producer.ProduceSync(t.Context(), kgo.KeyStringRecord("a", "1")).FirstErr())
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	require.ErrorContains(t, topic.Has(ctx, fk.AnyOrder()), "offset 0 is beyond the last stable offset, and may yet be committed")

	require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryCommit))
	topic.AwaitCount(t, 1)
	require.Empty(t, outcome(t, topic.RequireNoMore), "a marker is not a deleted record")

	topic.Produce(fk.KV("b", "1"))
	topic.DeleteRecords(0, -1)
	require.Empty(t, outcome(t, topic.RequireNoMore), "the test itself has deleted the record")
	topic.Produce(fk.KV("b", "1"))
	topic.RequireRecords(t, fk.AtMostOnce(fk.KV("b", "1")))

	topic.Produce(fk.KV("c", "1"))
	deleted, err := kadm.NewClient(client(t, k)).DeleteRecords(t.Context(), kadm.OffsetsList{{Topic: "hidden", At: -1}}.Offsets())
	require.NoError(t, cmp.Or(err, deleted.Error()))
	const hidden = "offset 4 of partition 0 has been deleted, and may have held an unmatched record"
	require.Contains(t, outcome(t, topic.RequireNoMore), hidden)
	topic.Produce(fk.KV("d", "1"))
	topic.DeleteRecords(0, -1)
	require.Contains(t, outcome(t, topic.RequireNoMore), hidden)
}

// The cleaner of a real cluster cannot be run on demand, so this test connects to an embedded one.
func TestRequireNoMoreAfterCompaction(t *testing.T) {
	embedded := fk.Start(t, fk.Topic("prices", 1, fk.With("cleanup.policy", "compact")))
	t.Setenv(realkafka.EnvBootstrap, embedded.Bootstrap())
	embedded.Topic("prices").Produce(fk.KV("a", "1"), fk.KV("b", "1"), fk.KV("b", "2"))
	embedded.Topic("prices").Compact()
	topic := start(t).Topic("prices")
	topic.AwaitCount(t, 2)
	require.Contains(t, outcome(t, topic.RequireNoMore), "offset 1 of partition 0 has been deleted")
}

func TestRequireNoMoreBeforeAndAfterCompaction(t *testing.T) {
	embedded := fk.Start(t, fk.Topic("prices", 1, fk.With("cleanup.policy", "compact")))
	t.Setenv(realkafka.EnvBootstrap, embedded.Bootstrap())
	topic := start(t).Topic("prices")
	embedded.Topic("prices").Produce(fk.KV("a", "1"), fk.KV("b", "1"))
	topic.AwaitCount(t, 2)
	require.Empty(t, outcome(t, topic.RequireNoMore))

	embedded.Topic("prices").Produce(fk.KV("a", "2"), fk.KV("a", "3"))
	embedded.Topic("prices").Compact()
	topic.AwaitCount(t, 1)
	require.Contains(t, outcome(t, topic.RequireNoMore), "offset 2 of partition 0 has been deleted")
}

func TestPerKeyKnowsWhetherItsTopicHasGrown(t *testing.T) {
	t.Parallel()
	topic := start(t, fk.Topic("spread", 2)).Topic("spread")
	topic.Produce(fk.KV("a", "1").On(0), fk.KV("a", "2").On(1))
	check := func(tb testing.TB) { topic.RequireRecords(tb, fk.PerKey(fk.KV("a", "1"), fk.KV("a", "2"))) }
	require.Contains(t, outcome(t, check), `the key "a" is in partitions 0 and 1`)
	topic.AddPartitions(1)
	require.Contains(t, outcome(t, check), "partitions may have been added in between")
}

// Retention or the application can delete records between the requests for the log start and the records.
func TestRecordsAreDeletedDuringARead(t *testing.T) {
	remote, k := faulty(t, fk.Topic("t", 1))
	remote.Topic("t").Produce(fk.V("a"), fk.V("b"), fk.V("c"))
	remote.Group("g").SetCommitted("t", map[int32]int64{0: 0})
	deleteAtNextFetch := func(before int64) {
		remote.On(fk.Fetch).Times(1).Before(func(*fk.Call) { remote.Topic("t").DeleteRecords(0, before) })
	}
	deleteAtNextFetch(1)
	require.Len(t, k.Topic("t").Records(), 2)
	deleteAtNextFetch(2)
	k.Group("g").RequireLag(t, 1)
}
