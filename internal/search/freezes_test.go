package search

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func TestFreezesExpected(t *testing.T) {
	const (
		stall      = "stall:w/OffsetCommit/g#1"
		laterStall = "stall:w/OffsetCommit/g#2"
		evict      = "evict:w/Produce/out#1"
		delay      = "delay:w/Produce/out#2"
	)
	parse := func(text string) schedule.Schedule {
		s, err := schedule.Parse(text)
		require.NoError(t, err)
		return s
	}
	for _, c := range []struct {
		froze, next string
		want        bool
	}{
		{stall, laterStall, true},
		{stall, evict + "," + laterStall, true},
		{stall, "stall:w/Produce/out#1", false},
		{stall, "delay:w/OffsetCommit/g#1", false},
		{evict + "," + delay, evict + "," + stall + "," + delay, true},
		{evict + "," + delay, delay, false},
		{evict + "," + delay, stall + "," + delay, false},
	} {
		var z freezes
		require.False(t, z.expected(parse(c.next)))
		z.add(parse(c.froze))
		require.Equal(t, c.want, z.expected(parse(c.next)), "%s after a freeze with %s", c.next, c.froze)
	}

	var z freezes
	z.add(nil)
	require.True(t, z.expected(nil), "a test that freezes without a fault")
	require.True(t, z.expected(parse(stall)))
}
