package offsetstore

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPartitionIsPendingUntilEveryProducerEnds(t *testing.T) {
	var s Store
	tp := TopicPartition{"orders", 0}
	s.AddPending(1, tp, Entry{At: 10})
	s.AddPending(1, tp, Entry{At: 11})
	s.AddPending(2, tp, Entry{At: 12})
	require.Equal(t, []TopicPartition{tp}, s.AllKeys())
	require.ElementsMatch(t, []int64{1, 2}, s.Producers())

	last, _ := s.TakePending(1).Get(tp)
	require.EqualValues(t, 11, last.At)
	require.True(t, s.IsPending(tp))
	require.True(t, s.RemovePending(2, TopicPartition{"orders", 1}))
	require.False(t, s.RemovePending(2, tp))
	require.False(t, s.IsPending(tp))
	require.True(t, s.Empty())
}
