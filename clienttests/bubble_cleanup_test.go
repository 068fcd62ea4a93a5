package clienttests

import (
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// After three timeouts of 5 s, a paused kafka-go reader forgets its member ID without having left.
// The rebalance waits for that member, and the other reader's Close waits for the rebalance.
func TestCleanupAfterPauseOfKafkaGoMember(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		var ended time.Time
		t.Cleanup(func() { require.Less(t, time.Since(ended), 3*time.Second) })
		g := k.Group("billing")
		g.ExpectMembers(2)
		for _, id := range []string{"w1", "w2"} {
			config := kafka.ReaderConfig{GroupID: "billing", Topic: "orders"}
			kafkagotest.ConfigureReader(k, id, &config)
			r := kafka.NewReader(config)
			t.Cleanup(func() { r.Close() })
		}
		g.AwaitStable(t, 2)
		g.Member("w2").Pause()
		g.Rebalance()
		time.Sleep(20 * time.Second)
		ended = time.Now()
	}, fakekafka.Topic("orders", 2))
}
