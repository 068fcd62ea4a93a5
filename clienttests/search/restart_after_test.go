//go:build long

package search

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestRestartAfterBesideTheSearchsBrokerFaults(t *testing.T) {
	t.Parallel()
	explore.Run(t, explore.Scenario{
		Options: []fakekafka.Option{
			fakekafka.InMemoryNetwork(), fakekafka.Brokers(3), fakekafka.WaitLimit(time.Minute),
			fakekafka.Topic("in", 1), fakekafka.Topic("out", 1),
		},
		Faults: []explore.Kind{explore.RestartBroker, explore.RemoveBroker}, MaxRuns: 20,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Go("worker", franzPoller(handlesRecords, forward, kgo.DisableAutoCommit()))
			k.Group("g").AwaitFetching(t)
			k.Broker(2).RestartAfter(time.Second)
			k.Broker(3).RestartAfter(time.Second)
			k.Topic("in").Produce(fakekafka.V("x"))
			k.Group("g").AwaitLag(t, 0)
		},
	})
}
