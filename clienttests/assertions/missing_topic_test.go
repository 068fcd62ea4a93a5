//go:build long || e2e

package assertions

import (
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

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
	require.ErrorContains(t, f.g.Fetching(canceled(t)), "the assignment gives later 0 to no member")
	f.k.AwaitIdle(t)

	require.NoError(t, f.k.Topic("later").Produce(fakekafka.V("x")))
	require.ErrorContains(t, f.g.Stable(canceled(t), 1), "no member owns later 0 yet")
}

func TestTopicThatFranzGoWaitsForIsPendingOnceItExists(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.worker("w", kgo.ConsumeTopics("in", "later"), kgo.MetadataMaxAge(2*time.Second))
		f.g.AwaitFetching(t)
		require.NoError(t, f.k.Topic("later").Create(1))
		require.NoError(t, f.k.Topic("later").Produce(fakekafka.V("x")))
		f.g.AwaitLag(t, 0)
		f.g.RequireCommitted(t, "later", 0, 1)
	})
}

func TestLookupByAnotherClientIsNoMisspelledSubscription(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		_, err := kadm.NewClient(f.client("kgo")).ListTopics(t.Context(), "audit-eu")
		require.NoError(t, err)
		f.worker("kgo")
		f.g.AwaitStable(t, 1)
	}, fakekafka.Topic("audit-us", 1), fakekafka.AutoCreateTopics(false))
}
