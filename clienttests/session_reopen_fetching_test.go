package clienttests

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// After AwaitFetching, the fetch that opens a consumer's session is usually still waiting.
func TestEvictAllAfterAwaitFetching(t *testing.T) {
	long.Only(t)
	embeddedOnly(t)
	t.Parallel()
	topic := fakekafka.Topic("orders", 6)
	for name, strategy := range map[string]kgo.Opt{
		"eager":       kgo.Balancers(kgo.RangeBalancer()),
		"cooperative": kgo.Balancers(kgo.CooperativeStickyBalancer()),
		"KIP-848":     kgo.ServerSideBalancer(),
	} {
		test := func(t *testing.T, k *fakekafka.Cluster) {
			g, sessions := k.Group("billing"), k.FetchSessions()
			for i, id := range []string{"w1", "w2"} {
				cl, err := kgo.NewClient(append(kgotest.Opts(k, k.Name(id)), strategy,
					kgo.ConsumerGroup(k.Name("billing")), kgo.ConsumeTopics(k.Name("orders")))...)
				require.NoError(t, err)
				t.Cleanup(cl.Close)
				g.AwaitStable(t, i+1)
				g.AwaitFetching(t)
				require.Positive(t, sessions.EvictAll())
				sessions.AwaitReopened(t)
			}
		}
		t.Run(name+", loopback", func(t *testing.T) { test(t, fakekafka.Start(t, topic)) })
		t.Run(name+", three brokers", func(t *testing.T) { test(t, fakekafka.Start(t, fakekafka.Brokers(3), topic)) })
		t.Run(name+", scope", func(t *testing.T) { test(t, fakekafka.Start(t).Scope(t, topic)) })
		t.Run(name+", bubble", func(t *testing.T) { fakekafka.Bubble(t, test, topic) })
	}
}
