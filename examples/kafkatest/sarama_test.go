package kafkatest

import (
	"context"
	"testing"

	"github.com/IBM/sarama"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestSarama(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	k.Go("worker", runSarama)
	k.Group("billing").AwaitFetching(t)

	k.Topic("orders").Produce(fakekafka.KV("ada", "12.50"))
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("ada", "paid: 12.50")))
}

// runSarama stands for your service. It writes a receipt for each order until ctx ends.
func runSarama(ctx context.Context, p *fakekafka.Process) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	brokers := saramatest.Configure(p, "worker", config) // also shortens the timers

	producer, err := sarama.NewSyncProducer(brokers, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(brokers, "billing", config)
	if err != nil {
		return err
	}
	defer group.Close()
	for ctx.Err() == nil {
		err := group.Consume(ctx, []string{"orders"}, saramaHandler{producer})
		if err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

type saramaHandler struct{ producer sarama.SyncProducer }

func (saramaHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h saramaHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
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
