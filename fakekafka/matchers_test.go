package fakekafka_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// topicWith returns a topic of one partition that holds these records.
func topicWith(t testing.TB, records ...fk.Record) *fk.TopicHandle {
	t.Helper()
	topic := fk.Start(t, fk.Topic("o", 1)).Topic("o")
	require.NoError(t, topic.Produce(records...))
	return topic
}

func diffOf(t *testing.T, topic *fk.TopicHandle, e fk.Expectation) string {
	t.Helper()
	return fatalMessage(t, func(tb testing.TB) { topic.RequireRecords(tb, e) })
}

func TestMatchers(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 200)
	short := fk.Where("short", func(r fk.Record) bool { return len(r.Value) < 2 })
	for _, c := range []struct {
		want, good, bad fk.Record
		diff            string
	}{
		{fk.JSON(`{"a":100,"b":[0.5]}`), fk.KV("k", `{"b":[5e-1], "a":100.0}`), fk.V(`{"a":100,"b":[0.5],"c d":1}`), `$["c d"]: want nothing, got 1`},
		{fk.JSON(`9007199254740993`), fk.V(`9007199254740993`), fk.V(`9007199254740992`), `$: want 9007199254740993, got 9007199254740992`},
		{fk.JSON(`null`), fk.V(`null`), fk.Tombstone("k"), "tombstone"},
		{fk.JSON(`{}`), fk.JSON(`{}`), fk.V(`{}}`), "not JSON"},
		{fk.JSON(`1`).WithKey("a"), fk.KV("a", "1"), fk.KV("b", "1"), `+ "b"="1"`},
		{fk.JSONSubset(`{"i":[{"s":"a"}]}`), fk.V(`{"id":7,"i":[{"s":"a","n":1}]}`), fk.V(`{"i":[{"s":"b"}]}`), `$.i[0].s: want "a", got "b"`},
		{fk.JSONSubset(`{"a":null}`), fk.V(`{"a":null}`), fk.V(`{}`), `$.a: want null, got nothing`},
		{fk.JSONSubset(`[1]`), fk.V(`[1]`), fk.V(`[1,2]`), `$[1]: want nothing, got 2`},
		{fk.JSONSubset(`{"a":1}`), fk.V(`{"a":1}`), fk.V(`{"a":{"b":[]}}`), `$.a: want 1, got {"b":[]}`},
		{fk.V("1").AnyKey(), fk.KV("k", "1"), fk.KV("k", "2"), `- <any>="1"`},
		{fk.V("1"), fk.V("1"), fk.KV("k", "1"), "AnyKey() accepts any key"},
		{fk.AnyRecord().HasHeader("a", "1"), fk.V("").With("trace", "x").With("a", "1"), fk.V("").With("a", "2"), `missing header {a: "1"}`},
		{fk.V("").With("a", "1"), fk.V("").With("a", "1"), fk.V("").With("a", "1").With("trace", "x"), "HasHeader allows other headers"},
		{short, fk.V("1"), fk.V("12"), `"short" is false`},
		{fk.V(long + "A"), fk.V(long + "A"), fk.V(long + "B"), `value differs at byte 200: want …"xxxxxxxxxxxxxxxxA", got …"xxxxxxxxxxxxxxxxB"`},
		{fk.V(`{"s":"PAID"}`), fk.V(`{"s":"PAID"}`), fk.V(`{"s":"OPEN"}`), `$.s: want "PAID", got "OPEN"`},
		{fk.V(`{"a":1}`), fk.V(`{"a":1}`), fk.V(`{"a": 1}`), "equal as JSON"},
	} {
		for _, expect := range []func(...fk.Record) fk.Expectation{fk.InOrder, fk.AnyOrder, fk.AtLeastOnce} {
			topicWith(t, c.good).RequireRecords(t, expect(c.want))
			require.Contains(t, diffOf(t, topicWith(t, c.bad), expect(c.want)), c.diff)
		}
	}
}

func TestInvalidMatchersFailAtOnce(t *testing.T) {
	t.Parallel()
	topic := topicWith(t)
	require.ErrorContains(t, topic.Has(t.Context(), fk.AtMostOnce(fk.JSON(`{`))), "is invalid: the value is not JSON")
	require.ErrorContains(t, topic.Has(t.Context(), fk.AnyOrder(fk.Where("x", nil))), "is nil")
	require.ErrorContains(t, topic.Has(t.Context(), fk.PerKey(fk.JSON(`1`))), "add WithKey")
	_, err := topic.Take(t.Context(), -1)
	require.ErrorContains(t, err, "negative")

	rec := faketb.New(t)
	defer rec.End()
	require.ErrorContains(t, topicWith(rec).Produce(fk.JSONSubset(`{}`)), "cannot be produced")
}

func TestAwaitMatchesReturnsRecordsInExpectedOrder(t *testing.T) {
	t.Parallel()
	got := topicWith(t, fk.V("a"), fk.V("b")).AwaitMatches(t, fk.AnyOrder(fk.AnyRecord(), fk.V("a")))
	require.Equal(t, `[null="b" null="a"]`, fmt.Sprint(got))
}

func TestAwaitCount(t *testing.T) {
	t.Parallel()
	topic := topicWith(t, fk.V("a"))
	go func() { _ = topic.Produce(fk.V("b"), fk.V("c")) }()
	got := topic.AwaitCount(t, 2)
	require.Equal(t, `[null="a" null="b"]`, fmt.Sprint(got))
	got[0].Value[0] = 'x'
	require.Equal(t, "a", string(topic.Records()[0].Value), "the caller gets a copy")

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := topic.Take(ctx, 2)
	require.ErrorIs(t, err, context.Canceled)
	require.ErrorContains(t, err, "1 record\n    null=\"c\"")
}

func TestConcurrentAssertionsMatchEachRecordOnce(t *testing.T) {
	t.Parallel()
	topic := topicWith(t)
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() { topic.AwaitCount(t, 1) })
		wg.Go(func() { _ = topic.Produce(fk.V("x")) })
	}
	wg.Wait()
	topic.RequireNoMore(t)
}

func TestPredicateMayCallTheCluster(t *testing.T) {
	t.Parallel()
	topic := topicWith(t, fk.V("ping"))
	topic.AwaitRecords(t, fk.AnyOrder(fk.Where("pong", func(r fk.Record) bool {
		return string(r.Value) == "pong" || topic.Produce(fk.V("pong")) != nil
	})))
}

func TestDecode(t *testing.T) {
	t.Parallel()
	topic := topicWith(t, fk.V("7"), fk.V("8"), fk.V("x"))
	asMap := topic.Decode(func(v []byte) (any, error) {
		n, err := strconv.Atoi(string(v))
		return map[string]int{"n": n}, err
	}).ReadUncommitted()
	require.Contains(t, diffOf(t, asMap, fk.InOrder(fk.JSON(`{"n":6}`))), "$.n: want 6, got 7")
	asMap.RequireRecords(t, fk.InOrder(fk.JSON(`{"n":7}`)))
	topic.Decode(func(v []byte) (any, error) { return fmt.Appendf(nil, "[%s]", v), nil }).RequireRecords(t, fk.InOrder(fk.JSON(`[8]`)))
	require.Contains(t, diffOf(t, asMap, fk.InOrder(fk.JSON(`{"n":0}`))), "the decoder failed: strconv.Atoi")
	require.NoError(t, topic.Produce(fk.V("9")))
	asMap.Decode(nil).RequireRecords(t, fk.AnyOrder(fk.V("x"), fk.JSON(`9`)))
}

func TestAtLeastOnce(t *testing.T) {
	t.Parallel()
	a, b := fk.V("a"), fk.V("b")
	topic := topicWith(t, a, b, a)
	require.Contains(t, diffOf(t, topic, fk.AtLeastOnce(a, b, b)), `- null="b"   (missing)`)
	require.Len(t, topic.AwaitMatches(t, fk.AtLeastOnce(b, a)), 3)
	require.NoError(t, topic.Produce(b))
	topic.RequireNoMore(t)
	require.NoError(t, topic.Produce(fk.V("c")))
	require.Contains(t, fatalMessage(t, topic.RequireNoMore), "1 record:\n    null=\"c\"")
}

func TestAtMostOnce(t *testing.T) {
	t.Parallel()
	a, b := fk.V("a"), fk.V("b")
	topic := topicWith(t, a)
	topic.RequireRecords(t, fk.AtMostOnce(a, b))
	require.NoError(t, topic.Produce(b))
	topic.RequireNoMore(t)
	require.NoError(t, topic.Produce(a))
	require.Contains(t, fatalMessage(t, topic.RequireNoMore), "an earlier AtMostOnce no longer holds")
	require.ErrorContains(t, topic.Has(t.Context(), fk.AtMostOnce(a)), "1 duplicate\n  + null=\"a\"   (partition 0 offset 2)")
	topic.RequireRecords(t, fk.AtMostOnce(a, a))
}

func TestPartitionField(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 3), fk.Topic("copy", 1))
	topic := k.Topic("o")
	topic.Produce(fk.Record{Value: []byte("a"), Partition: 2})
	read := topic.Records()[0]
	require.EqualValues(t, 2, read.Partition)

	changed := read
	changed.Partition = 1
	for _, want := range []fk.Record{{Value: read.Value, Partition: 1}, {Value: read.Value, Timestamp: read.Timestamp, Partition: 1}, changed} {
		require.Contains(t, failure(t, func(tb testing.TB) { topic.RequireRecords(tb, fk.InOrder(want)) }),
			"the Partition field of expected record 1 requires partition 1; leave it 0 to accept any")
	}
	topic.RequireRecords(t, fk.InOrder(fk.Record{Value: read.Value, Partition: 2}))

	tb := faketb.New(t)
	small := fk.Start(tb, fk.Topic("o", 1)).Topic("o")
	require.ErrorContains(t, small.Produce(fk.Record{Partition: 3}), "no partition 3; it has 1; the record's Partition field chooses it, so leave that 0")
	require.NotContains(t, small.Produce(fk.Record{}.On(3)).Error(), "Partition field")
	tb.End()

	// A record that was read brings no partition with it.
	k.Topic("copy").Produce(read, read)
	k.Topic("copy").RequireRecords(t, fk.InOrder(read, read.At(time.Time{})))

	// Nor does one whose Partition the test has cleared.
	read.Partition = 0
	topic.Produce(read.On(1))
	require.Contains(t, failure(t, func(tb testing.TB) { topic.RequireRecords(tb, fk.AtMostOnce(read)) }), "at most once")
}

func TestOffsetField(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1), fk.Topic("copy", 1))
	topic := k.Topic("o")
	at := func(offset int64) fk.Record { return fk.Record{Value: []byte("a"), Offset: offset} }
	topic.Produce(at(5), at(5), at(5), at(5)) // at the offsets 0 to 3
	read := topic.Records()[3]

	changed := read
	changed.Offset = 7
	for _, expect := range []func(...fk.Record) fk.Expectation{fk.InOrder, fk.PerKey, fk.AnyOrder, fk.AtLeastOnce} {
		for _, want := range []fk.Record{at(7), changed} {
			require.Contains(t, failure(t, func(tb testing.TB) { topic.RequireRecords(tb, expect(want)) }),
				"the Offset field requires offset 7; leave it 0 to accept any")
		}
	}
	require.ErrorContains(t, topic.Has(t.Context(), fk.AtMostOnce(at(1))), "a duplicate has another offset, so leave the Offset field 0")
	require.ErrorContains(t, topic.Has(t.Context(), fk.AtMostOnce(at(0))), "3 duplicates")
	require.ErrorContains(t, topic.Has(t.Context(), fk.AtMostOnce(read)), "duplicates")

	require.Contains(t, failure(t, func(tb testing.TB) { topic.RequireRecords(tb, fk.AnyOrder(at(2), at(2))) }), "1 of 2 matched")
	var offsets []int64
	for _, r := range topic.AwaitMatches(t, fk.AnyOrder(at(2), at(0), at(1))) {
		offsets = append(offsets, r.Offset)
	}
	require.Equal(t, []int64{2, 0, 1}, offsets)
	topic.RequireRecords(t, fk.InOrder(at(3)))

	// A record that was read brings no offset with it.
	k.Topic("copy").Produce(read, read)
	k.Topic("copy").RequireRecords(t, fk.InOrder(read, read.At(time.Time{})))
}
