package workers

import (
	"context"

	"github.com/IBM/sarama"
)

// SaramaConnect completes the configuration of a sarama worker and returns the brokers' addresses.
type SaramaConnect func(*sarama.Config) []string

func saramaConfig() *sarama.Config {
	c := sarama.NewConfig()
	c.Consumer.Offsets.Initial = sarama.OffsetOldest
	c.Producer.RequiredAcks = sarama.WaitForAll
	c.Producer.Return.Successes = true
	return c
}

// saramaStep handles one message. send forwards it and commit commits it.
type saramaStep func(send func() error, commit func()) error

type saramaHandler struct {
	producer sarama.SyncProducer
	step     saramaStep
	fail     context.CancelCauseFunc
}

func (saramaHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h saramaHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		send := func() error {
			_, _, err := h.producer.SendMessage(&sarama.ProducerMessage{Topic: output, Key: sarama.ByteEncoder(m.Key), Value: sarama.ByteEncoder(m.Value)})
			return err
		}
		commit := func() {
			session.MarkMessage(m, "")
			session.Commit()
		}
		if err := h.step(send, commit); err != nil {
			h.fail(err)
			return err
		}
	}
	return nil
}

// runSarama consumes until ctx ends or an error occurs. Consume returns at every rebalance, and
// rejoin says whether it is called again.
func runSarama(ctx context.Context, connect SaramaConnect, c *sarama.Config, rejoin bool, step saramaStep) error {
	brokers := connect(c)
	client, err := sarama.NewClient(brokers, c)
	if err != nil {
		return err
	}
	defer client.Close()
	// sarama connects on first use. If two partitions do that at once, one can get ErrNotConnected.
	for _, broker := range client.Brokers() {
		_ = broker.Open(c) // it connects in the background, and a send reports the error
	}
	producer, err := sarama.NewSyncProducerFromClient(client)
	if err != nil {
		return err
	}
	defer producer.Close()
	consumer, err := sarama.NewConsumerGroup(brokers, group, c)
	if err != nil {
		return err
	}
	defer consumer.Close()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	for again := true; again && ctx.Err() == nil; again = rejoin {
		if err := consumer.Consume(ctx, []string{input}, saramaHandler{producer, step, fail}); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

func sendThenCommit(send func() error, commit func()) error {
	if err := send(); err != nil {
		return err
	}
	commit()
	return nil
}

// SendThenMark forwards every message at least once.
func (connect SaramaConnect) SendThenMark(ctx context.Context) error {
	return runSarama(ctx, connect, saramaConfig(), true, sendThenCommit)
}

// MarkFirst forwards messages.
//
// Bug: it marks a message before it has handled it.
func (connect SaramaConnect) MarkFirst(ctx context.Context) error {
	return runSarama(ctx, connect, saramaConfig(), true, func(send func() error, commit func()) error {
		commit()
		return send()
	})
}

// DeferredMark forwards messages and leaves retries to redelivery.
//
// Bug: the deferred mark also runs when the send fails.
func (connect SaramaConnect) DeferredMark(ctx context.Context) error {
	c := saramaConfig()
	c.Producer.Retry.Max = 0
	return runSarama(ctx, connect, c, true, func(send func() error, commit func()) error {
		defer commit()
		return send()
	})
}

// ConsumeOnce forwards messages.
//
// Bug: it does not call Consume in a loop, so it exits at the first rebalance.
func (connect SaramaConnect) ConsumeOnce(ctx context.Context) error {
	return runSarama(ctx, connect, saramaConfig(), false, sendThenCommit)
}
