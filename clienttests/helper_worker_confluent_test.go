//go:build long && cgo

package clienttests

import (
	"context"
	"errors"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

// rdWorker returns a function that starts a librdkafka member. settings override the defaults.
func rdWorker(settings kafka.ConfigMap) func(addr, group, topic string) (*worker, error) {
	return func(addr, group, topic string) (*worker, error) {
		w := newWorker()
		conf := kafka.ConfigMap{"bootstrap.servers": addr, "group.id": group, "auto.offset.reset": "earliest"}
		if topic[0] == '^' {
			conf["topic.metadata.refresh.interval.ms"] = int(regexRefresh.Milliseconds())
		}
		for name, value := range settings {
			conf[name] = value
		}
		c, err := kafka.NewConsumer(&conf)
		if err != nil {
			return nil, err
		}
		changed := func(_ *kafka.Consumer, ev kafka.Event) error {
			switch ev := ev.(type) {
			case kafka.AssignedPartitions:
				w.change(func() { w.owned += len(ev.Partitions); w.called("assigned", len(ev.Partitions)) })
			case kafka.RevokedPartitions:
				callback := "revoked"
				if c.AssignmentLost() {
					callback = "lost"
				}
				w.change(func() { w.owned -= len(ev.Partitions); w.called(callback, len(ev.Partitions)) })
			}
			return nil
		}
		w.extend = func(add bool) error { return c.SubscribeTopics(topics(topic, add), changed) }
		w.unsubscribe = c.Unsubscribe
		if err := w.extend(false); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		stop, done := make(chan struct{}), make(chan struct{})
		go func() {
			defer close(done)
			for {
				select {
				case <-stop:
					return
				default:
				}
				var failed kafka.Error
				if m, err := c.ReadMessage(20 * time.Millisecond); err == nil {
					w.receive(m.Value)
				} else if errors.As(err, &failed) && !failed.IsTimeout() {
					w.reportError(errors.New(failed.Code().String())) // the full text has addresses
				}
			}
		}()
		w.commit = func(context.Context) error {
			var failed kafka.Error
			if _, err := c.Commit(); errors.As(err, &failed) && failed.Code() != kafka.ErrNoOffset {
				return err
			}
			return nil
		}
		w.close = func() error {
			close(stop)
			<-done
			// Close discards the queued messages but commits their offsets. Pause empties the queue
			// first.
			if mine, err := c.Assignment(); err == nil {
				_ = c.Pause(mine)
			}
			return c.Close()
		}
		return w, nil
	}
}
