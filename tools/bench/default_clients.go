package main

import (
	"context"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
)

const kip848Client = "franz-go-kip848"

var defaultClients = []defaultClient{
	{"franz-go-cooperative", franzProduce, franzConsumer{}.consume},
	{"franz-go-range", franzProduce, franzConsumer{kgo.Balancers(kgo.RangeBalancer())}.consume},
	{kip848Client, franzProduce, franzConsumer{kgo.ServerSideBalancer()}.consume},
	{"kafka-go", kafkaGoProduce, kafkaGoConsume},
	{"sarama", saramaProduce, saramaConsume},
}

func franzProduce(ctx context.Context, to wiring, topic string, keys []string) error {
	cl, err := kgo.NewClient(to.franzOpts("producer")...)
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

type franzConsumer []kgo.Opt

func (c franzConsumer) consume(ctx context.Context, to wiring, id, topic string, handled func(string)) error {
	opts := append(to.franzOpts(id), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())
	cl, err := kgo.NewClient(append(opts, c...)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return err
		}
		_ = cl.CommitUncommittedOffsets(ctx) // a rebalance may reject it; the next commit covers it
		fetches.EachRecord(func(r *kgo.Record) { handled(string(r.Key)) })
	}
}

func kafkaGoProduce(ctx context.Context, to wiring, topic string, keys []string) error {
	transport := &kafka.Transport{} // the shared one would cache metadata between runs
	defer transport.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(to.addr), Topic: topic, Transport: transport}
	if to.target != nil {
		w.BatchTimeout = time.Millisecond // the adapter leaves it to the application
		kafkagotest.ConfigureWriter(to.target, "producer", w)
	}
	defer w.Close()
	var messages []kafka.Message
	for _, key := range keys {
		messages = append(messages, kafka.Message{Key: []byte(key)})
	}
	return w.WriteMessages(ctx, messages...)
}

func kafkaGoConsume(ctx context.Context, to wiring, id, topic string, handled func(string)) error {
	config := kafka.ReaderConfig{Brokers: []string{to.addr}, GroupID: topic, Topic: topic}
	if to.target != nil {
		kafkagotest.ConfigureReader(to.target, id, &config)
	}
	r := kafka.NewReader(config)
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

func saramaSettings(to wiring, id string) *sarama.Config {
	conf := sarama.NewConfig()
	conf.Producer.Return.Successes = true
	conf.Consumer.Offsets.Initial = sarama.OffsetOldest
	if to.target != nil {
		saramatest.Configure(to.target, id, conf)
	}
	return conf
}

func saramaProduce(_ context.Context, to wiring, topic string, keys []string) error {
	p, err := sarama.NewSyncProducer([]string{to.addr}, saramaSettings(to, "producer"))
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

func saramaConsume(ctx context.Context, to wiring, id, topic string, handled func(string)) error {
	g, err := sarama.NewConsumerGroup([]string{to.addr}, topic, saramaSettings(to, id))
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
