package clienttests

import (
	"context"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestAdviceOnTheBatchTimeoutOfKafkaGo(t *testing.T) {
	t.Parallel()
	const records = 20
	await := func(batchTimeout time.Duration) (failure string) {
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			k.Go("shop", func(ctx context.Context, p *fakekafka.Process) error {
				w := &kafka.Writer{Topic: "orders", RequiredAcks: kafka.RequireAll, BatchTimeout: batchTimeout}
				kafkagotest.ConfigureWriter(p, "writer", w)
				defer w.Close()
				for range records {
					if err := w.WriteMessages(ctx, kafka.Message{Value: []byte("paid")}, kafka.Message{Value: []byte("sent")}); err != nil {
						return err
					}
				}
				<-ctx.Done()
				return nil
			})
			failure = faketb.Run(t, func(t testing.TB) { k.Topic("orders").AwaitCount(t, 2*records) })
		}, fakekafka.Topic("orders", 2))
		return failure
	}
	require.Contains(t, await(0), "if the application has the default BatchTimeout, set a lower one")
	require.Empty(t, await(time.Millisecond))
}
