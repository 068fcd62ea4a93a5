package workers

import (
	"context"
	"time"

	"github.com/segmentio/kafka-go"
)

// KafkaGoConfig says how the kafka-go workers connect.
type KafkaGoConfig struct {
	// Connect completes the configurations of the reader and the writer.
	Connect func(*kafka.ReaderConfig, *kafka.Writer)
	// Writes bounds the writes. It outlives a graceful shutdown, so the last message is finished.
	Writes context.Context
}

// loop calls step until it returns an error.
func (c KafkaGoConfig) loop(step func(*kafka.Reader, *kafka.Writer) error) error {
	config := kafka.ReaderConfig{GroupID: group, Topic: input, JoinGroupBackoff: 50 * time.Millisecond}
	w := &kafka.Writer{Topic: output, RequiredAcks: kafka.RequireAll, BatchSize: 1, MaxAttempts: 2}
	c.Connect(&config, w)
	defer w.Close()
	r := kafka.NewReader(config)
	defer r.Close()
	for {
		if err := step(r, w); err != nil {
			return err
		}
	}
}

// KafkaGoFetchThenCommit forwards every message at least once.
func KafkaGoFetchThenCommit(ctx context.Context, c KafkaGoConfig) error {
	return c.loop(func(r *kafka.Reader, w *kafka.Writer) error {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := w.WriteMessages(c.Writes, kafka.Message{Key: m.Key, Value: m.Value}); err != nil {
			return err
		}
		return r.CommitMessages(ctx, m)
	})
}

// KafkaGoReadMessage forwards messages.
//
// Bug: ReadMessage commits a message before it returns it.
func KafkaGoReadMessage(ctx context.Context, c KafkaGoConfig) error {
	return c.loop(func(r *kafka.Reader, w *kafka.Writer) error {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		return w.WriteMessages(c.Writes, kafka.Message{Key: m.Key, Value: m.Value})
	})
}

// KafkaGoSkipOnError forwards messages and does not commit one whose write failed.
//
// Bug: the commit of the next message covers the failed one too.
func KafkaGoSkipOnError(ctx context.Context, c KafkaGoConfig) error {
	return c.loop(func(r *kafka.Reader, w *kafka.Writer) error {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if w.WriteMessages(c.Writes, kafka.Message{Key: m.Key, Value: m.Value}) != nil {
			return nil
		}
		return r.CommitMessages(ctx, m)
	})
}
