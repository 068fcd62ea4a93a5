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
		Faults:   []explore.Kind{explore.Stall, explore.RejectedWrite},
		CoreOnly: true,
		Parallel: 4,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			startWorker(k, "worker")
			k.Topic("orders").Produce(order.On(0))
			k.Requests(fakekafka.Produce).AwaitCount(t, 1)
			k.Topic("orders").Produce(order2.On(0)) // the commit of a second batch also covers the first
		},
	})
}
