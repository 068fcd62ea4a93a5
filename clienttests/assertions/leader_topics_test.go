//go:build long || e2e

package assertions

import (
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// A classic leader asks for the topics of all members. That does not show that it wants them itself.
func TestTopicThatLeaderAskedForOnBehalfOfAnotherMember(t *testing.T) {
	create := func(t *testing.T, k *fakekafka.Cluster) { require.NoError(t, k.Topic("refunds").Create(1)) }
	for name, c := range map[string]struct {
		topic                       string
		beforeLeaving, afterLeaving func(*testing.T, *fakekafka.Cluster)
	}{
		"created before the member leaves": {topic: "refunds", beforeLeaving: create},
		"created after the member left":    {topic: "refunds", afterLeaving: create},
		"misspelled":                       {topic: "invoces"},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				g := k.Group("billing")
				start := func(name, topic string) *kafka.Reader {
					config := kafka.ReaderConfig{GroupID: "billing", Topic: topic}
					kafkagotest.ConfigureReader(k, name, &config)
					r := kafka.NewReader(config)
					t.Cleanup(func() { r.Close() })
					return r
				}
				const rebalance = time.Second // two heartbeat intervals
				start("leader", "orders")
				g.AwaitStable(t, 1)
				follower := start("follower", c.topic)
				time.Sleep(rebalance)
				require.Len(t, g.State().Members, 2)
				if c.beforeLeaving != nil {
					c.beforeLeaving(t, k)
				}
				require.NoError(t, follower.Close())
				time.Sleep(rebalance)
				if c.afterLeaving != nil {
					c.afterLeaving(t, k)
				}
				require.NoError(t, g.Stable(canceled(t), 1))
			}, fakekafka.Topic("orders", 1), fakekafka.Topic("invoices", 1), fakekafka.AutoCreateTopics(false))
		})
	}
}
