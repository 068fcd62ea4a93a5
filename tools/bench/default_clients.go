package main

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var defaultClients = []defaultClient{
	{"franz-go-autocommit", franzProduce, franzConsumer{}.consume},
	{"franz-go-manual", franzProduce, franzConsumer{manualCommits: true}.consume},
	{"kafka-go", kafkaGoProduce, kafkaGoConsume},
	{"sarama", saramaProduce, saramaConsume},
}

func franzProduce(ctx context.Context, addr, topic string, keys []string) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr))
	if err != nil {
		return err
	}
	defer cl.Close()
	var records []*kgo.Record
	for _, key := range keys {
		records = append(records, &kgo.Record{Topic: topic, Key: []byte(key)})
	}
	return cl.ProduceSync(ctx, records...).FirstErr()
}

type franzConsumer struct{ manualCommits bool }

func (c franzConsumer) consume(ctx context.Context, addr, topic string, handled func(string)) error {
	opts := []kgo.Opt{kgo.SeedBrokers(addr), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic)}
	if c.manualCommits {
		opts = append(opts, kgo.DisableAutoCommit())
	}
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return err
		}
		if c.manualCommits {
			_ = cl.CommitUncommittedOffsets(ctx) // a rebalance may reject it; the next commit covers it
		}
		fetches.EachRecord(func(r *kgo.Record) { handled(string(r.Key)) })
	}
}

func kafkaGoProduce(ctx context.Context, addr, topic string, keys []string) error {
	transport := &kafka.Transport{} // the shared one would cache metadata between runs
	defer transport.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(addr), Topic: topic, Transport: transport}
	defer w.Close()
	var messages []kafka.Message
	for _, key := range keys {
		messages = append(messages, kafka.Message{Key: []byte(key)})
	}
	return w.WriteMessages(ctx, messages...)
}

func kafkaGoConsume(ctx context.Context, addr, topic string, handled func(string)) error {
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{addr}, GroupID: topic, Topic: topic})
	defer r.Close()
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		_ = r.CommitMessages(ctx, m) // a rebalance may reject it; the record is then read again
		handled(string(m.Key))
	}
}

func saramaProduce(_ context.Context, addr, topic string, keys []string) error {
	p, err := sarama.NewSyncProducer([]string{addr}, nil)
	if err != nil {
		return err
	}
	defer p.Close()
	var messages []*sarama.ProducerMessage
	for _, key := range keys {
		messages = append(messages, &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(key)})
	}
	return p.SendMessages(messages)
}

func saramaConsume(ctx context.Context, addr, topic string, handled func(string)) error {
	conf := sarama.NewConfig()
	conf.Consumer.Offsets.Initial = sarama.OffsetOldest
	g, err := sarama.NewConsumerGroup([]string{addr}, topic, conf)
	if err != nil {
		return err
	}
	defer g.Close()
	for ctx.Err() == nil && err == nil {
		err = g.Consume(ctx, []string{topic}, saramaHandler(handled))
	}
	return err
}

type saramaHandler func(key string)

func (saramaHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h saramaHandler) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		s.MarkMessage(m, "")
		h(string(m.Key))
	}
	return nil
}
