package quickstart

import (
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestDeadLetter(t *testing.T) {
	t.Parallel()
	k := startCluster(t)
	startWorker(k, "worker")
	poison := fakekafka.KV("bob", "not JSON")
	k.Topic("orders").Produce(poison.On(0), order.On(0))

	k.Topic("dead-letters").AwaitRecords(t, fakekafka.InOrder(poison.HasHeader("error", "invalid order")))
	k.Topic("receipts").AwaitRecords(t, fakekafka.InOrder(receipt))
	k.Group("billing").AwaitLag(t, 0)
}
