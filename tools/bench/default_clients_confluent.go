//go:build rdmock

package main

import (
	"context"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

func init() {
	defaultClients = append(defaultClients, defaultClient{"confluent", confluentProduce, confluentConsume})
}

func confluentProduce(ctx context.Context, addr, topic string, keys []string) error {
	p, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": addr})
	if err != nil {
		return err
	}
	defer p.Close()
	reports := make(chan kafka.Event, len(keys))
	to := kafka.TopicPartition{Topic: &topic, Partition: kafka.PartitionAny}
	for _, key := range keys {
		if err := p.Produce(&kafka.Message{TopicPartition: to, Key: []byte(key)}, reports); err != nil {
			return err
		}
	}
	for range keys {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case e := <-reports:
			if m, ok := e.(*kafka.Message); ok && m.TopicPartition.Error != nil {
				return m.TopicPartition.Error
			}
		}
	}
	return nil
}

func confluentConsume(ctx context.Context, addr, topic string, handled func(string)) error {
	c, err := kafka.NewConsumer(&kafka.ConfigMap{"bootstrap.servers": addr, "group.id": topic, "auto.offset.reset": "earliest"})
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.Subscribe(topic, nil); err != nil {
		return err
	}
	for ctx.Err() == nil {
		if m, ok := c.Poll(20).(*kafka.Message); ok {
			handled(string(m.Key))
		}
	}
	return ctx.Err()
}
