//go:build long

package designs

import (
	"context"
	"time"

	"github.com/segmentio/kafka-go"
)

func newKafkaGoWriter(inst instance) (writeFunc, func(), error) {
	w := &kafka.Writer{
		Addr: kafka.TCP(inst.p.Addrs()...), Balancer: &kafka.Hash{},
		RequiredAcks: kafka.RequireAll, BatchTimeout: 10 * time.Millisecond,
	}
	write := func(ctx context.Context, m message) error {
		return w.WriteMessages(ctx, kafka.Message{Topic: m.topic, Key: m.key, Value: m.value})
	}
	return write, func() { _ = w.Close() }, nil
}

func consumeWithKafkaGo(inst instance, _ string) error {
	config := kafka.ReaderConfig{Brokers: inst.p.Addrs(), GroupID: group, GroupTopics: inst.topics(), SessionTimeout: inst.Session}
	if inst.Commit == onTimer {
		config.CommitInterval = inst.Interval
	}
	if inst.Strategy == "roundrobin" {
		config.GroupBalancers = []kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{}}
	}
	r := kafka.NewReader(config)
	defer r.Close()
	h := handler{inst, func(batch []message) error {
		var originals []kafka.Message
		for _, m := range batch {
			originals = append(originals, m.original.(kafka.Message))
		}
		_ = r.CommitMessages(inst.grace, originals...) // the next commit covers a failed one
		return nil
	}}
	next := func(ctx context.Context) (message, bool) {
		m, err := r.FetchMessage(ctx)
		return message{m.Topic, m.Key, m.Value, m}, err == nil
	}
	for inst.stop.Err() == nil {
		batch := inst.gather(inst.stop, next)
		if len(batch) == 0 {
			pause(inst.stop, time.Second)
		}
		if err := h.finish(inst.stop, batch); err != nil {
			return err
		}
	}
	return nil
}
