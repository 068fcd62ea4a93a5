//go:build long && cgo

package clienttests

import (
	"context"
	"testing"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// rdStrategy is the setting that selects a rebalance strategy of librdkafka.
type rdStrategy struct{ name, key, value string }

var rdStrategies = []rdStrategy{
	{"range", "partition.assignment.strategy", "range"},
	{"cooperative-sticky", "partition.assignment.strategy", "cooperative-sticky"},
	{"KIP-848", "group.protocol", "consumer"},
}

func (s rdStrategy) launch(t *testing.T, target fakekafka.Target, m memberSpec, w *worker, callback kafka.RebalanceCb) *worker {
	settings := kafka.ConfigMap{"log_level": 2}
	for key, value := range target.ClientConfig(m.id).Librdkafka(map[string]string{"group.id": m.group, s.key: s.value}) {
		settings[key] = value
	}
	c, err := kafka.NewConsumer(&settings)
	require.NoError(t, err)
	require.NoError(t, c.Subscribe(m.topic, callback))
	return w.repeatUntilClosed(func(context.Context) error { c.Poll(10); return nil }, c.Close)
}

// The callbacks of these clients do their work before the assignment changes. confluent-kafka-go
// applies the change after they return.
func librdkafkaSlowCallbackClients() (clients []matrixClient) {
	for _, s := range rdStrategies {
		launch := func(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
			w := newWorker()
			return s.launch(t, target, m, w, func(_ *kafka.Consumer, e kafka.Event) error {
				switch e := e.(type) {
				case kafka.AssignedPartitions:
					w.slowCallback(len(e.Partitions))
				case kafka.RevokedPartitions:
					w.slowCallback(-len(e.Partitions))
				}
				return nil
			})
		}
		clients = append(clients, matrixClient{name: "librdkafka " + s.name, launch: launch})
	}
	return clients
}

// librdkafka's own threads fetch as soon as the callback has called assign.
func TestAwaitFetchingDoesNotWaitForWorkAfterAssign(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	for _, s := range rdStrategies {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.WaitLimit(limit))
			w := s.launch(t, k, memberSpec{id: "w1", group: "billing", topic: "orders"}, newWorker(), func(c *kafka.Consumer, e kafka.Event) error {
				assigned, ok := e.(kafka.AssignedPartitions)
				if !ok {
					return nil
				}
				defer func() { <-t.Context().Done() }()
				if c.GetRebalanceProtocol() == "COOPERATIVE" {
					return c.IncrementalAssign(assigned.Partitions)
				}
				return c.Assign(assigned.Partitions)
			})
			t.Cleanup(func() { _ = w.close() })
			k.Group("billing").AwaitFetching(t)
		})
	}
}
