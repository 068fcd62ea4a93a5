package kafkatest

import (
	"context"
	"testing"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestFranzGo(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1))
	k.Go("worker", runFranzGo)
	k.Group("billing").AwaitFetching(t)

	k.Topic("orders").Produce(fakekafka.KV("ada", "12.50"))
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("ada", "paid: 12.50")))
}

// runFranzGo stands for your service. It writes a receipt for each order until ctx ends.
func runFranzGo(ctx context.Context, p *fakekafka.Process) error {
	opts := kgotest.Opts(p, "worker") // the broker's address and short timers
	cl, err := kgo.NewClient(append(opts, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for _, order := range cl.PollFetches(ctx).Records() {
			receipt := &kgo.Record{Topic: "receipts", Key: order.Key, Value: []byte("paid: " + string(order.Value))}
			if err := cl.ProduceSync(context.WithoutCancel(ctx), receipt).FirstErr(); err != nil {
				return err
			}
		}
	}
	return nil
}
