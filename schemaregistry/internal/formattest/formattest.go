// Package formattest has the tests that all schema languages share.
package formattest

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// Pair is two versions of a schema with Karapace's verdicts on their compatibility.
type Pair struct {
	Name, Old, New    string
	Backward, Forward bool
}

// RecordedPairs reads testdata/compatibility.jsonl of the package under test.
func RecordedPairs(tb testing.TB) (pairs []Pair) {
	data, err := os.ReadFile("testdata/compatibility.jsonl")
	require.NoError(tb, err)
	for line := range bytes.Lines(data) {
		var p Pair
		require.NoError(tb, json.Unmarshal(line, &p))
		pairs = append(pairs, p)
	}
	require.NotEmpty(tb, pairs)
	return pairs
}

// TestVerdicts requires that a language gives the recorded verdicts.
func TestVerdicts(t *testing.T, language format.Language) {
	for _, p := range RecordedPairs(t) {
		t.Run(p.Name, func(t *testing.T) {
			before, err := language.Parse(p.Old, nil)
			require.NoError(t, err)
			after, err := language.Parse(p.New, nil)
			require.NoError(t, err)
			backward, forward := after.Incompatibilities(before), before.Incompatibilities(after)
			require.Equal(t, p.Backward, len(backward) == 0, "backward: %v", backward)
			require.Equal(t, p.Forward, len(forward) == 0, "forward: %v", forward)
		})
	}
}
