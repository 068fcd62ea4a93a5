package protocol

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestFirstFailure(t *testing.T) {
	id := [16]byte{1}
	for want, resp := range map[Failure]any{
		{Partition: -1}: (*kmsg.ProduceResponse)(nil),
		{Code: 25, Message: "why", Partition: -1}: &kmsg.ConsumerGroupHeartbeatResponse{ErrorCode: 25, ErrorMessage: new("why")},
		{Code: 1, TopicID: id, Partition: 2}: &wire.FetchResponse{Topics: []wire.FetchTopic{
			{Topic: "healthy"}, {TopicID: id, Partitions: []wire.FetchPartition{{}, {Partition: 2, ErrorCode: 1}}},
		}},
		{Code: 88, Name: "t"}: &kmsg.OffsetFetchResponse{Groups: []kmsg.OffsetFetchResponseGroup{{Group: "g", Topics: []kmsg.OffsetFetchResponseGroupTopic{
			{Topic: "t", Partitions: []kmsg.OffsetFetchResponseGroupTopicPartition{{ErrorCode: 88}}},
		}}}},
		{Code: 3, Partition: 1}: &kmsg.AddPartitionsToTxnResponse{Topics: []kmsg.AddPartitionsToTxnResponseTopic{
			{Partitions: []kmsg.AddPartitionsToTxnResponseTopicPartition{{ErrorCode: 55}, {Partition: 1, ErrorCode: 3}}},
		}},
		{Code: 121}: &wire.ShareFetchResponse{Head: kmsg.ShareFetchResponse{Topics: []kmsg.ShareFetchResponseTopic{
			{Partitions: []kmsg.ShareFetchResponseTopicPartition{{AcknowledgeErrorCode: 121}}},
		}}},
	} {
		require.Equal(t, want, FirstFailure(resp))
		require.Zero(t, testing.AllocsPerRun(10, func() { FirstFailure(resp) }), "%T", resp)
	}
	for key := range int16(kmsg.MaxKey + 1) {
		require.Zero(t, FirstFailure(kmsg.ResponseForKey(key)).Code, key)
	}
}
