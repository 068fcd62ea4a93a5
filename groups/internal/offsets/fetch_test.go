package offsets_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// A log may hold offsets of a deleted topic, or of an earlier topic with the same name. A fetch by
// name returns them. A fetch by topic ID returns only offsets with that ID or with none.
func TestFetchOffsetsOfDeletedTopics(t *testing.T) {
	t.Parallel()
	meta := grouptest.NoTopics().With("foo", 3)
	foo, _ := meta.Topic("foo")
	older := assignors.TopicID{99}
	s := groups.NewShard(groups.DefaultConfig(), groups.Deps{Metadata: meta})
	s.Replay(0, grouptest.OffsetRecord("g", "foo", 0, 10, foo.ID), -1)
	s.Replay(1, grouptest.OffsetRecord("g", "foo", 1, 11, older), -1)
	s.Replay(2, grouptest.OffsetRecord("g", "foo", 2, 12, assignors.TopicID{}), -1) // a transactional commit has no topic ID
	s.Replay(3, grouptest.OffsetRecord("g", "gone", 0, 13, older), -1)
	s.Loaded(grouptest.Start)

	fetch := func(version int16, topics ...kmsg.OffsetFetchRequestGroupTopic) []kmsg.OffsetFetchResponseGroupTopic {
		req := kmsg.NewPtrOffsetFetchRequest()
		req.Version = version
		req.Groups = []kmsg.OffsetFetchRequestGroup{{Group: "g", MemberEpoch: -1, Topics: topics}}
		fx := s.Handle(grouptest.Start, groups.Command{Ticket: 1, Request: req})
		require.Len(t, fx.Replies, 1)
		return fx.Replies[0].Response.(*kmsg.OffsetFetchResponse).Groups[0].Topics
	}
	offsets := func(topic kmsg.OffsetFetchResponseGroupTopic) (list []int64) {
		for _, p := range topic.Partitions {
			list = append(list, p.Offset)
		}
		return list
	}

	byName := fetch(9, kmsg.OffsetFetchRequestGroupTopic{Topic: "foo", Partitions: []int32{0, 1, 2}}, kmsg.OffsetFetchRequestGroupTopic{Topic: "gone", Partitions: []int32{0}})
	require.Equal(t, []int64{10, 11, 12}, offsets(byName[0]))
	require.Equal(t, []int64{13}, offsets(byName[1]))

	byID := fetch(10, kmsg.OffsetFetchRequestGroupTopic{TopicID: older, Partitions: []int32{0, 1}}, kmsg.OffsetFetchRequestGroupTopic{TopicID: foo.ID, Partitions: []int32{0, 1, 2}})
	require.Equal(t, foo.ID, byID[0].TopicID)
	require.Equal(t, []int64{10, -1, 12}, offsets(byID[0]))
	require.Zero(t, byID[0].Partitions[1].ErrorCode)
	require.Equal(t, older, byID[1].TopicID, "unknown topics come last")
	require.Equal(t, []int64{-1, -1}, offsets(byID[1]))
	require.Equal(t, errcode.UnknownTopicID, byID[1].Partitions[0].ErrorCode)

	all := fetch(9)
	require.Len(t, all, 2)
	require.Equal(t, []int64{12, 10, 11}, offsets(all[0]), "the order is that of Kafka's hash table")
	require.Equal(t, []int64{13}, offsets(all[1]))
	all = fetch(10)
	require.Len(t, all, 1, "a deleted topic has no ID, so it is omitted")
	require.Equal(t, foo.ID, all[0].TopicID)
}
