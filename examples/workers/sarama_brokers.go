package workers

import (
	"context"
	"time"

	"github.com/IBM/sarama"
)

// connectTo connects a worker to the brokers without an adapter, and shortens its timers.
func connectTo(brokers []string) SaramaConnect {
	return func(c *sarama.Config) []string {
		const short = 10 * time.Millisecond
		c.Consumer.MaxWaitTime = short
		c.Consumer.Offsets.AutoCommit.Interval = 5 * short
		c.Consumer.Group.Heartbeat.Interval = 5 * short
		c.Consumer.Group.Rebalance.Retry.Backoff = short
		c.Consumer.Retry.Backoff = short
		c.Metadata.Retry.Backoff = short
		c.Producer.Retry.Backoff = short
		return brokers
	}
}

// SaramaSendThenMark runs [SaramaConnect.SendThenMark] on the brokers.
func SaramaSendThenMark(ctx context.Context, brokers []string) error {
	return connectTo(brokers).SendThenMark(ctx)
}

// SaramaMarkFirst runs [SaramaConnect.MarkFirst] on the brokers.
func SaramaMarkFirst(ctx context.Context, brokers []string) error {
	return connectTo(brokers).MarkFirst(ctx)
}

// SaramaDeferredMark runs [SaramaConnect.DeferredMark] on the brokers.
func SaramaDeferredMark(ctx context.Context, brokers []string) error {
	return connectTo(brokers).DeferredMark(ctx)
}

// SaramaConsumeOnce runs [SaramaConnect.ConsumeOnce] on the brokers.
func SaramaConsumeOnce(ctx context.Context, brokers []string) error {
	return connectTo(brokers).ConsumeOnce(ctx)
}
