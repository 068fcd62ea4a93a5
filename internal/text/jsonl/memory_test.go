package jsonl

import (
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// This test counts the bytes that the whole process allocates, so it is not parallel.
func TestManySmallPartsTakeProportionateMemory(t *testing.T) {
	const parts = 100_000
	many := func(part string) string { return strings.Repeat(part+",", parts-1) + part }
	for text, headers := range map[string]int{
		`{"value":"v","headers":[` + many(`"a",1`) + `]}`:                 parts,
		`{"value":"v","headers":{` + many(`"a":1`) + `}}`:                 parts,
		`{"value":"v","headers":[` + many(`{"key":"a","value":1}`) + `]}`: parts,
		`{` + many(`"a":1`) + `}`:                                         0,
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		r, err := NewReader(strings.NewReader(text), Options{}).Next()
		require.NoError(t, err)
		var spool Spool
		spool.Add(&r)
		r, err = spool.Cursor().Next()
		runtime.ReadMemStats(&after)
		require.NoError(t, err)
		require.Equal(t, headers, len(r.Headers))
		require.Less(t, int(after.TotalAlloc-before.TotalAlloc)/len(text), 35, "%.40s", text)
	}
}
