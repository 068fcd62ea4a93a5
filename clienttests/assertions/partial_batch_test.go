//go:build long || e2e

package assertions

import (
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// A response of this size ends inside the second batch that fillBatches writes.
const recordsOfBatch, partialLimit = 6, 10_000

// fillBatches writes two batches of about 6 KB.
func (f fixture) fillBatches(codec int) {
	records := make([]partitionlog.Record, recordsOfBatch)
	for i := range records {
		records[i] = partitionlog.Record{Timestamp: time.Now().UnixMilli(), Value: make([]byte, 1000)}
		_, _ = rand.Read(records[i].Value)
	}
	batch, err := partitionlog.BuildBatch(records, partitionlog.BatchOptions{Codec: codec})
	require.NoError(f.t, err)
	info, err := f.k.Topic("in").Describe()
	require.NoError(f.t, err)
	req := &kmsg.ProduceRequest{Acks: -1, TimeoutMillis: 60_000, Topics: []kmsg.ProduceRequestTopic{
		{Topic: "in", TopicID: info.ID, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
	}}
	for cl := f.client("producer"); f.k.Topic("in").EndOffset(0) < 2*recordsOfBatch; {
		resp, err := req.RequestWith(f.t.Context(), cl)
		require.NoError(f.t, err)
		require.Zero(f.t, resp.Topics[0].Partitions[0].ErrorCode)
	}
}

// kafkaGoOwner joins the group with kafka-go. It returns the generation, and a function that makes one
// fetch and returns the offset after the records that kafka-go has delivered.
func (f fixture) kafkaGoOwner() (*kafkago.Generation, func(from int64) int64) {
	t, dialer := f.t, &kafkago.Dialer{ClientID: "a"}
	group, err := kafkago.NewConsumerGroup(kafkago.ConsumerGroupConfig{ID: "g", Brokers: f.k.Addrs(), Topics: []string{"in"}, Dialer: dialer})
	require.NoError(t, err)
	t.Cleanup(func() { _ = group.Close() })
	generation, err := group.Next(t.Context())
	require.NoError(t, err)
	conn, err := dialer.DialLeader(t.Context(), "tcp", f.k.Bootstrap(), "in", 0)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return generation, func(next int64) int64 {
		_, err := conn.Seek(next, kafkago.SeekAbsolute)
		require.NoError(t, err)
		require.NoError(t, conn.SetDeadline(time.Now().Add(time.Minute)))
		batch := conn.ReadBatch(1, partialLimit)
		for m, err := batch.ReadMessage(); err == nil; m, err = batch.ReadMessage() {
			next = m.Offset + 1
		}
		require.NoError(t, batch.Close())
		return next
	}
}

func TestPartialBatchCountsAsFarAsKafkaGoDeliversIt(t *testing.T) {
	for name, codec := range map[string]int{"plain": partitionlog.CodecNone, "gzip": partitionlog.CodecGzip} {
		for skipped := range int64(2) {
			t.Run(fmt.Sprint(name, ", skips ", skipped), func(t *testing.T) {
				t.Parallel()
				f := start(t, 1)
				f.fillBatches(codec)
				generation, fetch := f.kafkaGoOwner()
				next := fetch(0)
				require.Equal(t, name == "plain", next > recordsOfBatch, "kafka-go has delivered %d records", next)

				next += skipped
				require.NoError(t, generation.CommitOffsets(map[string]map[int]int64{"in": {0: next}}))
				require.Len(t, f.g.UnsafeCommits(), int(skipped))
			})
			t.Run(fmt.Sprint(name, ", fetches past ", skipped), func(t *testing.T) {
				t.Parallel()
				f := start(t, 1)
				f.fillBatches(codec)
				_, fetch := f.kafkaGoOwner()
				require.EqualValues(t, 2*recordsOfBatch, fetch(fetch(0)+skipped))
				require.Len(t, f.g.Skipped(), int(skipped))
			})
		}
	}
}

func TestPartialBatchIsNotSentToOtherClients(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fillBatches(partitionlog.CodecNone)
		later := f.k.On(fakekafka.Fetch).After(1).Hold()
		cl := f.consumer("a", kgo.FetchMaxPartitionBytes(partialLimit))
		require.Len(t, poll(cl), recordsOfBatch)
		f.commit(cl, 0, recordsOfBatch+1)
		require.Regexp(t, "had not been sent the records from offset 6 on", f.g.UnsafeCommits())
		later.Release()
	})
}
