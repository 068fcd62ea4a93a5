package kafkatest

import (
	"context"
	"testing"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/segmentio/kafka-go"
)

func TestKafkaGo(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	k.Go("worker", runKafkaGo)
	k.Group("billing").AwaitFetching(t)

	k.Topic("orders").Produce(fakekafka.KV("ada", "12.50"))
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("ada", "paid: 12.50")))
}

// runKafkaGo stands for your service. It writes a receipt for each order until ctx ends.
func runKafkaGo(ctx context.Context, p *fakekafka.Process) error {
	config := kafka.ReaderConfig{GroupID: "billing", Topic: "orders"}
	kafkagotest.ConfigureReader(p, "worker", &config) // the broker's address and short timers
	reader := kafka.NewReader(config)
	defer reader.Close()
	writer := &kafka.Writer{Topic: "receipts", RequiredAcks: kafka.RequireAll, BatchSize: 1}
	kafkagotest.ConfigureWriter(p, "worker", writer)
	defer writer.Close()

	work := context.WithoutCancel(ctx) // a shutdown finishes the order in progress
	for {
		order, err := reader.FetchMessage(ctx)
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return err
		}
		receipt := kafka.Message{Key: order.Key, Value: []byte("paid: " + string(order.Value))}
		if err := writer.WriteMessages(work, receipt); err != nil {
			return err
		}
		if err := reader.CommitMessages(work, order); err != nil {
			return err
		}
	}
}
