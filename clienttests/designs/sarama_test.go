//go:build long

package designs

import (
	"context"
	"time"

	"github.com/IBM/sarama"
)

func saramaConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.V3_6_0_0
	return config
}

func newSaramaWriter(inst instance) (writeFunc, func(), error) {
	config := saramaConfig()
	config.Producer.RequiredAcks, config.Producer.Return.Successes = sarama.WaitForAll, true
	producer, err := sarama.NewSyncProducer(inst.p.Addrs(), config)
	if err != nil {
		return nil, nil, err
	}
	write := func(_ context.Context, m message) error {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{
			Topic: m.topic, Key: sarama.ByteEncoder(m.key), Value: sarama.ByteEncoder(m.value),
		})
		return err
	}
	return write, func() { _ = producer.Close() }, nil
}

func consumeWithSarama(inst instance, id string) error {
	config := saramaConfig()
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = inst.Commit == onTimer
	config.Consumer.Offsets.AutoCommit.Interval = inst.Interval
	config.Consumer.Group.Session.Timeout = inst.Session
	config.Consumer.Group.Rebalance.GroupStrategies = []sarama.BalanceStrategy{map[string]sarama.BalanceStrategy{
		"range":      sarama.NewBalanceStrategyRange(),
		"roundrobin": sarama.NewBalanceStrategyRoundRobin(),
		"sticky":     sarama.NewBalanceStrategySticky(),
	}[inst.Strategy]}
	if inst.IsStatic {
		config.Consumer.Group.InstanceId = id
	}
	consumers, err := sarama.NewConsumerGroup(inst.p.Addrs(), group, config)
	if err != nil {
		return err
	}
	defer consumers.Close()
	ctx, fail := context.WithCancelCause(inst.stop)
	defer fail(nil)
	for ctx.Err() == nil {
		if consumers.Consume(ctx, inst.topics(), claims{inst, fail}) != nil {
			pause(ctx, time.Second)
		}
	}
	return context.Cause(ctx)
}

// claims implements sarama.ConsumerGroupHandler.
type claims struct {
	instance
	fail func(error)
}

func (claims) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claims) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c claims) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	h := handler{c.instance, func(batch []message) error {
		session.MarkMessage(batch[len(batch)-1].original.(*sarama.ConsumerMessage), "")
		if c.Commit == afterEach {
			session.Commit()
		}
		return nil
	}}
	next := func(ctx context.Context) (message, bool) {
		select {
		case m, ok := <-claim.Messages():
			if ok {
				return message{m.Topic, m.Key, m.Value, m}, true
			}
		case <-ctx.Done():
		}
		return message{}, false
	}
	for ctx := session.Context(); ctx.Err() == nil; {
		batch := c.gather(ctx, next)
		if len(batch) == 0 {
			break
		}
		if err := h.finish(ctx, batch); err != nil && ctx.Err() == nil {
			c.fail(err)
		}
	}
	return nil
}
