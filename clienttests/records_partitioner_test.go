package clienttests

import (
	"fmt"
	"testing"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestSeededKeysLandWhereSaramaAndKafkaGoWriteThem(t *testing.T) {
	t.Parallel()
	seeded := []fakekafka.Record{fakekafka.KV("", "v"), fakekafka.KV("zoë", "v"), fakekafka.KV("\x00\xff\x80", "v")}
	for i := range 200 {
		seeded = append(seeded, fakekafka.KV(fmt.Sprint("customer-", i), "v"))
	}
	for _, n := range []int{1, 4, 7, 12} {
		topic := fakekafka.Start(t, fakekafka.Topic("t", n), fakekafka.Partitioner("sarama")).Topic("t")
		topic.Produce(seeded...)
		for _, r := range topic.AwaitCount(t, len(seeded)) {
			want, err := sarama.NewConfig().Producer.Partitioner("t").Partition(&sarama.ProducerMessage{Key: sarama.ByteEncoder(r.Key)}, int32(n))
			require.NoError(t, err)
			require.Equal(t, want, r.Partition, "key %q", r.Key)
			require.EqualValues(t, new(kafka.Hash).Balance(kafka.Message{Key: r.Key}, make([]int, n)...), r.Partition, "key %q", r.Key)
		}
	}
}
