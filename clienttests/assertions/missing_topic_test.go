package assertions

import (
	"testing"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// kafka-go's leader first asks for its topics while it assigns them. That creates a missing topic,
// but the leader is told that it has no partitions yet and never asks again.
func TestTopicThatKafkaGoCreatesTooLateIsPendingOnlyWithRecords(t *testing.T) {
	t.Parallel()
	f := start(t, 1)
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: f.k.Addrs(), GroupID: "g", Topic: "later"})
	defer r.Close()
	f.g.AwaitAssignment(t, fakekafka.Assignment{kafka.DefaultClientID: nil})
	f.g.AwaitFetching(t)
	f.k.AwaitIdle(t)

	require.NoError(t, f.k.Topic("later").Produce(fakekafka.V("x")))
	require.ErrorContains(t, f.g.Stable(canceled(t), 1), "no member owns later 0 yet")
}
