package offsets_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Key version 0 is also an offset commit.
func TestReplayLegacyOffsetRecord(t *testing.T) {
	t.Parallel()
	r := grouptest.OffsetRecord("g", "foo", 0, 5, assignors.TopicID{})
	r.Key[1] = 0
	s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
	s.Replay(0, r, -1)
	offset, ok := s.Committed("g", "foo", 0)
	require.True(t, ok)
	require.Equal(t, int64(5), offset)
}

// An unreadable record is skipped, inside or outside a transaction. Inside one, a tombstone or a
// record of another type is also skipped.
func TestReplaySkipsUnreadableOffsetRecords(t *testing.T) {
	t.Parallel()
	good := grouptest.OffsetRecord("g", "foo", 0, 5, assignors.TopicID{})
	group := groups.Record{
		Key:   records.GroupKey{Group: "g"}.Encode(),
		Value: records.GroupValue{ProtocolType: "consumer", StateTime: -1}.Encode(),
	}
	for _, producer := range []int64{-1, 7} {
		s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
		for _, r := range []groups.Record{
			{Key: good.Key[:len(good.Key)-1], Value: good.Value},
			{Key: good.Key[:1], Value: good.Value},
			{Key: nil, Value: good.Value},
			{Key: good.Key, Value: good.Value[:len(good.Value)-1]},
			{Key: good.Key, Value: []byte{}},
		} {
			s.Replay(0, r, producer)
			require.Empty(t, s.GroupIDs())
			require.False(t, hasPending(s, 7))
		}
		s.Replay(1, good, producer)
		require.Equal(t, []string{"g"}, s.GroupIDs())
		require.Equal(t, producer == 7, hasPending(s, 7))
	}
	s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
	s.Replay(0, group, 7)
	s.Replay(1, groups.Record{Key: good.Key}, 7)
	require.Empty(t, s.GroupIDs())
	require.False(t, hasPending(s, 7))
}

func hasPending(s *groups.Shard, producerID int64) bool {
	state, _ := s.State("g")
	return slices.ContainsFunc(state.PendingOffsets, func(o groups.CommittedOffset) bool { return o.ProducerID == producerID })
}
