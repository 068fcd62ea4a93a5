//go:build long

package quickstart

import (
	"testing"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestNoLoss(t *testing.T) {
	t.Parallel()
	explore.Run(t, explore.Scenario{
		Options:  options,
		Promises: []explore.Promise{{Topic: "receipts", Guarantee: explore.AtLeastOnce}},
		Faults:   []explore.Kind{explore.Stall, explore.RejectedWrite, explore.UnreadablePartition},
		CoreOnly: true,
		Parallel: 4,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("orders").Produce(order.On(0))
			startWorker(k, "worker")
			k.Group("billing").AwaitFetching(t)
			k.Topic("orders").Produce(order2.On(0)) // the commit of a second batch also covers the first
		},
	})
}
