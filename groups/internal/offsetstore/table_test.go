package offsetstore

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A group that has lost all of its offsets starts again with a small table. The expected order was
// recorded from a Kafka broker; a larger table would reverse it.
func TestTableCapacityResetsWhenEmpty(t *testing.T) {
	t.Parallel()
	partition := func(letter string) TopicPartition { return TopicPartition{"offsets-of-" + letter, 0} }
	var table Table
	all := strings.Split("jgbldia", "")
	for _, letter := range all {
		table.Set(partition(letter), Entry{})
	}
	for _, letter := range all {
		table.Remove(partition(letter))
	}
	table.Set(partition("j"), Entry{})
	table.Set(partition("g"), Entry{})
	var got []TopicPartition
	for tp := range table.All() {
		got = append(got, tp)
	}
	require.Equal(t, []TopicPartition{partition("g"), partition("j")}, got)
}

// After random updates, a table has the same entries as a map.
func TestTableMatchesMap(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 0))
		var table Table
		want := make(map[TopicPartition]Entry)
		for i := range int64(400) {
			tp := TopicPartition{"t" + strconv.Itoa(r.IntN(6)), r.Int32N(9) - 1}
			if r.IntN(2) == 0 {
				table.Set(tp, Entry{At: i})
				want[tp] = Entry{At: i}
			} else {
				table.Remove(tp)
				delete(want, tp)
			}
			require.Equal(t, len(want) == 0, table.empty())
			v, ok := table.Get(tp)
			require.Equal(t, want[tp], v)
			_, wantOK := want[tp]
			require.Equal(t, wantOK, ok)
			got := make(map[TopicPartition]Entry)
			for tp, v := range table.All() {
				require.NotContains(t, got, tp)
				got[tp] = v
			}
			require.Equal(t, want, got)
		}
	}
}
