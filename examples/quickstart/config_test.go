package quickstart

import (
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestGroupAndTopicFromEnvironment(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("eu-orders", 1), fakekafka.Topic("receipts", 1))
	startWorker(k, "worker", "KAFKA_GROUP=eu-billing", "ORDERS_TOPIC=eu-orders")
	k.Topic("eu-orders").Produce(order)
	k.Group("eu-billing").AwaitCommitted(t, "eu-orders", 0, 1)
}

func TestBrokersAreRequired(t *testing.T) {
	err := Run(t.Context(), func(string) string { return "" })
	if err == nil || !strings.Contains(err.Error(), "KAFKA_BROKERS") {
		t.Errorf("got %v, want an error that names KAFKA_BROKERS", err)
	}
}
