package offsetstore

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A group that lost all its offsets begins with a small table: recorded from a broker, where a larger one would have them the other way round.
func TestOrderOfTopicsCommittedAnew(t *testing.T) {
	t.Parallel()
	of := func(letter string) TopicPartition { return TopicPartition{"offsets-of-" + letter, 0} }
	var table Table[bool]
	all := strings.Split("jgbldia", "")
	for _, letter := range all {
		table.Set(of(letter), true)
	}
	for _, letter := range all {
		table.Remove(of(letter))
	}
	table.Set(of("j"), true)
	table.Set(of("g"), true)
	var got []TopicPartition
	for tp := range table.All() {
		got = append(got, tp)
	}
	require.Equal(t, []TopicPartition{of("g"), of("j")}, got)
}

// A table holds what a map holds.
func TestOffsetTable(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 0))
		var table Table[int]
		want := make(map[TopicPartition]int)
		for i := range 400 {
			tp := TopicPartition{"t" + strconv.Itoa(r.IntN(6)), r.Int32N(9) - 1}
			if r.IntN(2) == 0 {
				table.Set(tp, i)
				want[tp] = i
			} else {
				table.Remove(tp)
				delete(want, tp)
			}
			require.Equal(t, len(want) == 0, table.empty())
			v, ok := table.Get(tp)
			require.Equal(t, want[tp], v)
			_, is := want[tp]
			require.Equal(t, is, ok)
			got := make(map[TopicPartition]int)
			for tp, v := range table.All() {
				require.NotContains(t, got, tp)
				got[tp] = v
			}
			require.Equal(t, want, got)
		}
	}
}
