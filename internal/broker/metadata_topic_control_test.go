package broker_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// A control that looked up its partition before the topic was deleted reports why it had no effect.
func TestTopicControlsRacingWithDeletion(t *testing.T) {
	t.Parallel()
	c := brokertest.Start(t, broker.Options{Topics: []metadata.TopicSpec{{Name: "t", Partitions: 1, Configs: map[string]string{"cleanup.policy": "compact"}}}})
	c.Meta.Load().Partition("t", 0).Delete()

	require.EqualError(t, c.Meta.DeleteRecordsTo("t", 0, 1), `topic "t" was deleted meanwhile`)
	require.EqualError(t, c.Meta.CompactTopic("t"), `topic "t" was deleted meanwhile`)
}

func TestAppendBatchesReportsPartialWrite(t *testing.T) {
	t.Parallel()
	c := brokertest.Start(t, broker.Options{Topics: []metadata.TopicSpec{{Name: "t", Partitions: 1}}})
	prepare := func(size int) [][]byte {
		record := partitionlog.Record{Value: make([]byte, size), Timestamp: c.Now().UnixMilli()}
		batches, err := c.Meta.PrepareBatches("t", 0, []partitionlog.Record{record})
		require.NoError(t, err)
		return batches
	}
	small, large := prepare(1), prepare(2000)
	require.NoError(t, c.Meta.SetTopicConfig("t", "max.message.bytes", new("1000")))

	_, err := c.Meta.AppendBatches("t", 0, large)
	require.Error(t, err)
	require.NotErrorIs(t, err, metadata.ErrPartialWrite)
	_, err = c.Meta.AppendBatches("t", 0, append(small, large...))
	require.ErrorIs(t, err, metadata.ErrPartialWrite)
}
