//go:build long && cgo && !faketime

package kafkatest

import (
	"context"
	"testing"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestConfluent(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	k.Go("worker", runConfluent)
	k.Group("billing").AwaitFetching(t)

	k.Topic("orders").Produce(fakekafka.KV("ada", "12.50"))
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("ada", "paid: 12.50")))
	k.Group("billing").AwaitLag(t, 0)
}

// runConfluent stands for your service. It writes a receipt for each order until ctx ends.
func runConfluent(ctx context.Context, p *fakekafka.Process) error {
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": p.Bootstrap()})
	if err != nil {
		return err
	}
	defer producer.Close()
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers":  p.Bootstrap(),
		"group.id":           "billing",
		"auto.offset.reset":  "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	defer consumer.Close()
	if err := consumer.Subscribe("orders", nil); err != nil {
		return err
	}
	for ctx.Err() == nil {
		order, ok := consumer.Poll(100).(*kafka.Message)
		if !ok {
			continue
		}
		if err := writeConfluentReceipt(producer, order); err != nil {
			return err
		}
		if _, err := consumer.CommitMessage(order); err != nil {
			return err
		}
	}
	return nil
}

// writeConfluentReceipt returns when the broker has acknowledged the receipt.
func writeConfluentReceipt(producer *kafka.Producer, order *kafka.Message) error {
	topic := "receipts"
	receipt := &kafka.Message{
		TopicPartition: kafka.TopicPartition{Topic: &topic, Partition: kafka.PartitionAny},
		Key:            order.Key,
		Value:          []byte("paid: " + string(order.Value)),
	}
	delivered := make(chan kafka.Event, 1)
	if err := producer.Produce(receipt, delivered); err != nil {
		return err
	}
	return (<-delivered).(*kafka.Message).TopicPartition.Error
}
