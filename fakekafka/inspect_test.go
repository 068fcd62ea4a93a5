package fakekafka_test

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func scannedOffsets(t *testing.T, records iter.Seq2[fakekafka.LogRecord, error]) (offsets []int64) {
	t.Helper()
	for r, err := range records {
		require.NoError(t, err)
		offsets = append(offsets, r.Offset)
	}
	return offsets
}

func TestScanAgreesWithRecords(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("t", 1, fakekafka.With("cleanup.policy", "compact,delete")))
	topic := k.Topic("t")
	for i := range 150 {
		key := fmt.Sprint(i)
		if i > 30 && i < 120 {
			key = "compacted"
		}
		topic.Produce(fakekafka.KV(key, "a"), fakekafka.KV(key+"b", "b"))
	}
	topic.Compact()
	topic.DeleteRecords(0, 5) // inside a batch
	for _, from := range []int64{math.MinInt64, 0, 5, 6, 61, 150, 298, 299, 300, math.MaxInt64} {
		var forward, backward []int64
		for _, r := range topic.Records() {
			if r.Offset >= from {
				forward = append(forward, r.Offset)
			}
			if r.Offset <= from {
				backward = slices.Insert(backward, 0, r.Offset)
			}
		}
		require.Equal(t, forward, scannedOffsets(t, topic.Scan(0, from)), "from %d", from)
		require.Equal(t, backward, scannedOffsets(t, topic.ScanBackward(0, from)), "back from %d", from)
	}
}

func TestScanYieldsCopiesAndAllowsWrites(t *testing.T) {
	t.Parallel()
	topic := fakekafka.Start(t, fakekafka.Topic("t", 1)).Topic("t")
	topic.Produce(fakekafka.V("a"))
	for r := range topic.Scan(0, 0) {
		r.Value[0] = 'b'
		topic.Produce(r.Record)
	}
	topic.RequireRecords(t, fakekafka.InOrder(fakekafka.V("a"), fakekafka.V("b")))
	topic.RequireNoMore(t)

	var last error
	for _, last = range topic.Scan(7, 0) {
	}
	require.ErrorContains(t, last, "7")
}

func TestListingsOfTopicsAndGroups(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	require.Empty(t, k.Groups())
	k.Topic("orders").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(0), fakekafka.V("c").On(1))
	m := k.Join("g", fakekafka.Member{ClientID: "w", Topics: []string{"orders"}})
	k.Group("g").AwaitStable(t, 1)
	m.Commit("orders", 0, 1)

	topics := k.Topics()
	require.Len(t, topics, 2)
	require.True(t, topics[0].Internal)
	require.Equal(t, fakekafka.PartitionInfo{Partition: 1, Leader: 1, LastStable: 1, EndOffset: 1, Bytes: 69}, topics[1].Partitions[1])
	_, err := k.Topic("order").Describe()
	require.ErrorContains(t, err, `"orders"`)

	g := k.Groups()[0]
	require.Equal(t, []fakekafka.PartitionLag{
		{Topic: "orders", Partition: 0, Committed: 1, EndOffset: 2, Lag: 1},
		{Topic: "orders", Partition: 1, Committed: -1, EndOffset: 1, Lag: 1},
	}, g.LagByPartition())
	g.Member("w").Pause()
	require.Equal(t, []string{"w"}, k.PausedClients())
	g.Member("w").Resume()
	require.Empty(t, k.PausedClients())
}

func TestEventsKeepTheirNumbersWhenHistoryIsDropped(t *testing.T) {
	t.Parallel()
	const n = 5000
	k := fakekafka.Start(t, fakekafka.MaxMemory(1<<20))
	before := k.Events(0, -1).Total
	for i := range time.Duration(n) {
		k.FastForward(i)
	}
	page := k.Events(0, 700)
	require.Positive(t, page.First)
	require.Len(t, page.Events, 700)
	for ; len(page.Events) > 0; page = k.Events(page.Next, 700) {
		for i, e := range page.Events {
			require.Equal(t, fakekafka.EventTimeMoved, e.Kind)
			require.Contains(t, e.Cause, time.Duration(page.First-before+int64(i)).String())
		}
	}
	require.Equal(t, before+n, page.Next)
	require.Equal(t, page, k.Events(math.MaxInt64, math.MaxInt))
}

func TestParseNames(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]fakekafka.API{"Fetch": fakekafka.Fetch, " OFFSET_COMMIT": fakekafka.OffsetCommit, "anyapi": fakekafka.AnyAPI} {
		got, err := fakekafka.ParseAPI(name)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	code, err := fakekafka.ParseErrorCode("NotLeaderOrFollower")
	require.NoError(t, err)
	require.Equal(t, fakekafka.NotLeaderOrFollower, code)
	_, err = fakekafka.ParseAPI("Consume")
	require.ErrorContains(t, err, `unknown API "Consume"`)
	_, err = fakekafka.ParseErrorCode("")
	require.ErrorContains(t, err, "unknown error")
}
