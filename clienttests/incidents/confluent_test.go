//go:build long && cgo

package incidents

import (
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"
)

func TestLibrdkafkaFollowsBrokerChangesAndTruncation(t *testing.T) {
	t.Parallel()
	c := start(t)
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{"bootstrap.servers": c.Bootstrap(), "group.id": "g", "auto.offset.reset": "earliest", "log_level": 0})
	require.NoError(t, err)
	defer consumer.Close()
	require.NoError(t, consumer.Subscribe("t", nil))
	check := func(letter string) {
		c.seed(letter)
		for {
			require.NoError(t, c.ctx.Err())
			if m, err := consumer.ReadMessage(time.Second); err == nil { // it reports lost connections too
				require.Equal(t, letter, string(m.Value))
				return
			}
		}
	}
	c.changeBrokers(check)
	require.NoError(t, c.follower(0).ElectUncleanAt(3))
	check("x")
	c.Group("g").RequireNothingSkipped(t)
}

func TestLibrdkafkaCommitsATruncatedRecord(t *testing.T) {
	t.Parallel()
	c := start(t)
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": c.Bootstrap(), "group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": false, "log_level": 0,
	})
	require.NoError(t, err)
	defer consumer.Close()
	require.NoError(t, consumer.Subscribe("t", nil))
	read := func(letter string) *kafka.Message {
		for c.seed(letter); ; {
			require.NoError(t, c.ctx.Err())
			if m, err := consumer.ReadMessage(time.Second); err == nil {
				require.Equal(t, letter, string(m.Value))
				return m
			}
		}
	}
	read("a")
	lost := read("b")
	require.NoError(t, c.follower(0).ElectUncleanAt(1))
	reused := read("x")
	for i, m := range []*kafka.Message{lost, reused} {
		_, err = consumer.CommitMessage(m)
		require.NoError(t, err)
		c.Group("g").RequireLag(t, int64(1-i))
	}
}
