package fakekafka_test

import (
	"errors"
	"strings"
	"testing"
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
		"all rejected":            {[]fk.Record{fk.V(doc), fk.V(doc), fk.Tombstone("a")}, strip, fk.JSON(doc), "the decoder failed: no prefix", nil},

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
	out.DeleteRecords(0, -1)
	requireVerdict(t, passesSilently, "", out.RequireNoMore)
	requireVerdict(t, passesSilently, "", func(tb testing.TB) { out.RequireRecords(tb, fk.AtMostOnce(fk.V("y").On(1))) })

	out.Produce(large.On(0))
	requireVerdict(t, cannotCheck, "offset 0 of partition 0 has been deleted, and may have held a copy", out.RequireNoMore)
	out.DeleteRecords(0, -1)
	requireVerdict(t, cannotCheck, "offset 1 of partition 0 has been deleted, and may have held an unmatched record", out.RequireNoMore)
}

func TestDeletingATopicFreesItsCopies(t *testing.T) {
	t.Parallel()
	k, _ := startWithFewCopies(t)
	out, record := k.Topic("out"), fk.V(strings.Repeat("x", 10<<10))
	for range 3 {
		out.Produce(record.On(0))
		out.DeleteRecords(0, -1)
		out.RequireRecords(t, fk.AtMostOnce(record))
		out.Delete()
		out.Create(1)
	}
}

func TestDeletionsBeforeTheTestDoNotCount(t *testing.T) {
	t.Parallel()
	options := []fk.Option{fk.DataDir(t.TempDir()), fk.Topic("out", 1)}
	k := fk.Start(t, options...)
	k.Topic("out").Produce(fk.V("x"))
	k.Topic("out").DeleteRecords(0, -1)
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

	out := fk.Start(t, options...).Topic("out")
	out.DeleteRecords(0, 1)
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
	out.DeleteRecords(0, -1)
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
	out.DeleteRecords(0, -1)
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
