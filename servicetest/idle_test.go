package servicetest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/search/decode"
)

func TestRejectionSelectsOneCommitOfNewInput(t *testing.T) {
	commit := func(topic string, partition int32, offset int64) []decode.Position {
		var p decode.Position
		p.Topic, p.Index, p.Offset = topic, partition, offset
		return []decode.Position{p}
	}
	for attempts, repeats := range map[int][]int{1: {0, 0, 0}, 3: {2, 3, 0}} {
		r := &rejection{topic: "in", ends: []int64{5}, attempts: attempts}
		for _, other := range [][]decode.Position{nil, commit("in", 0, 5), commit("retry", 0, 6), commit("in", 1, 6), commit("in", -1, 6)} {
			require.Zero(t, r.attemptOf(other))
		}
		require.False(t, r.hasBegun())
		require.Equal(t, 1, r.attemptOf(commit("in", 0, 6)))
		require.True(t, r.hasBegun())
		require.Zero(t, r.attemptOf(commit("in", 0, 7)), "the next commit succeeds")
		for _, want := range repeats {
			require.Equal(t, want, r.attemptOf(commit("in", 0, 6)))
		}
	}
}
