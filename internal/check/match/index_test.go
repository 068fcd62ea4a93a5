package match

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// An index compares the classes of a bucket one by one, so their number must not grow with the
// expectation.
func TestPatternsThatDifferInAHeaderShareNoBucket(t *testing.T) {
	const n = 100
	header := func(name string, value int) Header { return Header{Key: name, Value: fmt.Append(nil, value)} }
	for name, headers := range map[string]func(int) []Header{
		"first":  func(i int) []Header { return []Header{header("id", i), header("type", 0)} },
		"last":   func(i int) []Header { return []Header{header("type", 0), header("id", i)} },
		"both":   func(i int) []Header { return []Header{header("row", i/10), header("column", i%10)} },
		"a name": func(i int) []Header { return []Header{header(fmt.Sprint(i), 0), header("type", 0)} },
	} {
		e := Expectation{Kind: AtMostOnce}
		for i := range n {
			p := kv(fmt.Sprint(i%2), "v")
			p.Timestamp, p.HasHeaders = time.UnixMilli(int64(i%3)), headers(i)
			e.Patterns = append(e.Patterns, p)
		}
		require.NoError(t, e.compile(nil))
		m := misses{patterns: e.Patterns}
		m.relax()
		for _, x := range []*index{newIndex(e.Patterns), m.anyKey, m.loose.index} {
			require.Len(t, x.classes, n, name)
			for _, b := range x.tables[dialects{}].shapes[0].buckets {
				require.LessOrEqual(t, len(b.classes), 1, name)
			}
			r := Record{Key: []byte("0"), Value: []byte("v"), Headers: headers(42)}
			slices.Reverse(r.Headers)
			require.Equal(t, []*class{x.classOf[42]}, x.lookup(&r), name)
		}
	}
}

// Without a mark on the buckets, this lookup would follow 64^64 paths.
func TestLookupOfARepeatedHeader(t *testing.T) {
	headers := slices.Repeat([]Header{{Key: "hop", Value: []byte("a")}}, 64)
	p := Pattern{Rules: Rules{HasHeaders: headers}}
	require.NoError(t, p.compile(nil))
	require.Len(t, newIndex([]Pattern{p}).lookup(&Record{Headers: headers}), 1)
}
