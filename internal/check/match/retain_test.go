package match

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// partitions is a Source that counts the records that it has handed out.
type partitions struct {
	records [][]Record
	scanned int
}

func (s *partitions) add(p int, key, value string) {
	s.records[p] = append(s.records[p], Record{Key: []byte(key), Value: []byte(value), Partition: int32(p), Offset: int64(len(s.records[p]))})
}

func (*partitions) Revision(string) uint64 { return 0 }

func (s *partitions) Extent(string) (e Extent, _ error) {
	for _, records := range s.records {
		e.Partitions = append(e.Partitions, Offsets{End: int64(len(records))})
	}
	return e, nil
}

func (s *partitions) ScanHistory(topic string, p int32, from int64, yield func(*Record) bool) error {
	return s.Scan(topic, p, from, yield)
}

func (*partitions) Deleted(string, map[int32]int64, bool) (map[int32][]Span, error) { return nil, nil }

func (s *partitions) Scan(_ string, p int32, from int64, yield func(*Record) bool) error {
	for _, r := range s.records[p][from:] {
		if s.scanned++; !yield(&r) {
			break
		}
	}
	return nil
}

// memory rejects a search that holds more than its limit.
type memory struct {
	limit    int
	capacity int64
}

func (m memory) Capacity() int64 { return m.capacity }

func (m memory) Meter() func(int) error {
	return func(bytes int) error {
		if bytes > m.limit {
			return errors.New("no room")
		}
		return nil
	}
}

func topicOf(s *partitions, m memory) Topic {
	return Topic{Source: s, Tracker: new(Tracker), Name: "t", Memory: m}
}

func kv(key, value string) Pattern { return Pattern{Key: []byte(key), Value: []byte(value)} }

func TestSearchHoldsLittleOfALargeTopic(t *testing.T) {
	const n = 20_000 // 5 MiB by their size
	s := &partitions{records: make([][]Record, 2)}
	for range n {
		s.add(0, "other", "v")
	}
	s.add(1, "k", "last")
	for _, c := range []struct {
		kind    Kind
		pattern Pattern
		want    string // in the diff, or "" if the expectation holds
	}{
		{AnyOrder, kv("k", "last"), ""},
		{AnyOrder, kv("other", "v"), ""},
		{AnyOrder, kv("k", "absent"), "  + … and 19981 more"},
		{PerKey, kv("k", "last"), ""},
		{PerKey, kv("absent", "v"), "(missing)"},
		{PerKey, kv("other", "absent"), "(missing or out of order)"},
		{InOrder, kv("other", "v"), ""},
		{InOrder, kv("k", "last"), "    … and 19980 more\n    (InOrder reads one partition after another"},
		{AtLeastOnce, kv("k", "last"), ""},
		{AtLeastOnce, kv("other", "v"), "cannot check: no room"},
		{AtMostOnce, kv("k", "last"), ""},
		{AtMostOnce, kv("other", "v"), "    19999 duplicates\n"},
	} {
		search := topicOf(s, memory{limit: 1 << 20}).Search(Expectation{Kind: c.kind, Patterns: []Pattern{c.pattern}})
		accepted, ok := search.Step()
		if require.Equal(t, c.want == "", ok, "%s %s", c.kind, &c.pattern); ok {
			require.Len(t, accepted, 1)
			require.True(t, c.pattern.Value[0] == accepted[0].Value[0])
		} else {
			require.Contains(t, search.Diff(), c.want)
		}
	}

	topic := topicOf(s, memory{limit: 1 << 20})
	s.scanned = 0
	_, ok := topic.Search(Expectation{Kind: Count, N: 3}).Step()
	require.True(t, ok)
	require.Equal(t, 3, s.scanned)

	search := topic.Search(Expectation{Kind: Count, N: n - 10})
	_, ok = search.Step()
	require.False(t, ok)
	require.True(t, search.Final(), "more records do not make room")

	rest := topic.Search(Expectation{Kind: NoMore})
	rest.Step()
	require.Equal(t, 19998, rest.Unmatched(), "a search without room marks nothing")
	require.Regexp(t, `^.*offset 3\)\n(?s:.*)… and 19978 more$`, rest.Diff())
}

func TestDiffOfLargeRecordsComparesFewer(t *testing.T) {
	s, e := &partitions{records: make([][]Record, 1)}, Expectation{Kind: InOrder}
	for i := range 10 {
		s.add(0, "k", strings.Repeat("x", 1000))
		e.Patterns = append(e.Patterns, kv("k", fmt.Sprint(i)))
	}
	search := topicOf(s, memory{1 << 20, 3000 * diffShare}).Search(e)
	_, ok := search.Step()
	require.False(t, ok)
	require.Equal(t, 8, strings.Count(search.Diff(), "not compared"))
	require.NotContains(t, search.Diff(), "missing")
}

func TestTrimmingChangesNoResult(t *testing.T) {
	rng, passed := rand.New(rand.NewPCG(1, 2)), map[Kind]int{}
	kinds := []Kind{InOrder, PerKey, AnyOrder, AtLeastOnce, AtMostOnce, Count}
	letter := func() string { return string(rune('a' + rng.IntN(2))) }
	for i := range 3000 {
		e := Expectation{Kind: kinds[i%len(kinds)]}
		if e.Kind == Count {
			e.N = 3
		} else {
			e.Patterns = []Pattern{kv(letter(), letter()), kv(letter(), letter())}
		}
		require.NoError(t, e.compile(nil))
		whole, trimmed := newEvaluation(e), newEvaluation(e)
		trimmed.diffBytes = 1
		for offset := range int64(12) {
			r := Record{Key: []byte(letter()), Value: []byte(letter()), Partition: rng.Int32N(3), Offset: offset}
			whole.add(new(r))
			trimmed.add(new(r))
			trimmed.trim()
			want, holds := whole.result()
			got, ok := trimmed.result()
			require.Equal(t, holds, ok)
			require.Equal(t, len(whole.records), len(trimmed.records)+trimmed.omitted)
			if ok {
				passed[e.Kind]++
				require.True(t, slices.EqualFunc(want, got, func(a, b *Record) bool { return a.Offset == b.Offset }))
			} else {
				require.NotEmpty(t, trimmed.diff())
			}
		}
	}
	require.Len(t, passed, len(kinds))
}
