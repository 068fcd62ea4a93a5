//go:build long

package quickstart

import (
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestOutage(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1), fakekafka.WaitLimit(time.Minute))
	startWorker(k, "worker")
	k.Group("billing").AwaitFetching(t)

	outage := k.On(fakekafka.AnyAPI).Drop()
	outage.AwaitCount(t, 1)
	time.Sleep(5 * time.Second) // the client retries in real time
	outage.Remove()

	k.Topic("orders").Produce(order)
	k.Topic("receipts").AwaitRecords(t, fakekafka.AtLeastOnce(receipt))
	k.Group("billing").AwaitLag(t, 0)
}
