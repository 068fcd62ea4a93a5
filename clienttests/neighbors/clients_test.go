//go:build soak

package neighbors

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

const group = "billing"

// A client uses one library with its default timers, IDs and transport.
type client struct {
	name    string
	produce func(ctx context.Context, addr, topic, value string) error
	// consume commits each record after handle has accepted it.
	consume func(ctx context.Context, addr, topic string, handle handler) error
}

type handler func(value string) error

var clients = []client{
	{"franz-go", produceWithFranz, consumeWithFranz},
	{"sarama", produceWithSarama, consumeWithSarama},
	{"kafka-go", produceWithKafkaGo, consumeWithKafkaGo},
}

func produceWithFranz(ctx context.Context, addr, topic, value string) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr))
	if err != nil {
		return err
	}
	defer cl.Close()
	return cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr()
}

func consumeWithFranz(ctx context.Context, addr, topic string, handle handler) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for _, r := range cl.PollFetches(ctx).Records() {
			if err := handle(string(r.Value)); err != nil {
				return err
			}
			if err := cl.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
	}
	return nil
}

func produceWithSarama(_ context.Context, addr, topic, value string) error {
	producer, err := sarama.NewSyncProducer([]string{addr}, nil)
	if err != nil {
		return err
	}
	defer producer.Close()
	_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(value)})
	return err
}

func consumeWithSarama(ctx context.Context, addr, topic string, handle handler) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	consumer, err := sarama.NewConsumerGroup([]string{addr}, group, config)
	if err != nil {
		return err
	}
	defer consumer.Close()
	for err == nil && ctx.Err() == nil {
		err = consumer.Consume(ctx, []string{topic}, handle)
	}
	return err
}

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := h(string(m.Value)); err != nil {
			return err
		}
		session.MarkMessage(m, "")
	}
	return nil
}

func produceWithKafkaGo(ctx context.Context, addr, topic, value string) error {
	w := &kafka.Writer{Addr: kafka.TCP(addr), Topic: topic, RequiredAcks: kafka.RequireAll}
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Value: []byte(value)})
}

func consumeWithKafkaGo(ctx context.Context, addr, topic string, handle handler) error {
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{addr}, GroupID: group, Topic: topic})
	defer r.Close()
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := handle(string(m.Value)); err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}
