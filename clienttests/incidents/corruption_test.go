//go:build long || e2e

package incidents

import (
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func startCorrupt(t *testing.T) (*cluster, *fakekafka.ReplicaHandle) {
	t.Parallel()
	c := start(t)
	c.seed("abc")
	replica := c.topic.Replica(0, c.leader().ID())
	require.NoError(t, replica.Corrupt(1))
	require.Equal(t, "abc", c.log())
	return c, replica
}

func TestFranzGoStopsAtCorruptBatchUntilTheLeaderMoves(t *testing.T) {
	c, _ := startCorrupt(t)
	cl := c.client(kgo.ConsumeTopics("t"), kgo.MetadataMinAge(50*time.Millisecond))
	require.ErrorContains(t, c.expect(cl, "a"), "crc")
	require.NoError(t, c.topic.MoveLeader(0, c.topic.Followers(0)[0]))
	_ = c.expect(cl, "bc") // the error may repeat first
}

func TestSaramaStopsAtCorruptBatchUntilRepair(t *testing.T) {
	c, replica := startCorrupt(t)
	cfg := sarama.NewConfig()
	cfg.Consumer.Return.Errors, cfg.Consumer.Retry.Backoff = true, 50*time.Millisecond
	consumer, err := sarama.NewConsumer(c.Addrs(), cfg)
	require.NoError(t, err)
	defer consumer.Close()
	pc, err := consumer.ConsumePartition("t", 0, 1)
	require.NoError(t, err)
	defer pc.Close()
	require.ErrorContains(t, <-pc.Errors(), "CRC")
	require.NoError(t, replica.Repair())
	require.Equal(t, "b", string((<-pc.Messages()).Value))
}

func TestKafkaGoReaderDeliversCorruptValue(t *testing.T) {
	long.Only(t)
	c, _ := startCorrupt(t)
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: c.Addrs(), Topic: "t"})
	defer r.Close()
	for _, want := range []string{"a", "B", "c"} {
		m, err := r.ReadMessage(c.ctx)
		require.NoError(t, err)
		require.Equal(t, want, string(m.Value))
	}
}

func TestCorruptionEndsWithItsBatch(t *testing.T) {
	c, _ := startCorrupt(t)
	first := c.leader().ID()
	require.NoError(t, c.follower(0).ElectUncleanAt(1))
	c.seed("x")
	require.NoError(t, c.topic.MoveLeader(0, first))
	require.NoError(t, c.expect(c.client(kgo.ConsumeTopics("t")), "ax"))
}
