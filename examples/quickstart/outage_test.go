//go:build long

package quickstart

import (
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestOutage(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1),
		fakekafka.WaitLimit(time.Minute), fakekafka.RestartOnError())
	startWorker(k, "worker")
	k.Group("billing").AwaitFetching(t)

	k.Broker(1).RestartAfter(10 * time.Second)

	k.Topic("orders").Produce(order)
	k.Topic("receipts").AwaitRecords(t, fakekafka.AtLeastOnce(receipt))
	k.Group("billing").AwaitLag(t, 0)
}
