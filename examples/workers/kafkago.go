package workers

import (
	"context"
	"net"
	"time"

	"github.com/segmentio/kafka-go"
)

// KafkaGoConfig says how the kafka-go workers connect.
type KafkaGoConfig struct {
	Brokers []string
	Dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	// Writes bounds the writes. It outlives a graceful shutdown, so the last message is finished.
	Writes context.Context
	// Connect, if set, completes the configurations of the reader and the writer.
	Connect func(*kafka.ReaderConfig, *kafka.Writer)
}

// loop calls step until it returns an error.
func (c KafkaGoConfig) loop(step func(*kafka.Reader, *kafka.Writer) error) error {
	transport := &kafka.Transport{Dial: c.Dial}
	defer transport.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(c.Brokers...), Topic: output, Transport: transport, RequiredAcks: kafka.RequireAll, BatchSize: 1, MaxAttempts: 2}
	defer w.Close()
	config := kafka.ReaderConfig{
		Brokers: c.Brokers, GroupID: group, Topic: input, Dialer: &kafka.Dialer{DialFunc: c.Dial},
		MaxWait: 100 * time.Millisecond, HeartbeatInterval: 100 * time.Millisecond, JoinGroupBackoff: 50 * time.Millisecond,
	}
	if c.Connect != nil {
		c.Connect(&config, w)
	}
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
