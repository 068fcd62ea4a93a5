package clienttests

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// TestUnreadSaramaChannelIsNamed polls, because the stacks show the channel only after the first response.
func TestUnreadSaramaChannelIsNamed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fails, drains bool
		want          string
	}{
		"successes": {want: "AsyncProducer.Successes()"},
		"errors":    {fails: true, want: "AsyncProducer.Errors()"},
		"drained":   {drains: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := fakekafka.Start(t, fakekafka.Topic("ticks", 1), fakekafka.RestartOnError()) // Close returns the unread error
			if c.fails {
				k.On(fakekafka.Produce).Fail(fakekafka.InvalidRecord)
			}
			drained := make(chan struct{})
			k.Go("ticker", func(ctx context.Context, p *fakekafka.Process) error {
				config := sarama.NewConfig()
				config.Producer.Return.Successes = true
				producer, err := sarama.NewAsyncProducer(p.Addrs(), config)
				if err != nil {
					return err
				}
				producer.Input() <- &sarama.ProducerMessage{Topic: "ticks"}
				if c.drains {
					<-producer.Successes()
					close(drained)
				}
				<-ctx.Done()
				return producer.Close()
			})
			message := func() string {
				ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
				defer cancel()
				_, err := k.Topic("ticks").Take(ctx, 2)
				return err.Error()
			}
			if c.drains {
				<-drained
				require.NotContains(t, message(), "sarama's")
				return
			}
			require.Eventually(t, func() bool { return strings.Contains(message(), c.want) }, time.Minute, 20*time.Millisecond)
		})
	}
}
