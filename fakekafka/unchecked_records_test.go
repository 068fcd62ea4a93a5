package fakekafka_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

func requireVerdict(t *testing.T, want recordVerdict, fragment string, assertion func(testing.TB)) {
	t.Helper()
	got, text := verdictOf(t, assertion)
	require.Equal(t, want, got, text)
	require.Contains(t, text, fragment)
}

func TestAtMostOnceThatMatchesNothing(t *testing.T) {
	t.Parallel()
	const doc, prefix = `{"id":7}`, "\x00\x00\x00\x00\x2a"
	strip := func(value []byte) (any, error) {
		if text, ok := strings.CutPrefix(string(value), prefix); ok {
			return []byte(text), nil
		}
		return nil, errors.New("no prefix")
	}
	const printable = "\n$0b1c7d52-93aa-4f0e-8c11-5e2f6a7b8c9d" // field 1, with 36 bytes
	at := time.Now()
	never := func(fk.Record) bool { return false }
	unreachable := func(fk.Record) bool { panic("the predicate got a record with another key") }
	for name, c := range map[string]struct {
		written []fk.Record
		decode  func([]byte) (any, error)
		want    fk.Record
		cause   string     // "" if it passes
		fixed   *fk.Record // follows the remedy, and finds the duplicate
	}{
		"null key expected":       {[]fk.Record{fk.KV("a", "x"), fk.KV("a", "x")}, nil, fk.V("x"), "differs only in its key", new(fk.V("x").AnyKey())},
		"null key written":        {[]fk.Record{fk.V("x"), fk.V("x")}, nil, fk.KV("a", "x"), "differs only in its key", nil},
		"misspelled key":          {[]fk.Record{fk.KV("a", doc), fk.KV("a", doc)}, nil, fk.JSON(doc).WithKey("A"), "differs only in its key", new(fk.JSON(doc).WithKey("a"))},
		"encoded key":             {[]fk.Record{fk.KV(prefix+"a", "x"), fk.KV(prefix+"a", "y")}, nil, fk.AnyRecord().WithKey("a"), "the key at partition 0 offset 0 looks encoded", nil},
		"timestamp":               {[]fk.Record{fk.V("x").At(at), fk.V("x").At(at.Add(time.Second))}, nil, fk.V("x").At(at), "offset 1 is a duplicate except for its timestamp", new(fk.V("x").At(at).At(time.Time{}))},
		"tracing header":          {[]fk.Record{fk.V("x").With("a", "b").With("trace", "1"), fk.V("x").With("a", "b").With("trace", "2")}, nil, fk.V("x").With("a", "b"), "offset 1 is a duplicate except for its other headers", new(fk.V("x").HasHeader("a", "b"))},
		"encoded value":           {[]fk.Record{fk.V(prefix + doc), fk.V(prefix + doc)}, nil, fk.JSON(doc), "no schema registry reads it", nil},
		"encoded value, and text": {[]fk.Record{fk.V(prefix + "x"), fk.V(prefix + "x")}, nil, fk.V("x"), "no schema registry reads it", nil},
		"binary value":            {[]fk.Record{fk.V("\x08\x07"), fk.V("\x08\x07")}, nil, fk.JSON(doc), "looks binary", new(fk.V("\x08\x07"))},
		"printable Protobuf":      {[]fk.Record{fk.V(printable), fk.V(printable)}, nil, fk.JSON(doc), "looks binary", new(fk.V(printable))},
		"repeated after another":  {[]fk.Record{fk.KV("b", "x"), fk.KV("a", "x"), fk.KV("c", "x"), fk.KV("a", "x")}, nil, fk.KV("A", "x"), "offset 3 differs only in its key", new(fk.KV("a", "x"))},
		"other whitespace":        {[]fk.Record{fk.V(doc), fk.V(doc)}, nil, fk.V(`{"id": 7}`), "the values are equal as JSON", new(fk.JSON(doc))},
		"missing field":           {[]fk.Record{fk.V(doc), fk.V(doc)}, nil, fk.JSON(`{}`), "$.id", new(fk.JSONSubset(`{}`))},
		"misspelled value":        {[]fk.Record{fk.V("x"), fk.V("y"), fk.V("x")}, nil, fk.V("X"), "offset 2 repeats the one at partition 0 offset 0", new(fk.V("x"))},
		"misspelled, and traced":  {[]fk.Record{fk.V("x").With("trace", "1"), fk.V("x").With("trace", "2")}, nil, fk.V("X"), "offset 1 repeats", new(fk.V("x"))},
		"misspelled header":       {[]fk.Record{fk.V("x").With("id", "a"), fk.V("x").With("id", "a")}, nil, fk.V("x").HasHeader("ID", "a"), "missing header", new(fk.V("x").HasHeader("id", "a"))},
		"wrong key, any value":    {[]fk.Record{fk.KV("a", "x"), fk.KV("a", "x")}, nil, fk.AnyRecord().WithKey("A"), "offset 1 repeats", new(fk.AnyRecord().WithKey("a"))},
		"wrong partition":         {[]fk.Record{fk.V("x"), fk.V("x")}, nil, fk.V("x").On(1), "offset 1 repeats", new(fk.V("x").On(0))},
		"wrong predicate":         {[]fk.Record{fk.V("x"), fk.V("x")}, nil, fk.Where("never", never), `"never" is false`, nil},
		"all rejected":            {[]fk.Record{fk.V(doc), fk.V(doc), fk.Tombstone("a")}, strip, fk.JSON(doc), "the decoder failed: no prefix", nil},

		"one value, other keys":  {[]fk.Record{fk.KV("a", "x"), fk.KV("", "x"), fk.V("x")}, nil, fk.KV("a", "y"), "", nil},
		"other IDs in a header":  {[]fk.Record{fk.V("x").With("id", "a"), fk.V("x").With("id", "b")}, nil, fk.V("x").HasHeader("id", "c"), "", nil},
		"other IDs, predicate":   {[]fk.Record{fk.V("x").With("id", "a"), fk.V("x").With("id", "b")}, nil, fk.Where("never", never), "", nil},
		"one record with a key":  {[]fk.Record{fk.KV("a", "x"), fk.KV("a", "y")}, nil, fk.V("x"), "", nil},
		"one record without key": {[]fk.Record{fk.V("x"), fk.V("y")}, nil, fk.KV("a", "x"), "", nil},
		"one at another time":    {[]fk.Record{fk.V("x").At(at.Add(time.Second)), fk.V("y")}, nil, fk.V("x").At(at), "", nil},
		"one with more headers":  {[]fk.Record{fk.V("x").With("a", "b").With("trace", "1"), fk.V("x").With("a", "c")}, nil, fk.V("x").With("a", "b"), "", nil},
		"one binary value":       {[]fk.Record{fk.V("\x08\x07")}, nil, fk.JSON(doc), "", nil},
		"some rejected":          {[]fk.Record{fk.V("poison"), fk.V(prefix + `{"id":8}`)}, strip, fk.JSON(doc), "", nil},
		"decoded":                {[]fk.Record{fk.V(prefix + doc)}, strip, fk.JSON(doc), "", nil},
		"empty topic":            {nil, strip, fk.JSON(doc), "", nil},
		"only tombstones":        {[]fk.Record{fk.Tombstone("a")}, strip, fk.JSON(doc), "", nil},
		"other values":           {[]fk.Record{fk.V("text"), fk.V(`{"id":8}`)}, nil, fk.JSON(doc), "", nil},
		"only text":              {[]fk.Record{fk.V("text\n")}, nil, fk.JSON(doc), "", nil},
		"other encoded bytes":    {[]fk.Record{fk.V(prefix + "y")}, nil, fk.V(prefix + "x"), "", nil},
		"other keys":             {[]fk.Record{fk.KV("b", "x"), fk.KV("c", "x")}, nil, fk.KV("a", "x"), "", nil},
		"other values of a key":  {[]fk.Record{fk.KV("b", `{"id":7,"n":1}`), fk.KV("b", `{"id":7,"n":2}`)}, nil, fk.JSONSubset(doc).WithKey("a"), "", nil},
		"other tombstones":       {[]fk.Record{fk.Tombstone("b"), fk.Tombstone("b")}, nil, fk.Tombstone("a"), "", nil},
		"empty value":            {[]fk.Record{fk.V("")}, nil, fk.JSON(doc), "", nil},
		"its own key too":        {[]fk.Record{fk.KV("b", "x"), fk.KV("b", "x"), fk.KV("a", "x")}, nil, fk.KV("a", "x"), "", nil},
		"any value":              {[]fk.Record{fk.KV("b", "x"), fk.KV("b", "y")}, nil, fk.AnyRecord().WithKey("a"), "", nil},
		"predicate":              {[]fk.Record{fk.KV("b", "x")}, nil, fk.V("x").Where("unreachable", unreachable), "", nil},
	} {
		t.Run(name, func(t *testing.T) {
			topic := fk.Start(t, fk.Topic("out", 1)).Topic("out")
			topic.Produce(c.written...)
			if c.decode != nil {
				topic = topic.Decode(c.decode)
			}
			want := cannotCheck
			if c.cause == "" {
				want = passesSilently
			}
			requireVerdict(t, want, c.cause, func(tb testing.TB) { topic.RequireRecords(tb, fk.AtMostOnce(c.want)) })
			if c.fixed != nil {
				requireVerdict(t, failsTheTest, "1 duplicate", func(tb testing.TB) { topic.RequireRecords(tb, fk.AtMostOnce(*c.fixed)) })
			}
		})
	}
}

func TestAtMostOnceBesideTheDuplicatesOfAnotherRecord(t *testing.T) {
	t.Parallel()
	absent, other := fk.V("absent"), fk.V("other")
	for name, c := range map[string]struct {
		then func(*fk.Cluster, *fk.TopicHandle)
		want recordVerdict
	}{
		"unmatched": {func(*fk.Cluster, *fk.TopicHandle) {}, cannotCheck},
		"expired":   {func(k *fk.Cluster, _ *fk.TopicHandle) { k.FastForward(8 * 24 * time.Hour) }, cannotCheck},
		"matched":   {func(_ *fk.Cluster, out *fk.TopicHandle) { out.AwaitCount(t, 2) }, passesSilently},
		"cleared":   {func(_ *fk.Cluster, out *fk.TopicHandle) { out.DeleteRecords(0, -1) }, passesSilently},
		"accepted before they arrive": {func(_ *fk.Cluster, out *fk.TopicHandle) {
			out.RequireRecords(t, fk.AtLeastOnce(other))
			out.Produce(other, other)
		}, passesSilently},
		"one expected record matches": {func(_ *fk.Cluster, out *fk.TopicHandle) { out.Produce(fk.V("present")) }, passesSilently},
	} {
		k := fk.Start(t, fk.Topic("out", 1))
		out := k.Topic("out")
		out.Produce(other, other)
		c.then(k, out)
		got, text := verdictOf(t, func(tb testing.TB) { out.AwaitRecords(tb, fk.AtMostOnce(absent, fk.V("present"))) })
		require.Equal(t, c.want, got, "%s: %s", name, text)
	}
}

// The first case has shown that its expected record can match, although no copy is left.
func TestEarlierAtMostOnceAfterTheTestHasClearedTheTopic(t *testing.T) {
	t.Parallel()
	out := fk.Start(t, fk.Topic("out", 1)).Topic("out")
	first, second := fk.KV("a", "paid"), fk.KV("b", "paid")
	out.Produce(first)
	out.RequireRecords(t, fk.AtMostOnce(first, fk.V("refunded")))
	out.DeleteRecords(0, -1)

	out.Produce(second, second)
	out.RequireRecords(t, fk.AtLeastOnce(second))
	out.RequireNoMore(t)
	out.Produce(first, first)
	requireVerdict(t, failsTheTest, "an earlier AtMostOnce no longer holds", out.RequireNoMore)
}

// deleteAsInstance deletes records as a service does.
func deleteAsInstance(t *testing.T, k *fk.Cluster, topic string, partition int32, before int64) {
	t.Helper()
	app := k.Go("janitor", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
	conn := dialBroker(t, k, "janitor", app.Process().Addrs()[0])
	conn.deleteRecords(topic, partition, before)
	conn.Close()
	app.Stop()
}

func TestRequireNoMoreAfterRetention(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("lost", 1), fk.Topic("seen", 1), fk.Topic("kept", 1, fk.With("retention.ms", "-1")))
	for name, matched := range map[string]int{"lost": 1, "seen": 2, "kept": 1} {
		k.Topic(name).Produce(fk.V("x"), fk.V("x"))
		k.Topic(name).AwaitCount(t, matched)
	}
	k.FastForward(8 * 24 * time.Hour)
	requireVerdict(t, failsTheTest, "offset 1, deleted", k.Topic("lost").RequireNoMore)
	requireVerdict(t, passesSilently, "", k.Topic("seen").RequireNoMore)
	requireVerdict(t, failsTheTest, "1 record", k.Topic("kept").RequireNoMore)
}

// MaxMemory lowers the bound on the copies of deleted records to 16 KiB.
func startWithFewCopies(t *testing.T) (_ *fk.Cluster, tooLarge fk.Record) {
	return fk.Start(t, fk.Topic("out", 2), fk.MaxMemory(1<<20)), fk.V(strings.Repeat("x", 17<<10))
}

func TestDeletionsBeyondTheBound(t *testing.T) {
	t.Parallel()
	k, large := startWithFewCopies(t)
	out := k.Topic("out")
	out.Produce(large.On(0))
	out.RequireRecords(t, fk.AtMostOnce(large))
	deleteAsInstance(t, k, "out", 0, -1)
	requireVerdict(t, passesSilently, "", out.RequireNoMore)
	requireVerdict(t, passesSilently, "", func(tb testing.TB) { out.RequireRecords(tb, fk.AtMostOnce(fk.V("y").On(1))) })

	out.Produce(large.On(0))
	requireVerdict(t, cannotCheck, "offset 0 of partition 0 has been deleted, and may have held a copy", out.RequireNoMore)
	deleteAsInstance(t, k, "out", 0, -1)
	requireVerdict(t, cannotCheck, "offset 1 of partition 0 has been deleted, and may have held an unmatched record", out.RequireNoMore)
}

func TestDeletionsOfTheTestNeedNoCopies(t *testing.T) {
	t.Parallel()
	k, large := startWithFewCopies(t)
	out := k.Topic("out")
	out.SetConfig("cleanup.policy", "compact,delete")
	large = large.WithKey("a").On(0)
	out.Produce(large, large)
	out.DeleteRecords(0, -1)
	out.RequireNoMore(t)

	out.Produce(large.WithKey("b"), large, large)
	out.Compact()
	out.DeleteRecords(0, -1)
	requireVerdict(t, cannotCheck, "offset 3 of partition 0 has been deleted", out.RequireNoMore)
}

// An unclean election truncates whole batches, so it can reuse an offset below the log start.
func TestReusedOffsetIsNoLongerCleared(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Brokers(2), fk.Topic("out", 1, fk.Replicas(2)), fk.MaxMemory(1<<20))
	out := k.Topic("out")
	out.Produce(fk.V("a"), fk.V("b"))
	out.DeleteRecords(0, 1)
	out.Replica(0, out.Followers(0)[0]).ElectUncleanAt(1)
	require.Zero(t, out.EndOffset(0))
	out.Produce(fk.V(strings.Repeat("x", 17<<10)))
	k.FastForward(8 * 24 * time.Hour)
	requireVerdict(t, cannotCheck, "offset 0 of partition 0 has been deleted", out.RequireNoMore)
}

func TestDuplicateThatIsDeletedBeforeItsCommit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testDuplicateThatIsDeletedBeforeItsCommit)
}

func testDuplicateThatIsDeletedBeforeItsCommit(t *testing.T) {
	k := fk.Start(t, fk.InMemoryNetwork(), fk.Topic("out", 1))
	out := k.Topic("out")
	out.Produce(fk.V("x"))
	out.RequireRecords(t, fk.AtMostOnce(fk.V("x")))
	writeInTransaction(t, k, "out", 1, fk.V("x"))
	out.ReadUncommitted().AwaitCount(t, 1)
	deleteAsInstance(t, k, "out", 0, -1)
	requireVerdict(t, cannotCheck, "offset 1 is in an open transaction", out.RequireNoMore)
	endTransaction(t, k, "out", 0, 1, true)
	requireVerdict(t, failsTheTest, "an earlier AtMostOnce no longer holds", out.RequireNoMore)
}

func TestDeletingATopicFreesItsCopies(t *testing.T) {
	t.Parallel()
	k, _ := startWithFewCopies(t)
	out, record := k.Topic("out"), fk.V(strings.Repeat("x", 10<<10))
	for range 3 {
		out.Produce(record.On(0))
		k.FastForward(8 * 24 * time.Hour)
		require.Len(t, out.AwaitMatches(t, fk.AtMostOnce(record)), 1)
		out.Delete()
		out.Create(1)
	}
}

func TestDeletionsBeforeTheTestDoNotCount(t *testing.T) {
	t.Parallel()
	options := []fk.Option{fk.DataDir(t.TempDir()), fk.Topic("out", 1)}
	k := fk.Start(t, options...)
	k.Topic("out").Produce(fk.V("x"))
	deleteAsInstance(t, k, "out", 0, -1)
	k.Close()

	k = fk.Start(t, options...)
	out := k.Topic("out")
	out.RequireNoMore(t)
	out.Produce(fk.V("x"))
	require.NoError(t, core.Of(k).Embedded().Meta.EmptyTopic("out"))
	out.RequireNoMore(t)
	out.Produce(fk.V("x"))
	out.RequireRecords(t, fk.AtMostOnce(fk.V("x")))
}

func TestDeletionOfARestoredRecordCounts(t *testing.T) {
	t.Parallel()
	options := []fk.Option{fk.DataDir(t.TempDir()), fk.Topic("out", 1), fk.MaxMemory(1 << 20)}
	k, large := fk.Start(t, options...), fk.V(strings.Repeat("x", 17<<10))
	k.Topic("out").Produce(large, large)
	k.Close()

	k = fk.Start(t, options...)
	out := k.Topic("out")
	deleteAsInstance(t, k, "out", 0, 1)
	requireVerdict(t, cannotCheck, "offset 0 of partition 0 has been deleted", func(tb testing.TB) { out.RequireRecords(tb, fk.AtMostOnce(large)) })
}

func TestRecordsThatDoNotFitAtTheStartDoNotCount(t *testing.T) {
	t.Parallel()
	options := []fk.Option{fk.DataDir(t.TempDir()), fk.Topic("out", 1)}
	k := fk.Start(t, options...)
	for range 40 {
		k.Topic("out").Produce(fk.V(strings.Repeat("x", 64<<10)))
	}
	k.Close()

	out := fk.Start(t, append(options, fk.MaxMemory(1<<20))...).Topic("out")
	left := len(out.Records())
	require.Less(t, left, 40)
	out.AwaitCount(t, left)
	out.RequireNoMore(t)
}

// startImpatient returns a cluster for assertions that wait for a transaction that never ends.
func startImpatient(t *testing.T) *fk.Cluster {
	return fk.Start(t, fk.Topic("out", 1), fk.WaitLimit(10*time.Millisecond))
}

func TestUserCodeGetsNoUncommittedRecord(t *testing.T) {
	t.Parallel()
	k := startImpatient(t)
	writeInTransaction(t, k, "out", 1, fk.V("draft"))
	out := k.Topic("out").Decode(func([]byte) (any, error) { panic("decoder") })
	want := fk.AtMostOnce(fk.JSON(`1`), fk.Where("any", func(fk.Record) bool { panic("predicate") }))
	requireVerdict(t, cannotCheck, "offset 0 is in an open transaction", func(tb testing.TB) { out.RequireRecords(tb, want) })
}

func TestDuplicateThatAtLeastOnceAllows(t *testing.T) {
	t.Parallel()
	k := startImpatient(t)
	out := k.Topic("out")
	empty := func(tb testing.TB) { out.RequireRecords(tb, fk.AnyOrder()) }
	out.Produce(fk.V("x"))
	out.RequireRecords(t, fk.AtLeastOnce(fk.V("x")))
	out.Produce(fk.V("x"))
	requireVerdict(t, passesSilently, "", empty)
	k.FastForward(8 * 24 * time.Hour)
	require.Empty(t, out.Records())
	requireVerdict(t, passesSilently, "", out.RequireNoMore)

	writeInTransaction(t, k, "out", 1, fk.V("x"))
	requireVerdict(t, passesSilently, "", out.RequireNoMore)
	writeInTransaction(t, k, "out", 1, fk.V("y"))
	requireVerdict(t, cannotCheck, "offset 3 is in an open transaction", out.RequireNoMore)
	endTransaction(t, k, "out", 0, 1, true)
	requireVerdict(t, failsTheTest, "expecting 0 records is the same as RequireNoMore", empty)
}

func TestEarlierPredicateGetsNoUncommittedRecord(t *testing.T) {
	t.Parallel()
	k := startImpatient(t)
	out := k.Topic("out")
	out.Produce(fk.V("x"))
	out.RequireRecords(t, fk.AtLeastOnce(fk.Where("committed", func(r fk.Record) bool {
		require.Zero(t, r.Offset)
		return true
	})))
	writeInTransaction(t, k, "out", 1, fk.V("x"))
	requireVerdict(t, cannotCheck, "offset 1 is in an open transaction", out.RequireNoMore)
}

func TestRequireNoMoreAfterManyDeletedMarkers(t *testing.T) {
	t.Parallel()
	const transactions = 4097
	k := fk.Start(t, fk.Topic("out", 1))
	for range transactions {
		writeInTransaction(t, k, "out", 1, fk.V("x"))
		endTransaction(t, k, "out", 0, 1, true)
	}
	out := k.Topic("out")
	out.AwaitCount(t, transactions)
	deleteAsInstance(t, k, "out", 0, -1)
	out.RequireNoMore(t)
}

func TestContextFormsReturnWhatTheyCannotCheck(t *testing.T) {
	t.Parallel()
	out := fk.Start(t, fk.Topic("out", 1)).Topic("out")
	out.Produce(fk.KV("a", "x"), fk.KV("a", "x"))
	require.ErrorContains(t, out.Has(t.Context(), fk.AtMostOnce(fk.V("x"))), "cannot check")
	_, err := out.Take(t.Context(), 0)
	require.ErrorContains(t, err, "expecting 0 records is the same as RequireNoMore")
}

func TestPerKeyWithASpreadKey(t *testing.T) {
	t.Parallel()
	first, second := fk.KV("a", "1"), fk.KV("a", "2")
	const spread = `the key "a" is in partitions 0 and 1, so no consumer receives its records in order`
	start := func(options ...fk.Option) *fk.Cluster { return fk.Start(t, append(options, fk.Topic("out", 2))...) }
	perKey := func(out *fk.TopicHandle, records ...fk.Record) func(testing.TB) {
		return func(tb testing.TB) { out.AwaitRecords(tb, fk.PerKey(records...)) }
	}

	out := start().Topic("out")
	out.Produce(first.On(0), second.On(1), fk.V("1").On(0), fk.V("2").On(1))
	requireVerdict(t, failsTheTest, spread+"; give the producer a partitioner", perKey(out, first, second))
	requireVerdict(t, failsTheTest, spread, perKey(out, second, first))
	requireVerdict(t, passesSilently, "", perKey(out, fk.V("1"), fk.V("2")))
	requireVerdict(t, passesSilently, "", perKey(out, first))
	requireVerdict(t, passesSilently, "", perKey(out, second))

	// A data directory does not store whether a topic has grown.
	dir := fk.DataDir(t.TempDir())
	k := start(dir)
	k.Topic("out").Produce(first.On(0), second.On(1))
	k.Close()
	requireVerdict(t, cannotCheck, spread, perKey(start(dir).Topic("out"), first, second))
}
