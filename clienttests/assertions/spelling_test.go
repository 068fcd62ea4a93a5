//go:build long || e2e

package assertions

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Without a software name, sarama joins with the same version as kafka-go. Watermill does so by default.
func TestAdviceNamesSettingsOfSarama(t *testing.T) {
	t.Parallel()
	for _, clientID := range []string{"sarama", "watermill"} {
		t.Run(clientID, func(t *testing.T) {
			k := fk.Start(t, fk.Version("3.9"), fk.Topic("orders", 1))
			g, orders := k.Group("billing"), k.Topic("orders")
			start := func(followsAdvice bool) *fk.App {
				c := sarama.NewConfig()
				c.ClientID, c.Version, c.ApiVersionsRequest = clientID, sarama.V1_0_0_0, false
				c.Consumer.MaxWaitTime = 10 * time.Millisecond
				if followsAdvice {
					c.Consumer.Offsets.Initial, c.Metadata.RefreshFrequency = sarama.OffsetOldest, 50*time.Millisecond
				}
				app := k.Go("worker", commitsWithSarama(c))
				g.AwaitFetching(t)
				orders.AddPartitions(1)
				return app
			}
			orders.Produce(fk.V("early"))
			app := start(false)
			orders.Produce(fk.V("new").On(1))
			text := g.LagAtMost(canceled(t), 0).Error()
			require.Contains(t, text, "Consumer.Offsets.Initial = OffsetOldest in sarama")
			require.Contains(t, text, "Metadata.RefreshFrequency in sarama")
			require.Equal(t, clientID != "sarama", strings.Contains(text, "kafka-go"), text)
			app.Stop()

			start(true)
			orders.Produce(fk.V("newer").On(2))
			g.AwaitLag(t, 0)
		})
	}
}

func commitsWithSarama(c *sarama.Config) func(context.Context, *fk.Process) error {
	return func(ctx context.Context, p *fk.Process) error {
		group, err := sarama.NewConsumerGroup(p.Addrs(), "billing", c)
		if err != nil {
			return err
		}
		for err == nil && ctx.Err() == nil {
			err = group.Consume(ctx, []string{"orders"}, commitsEach{})
		}
		return errors.Join(err, group.Close())
	}
}

type commitsEach struct{}

func (commitsEach) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (commitsEach) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (commitsEach) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		s.MarkMessage(m, "")
		s.Commit()
	}
	return nil
}
