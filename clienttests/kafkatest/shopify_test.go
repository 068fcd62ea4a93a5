//go:build long

package kafkatest

import (
	"context"
	"testing"

	"github.com/Shopify/sarama"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestShopifySarama(t *testing.T) {
	// Kafka 4 removed the request version with which this client commits by default.
	k := fakekafka.Start(t, fakekafka.Version("3.9"),
		fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	k.Go("worker", runShopifySarama)
	k.Group("billing").AwaitFetching(t)

	k.Topic("orders").Produce(fakekafka.KV("ada", "12.50"))
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("ada", "paid: 12.50")))
	k.Group("billing").AwaitLag(t, 0)
}

// runShopifySarama stands for your service. It writes a receipt for each order until ctx ends.
func runShopifySarama(ctx context.Context, p *fakekafka.Process) error {
	config := sarama.NewConfig()
	config.Version = sarama.V1_0_0_0 // old releases default to a message format that the broker lacks
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true

	producer, err := sarama.NewSyncProducer(p.Addrs(), config)
	if err != nil {
		return err
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(p.Addrs(), "billing", config)
	if err != nil {
		return err
	}
	defer group.Close()
	for ctx.Err() == nil {
		err := group.Consume(ctx, []string{"orders"}, shopifyHandler{producer})
		if err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

type shopifyHandler struct{ producer sarama.SyncProducer }

func (shopifyHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (shopifyHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h shopifyHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		value := sarama.StringEncoder("paid: " + string(order.Value))
		receipt := &sarama.ProducerMessage{Topic: "receipts", Key: sarama.ByteEncoder(order.Key), Value: value}
		if _, _, err := h.producer.SendMessage(receipt); err != nil {
			return err
		}
		session.MarkMessage(order, "")
	}
	return nil
}
