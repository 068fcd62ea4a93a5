//go:build long && cgo

package clienttests

import (
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"
)

func TestPropertiesLibrdkafka(t *testing.T) {
	t.Parallel()
	for name, c := range propertiesCases(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config := func(app map[string]string) *kafka.ConfigMap {
				config := kafka.ConfigMap{}
				for key, value := range c.k.ClientConfig("worker").Librdkafka(app) {
					config[key] = value
				}
				return &config
			}
			p, err := kafka.NewProducer(config(map[string]string{"acks": "all"}))
			require.NoError(t, err)
			defer p.Close()
			topic := "orders"
			require.NoError(t, p.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: &topic}, Value: []byte("hello")}, nil))

			consumer, err := kafka.NewConsumer(config(c.consumer()))
			require.NoError(t, err)
			defer consumer.Close()
			require.NoError(t, consumer.Subscribe(topic, nil))
			_, err = consumer.ReadMessage(time.Minute)
			require.NoError(t, err)
			c.k.Group("billing").AwaitCommitted(t, topic, 0, 1)
			c.k.Group("billing").RequireOwner(t, topic, 0, "worker")
		})
	}
}
