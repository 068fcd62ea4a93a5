package docs

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// observedBalancer records whether a client ever passes its previous assignment to its balancer.
type observedBalancer struct {
	kgo.GroupBalancer
	remembered *atomic.Bool
}

func (b observedBalancer) JoinGroupMetadata(topics []string, previous map[string][]int32, generation int32) []byte {
	if len(previous) > 0 {
		b.remembered.Store(true)
	}
	return b.GroupBalancer.JoinGroupMetadata(topics, previous, generation)
}

// TestFranzGoBalancers checks what rebalances.md says about franz-go's sticky balancers, which may
// change with franz-go's version.
func TestFranzGoBalancers(t *testing.T) {
	for balancer, want := range map[kgo.GroupBalancer]int{
		kgo.StickyBalancer(): 77, kgo.RangeBalancer(): 45, kgo.CooperativeStickyBalancer(): 9,
	} {
		t.Run(balancer.ProtocolName(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var remembered atomic.Bool
				assert.Equal(t, want, movedByTenthWorker(t, observedBalancer{balancer, &remembered}))
				assert.Equal(t, balancer.IsCooperative(), remembered.Load(), "members report their previous assignment")
			})
		})
	}
}

func movedByTenthWorker(t *testing.T, balancer kgo.GroupBalancer) (moved int) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 90), fakekafka.InMemoryNetwork())
	g := k.Group("billing")
	start := func(n int) {
		cl, err := kgo.NewClient(kgo.SeedBrokers(k.Bootstrap()), kgo.Dialer(k.DialContext), kgo.Balancers(balancer),
			kgo.ClientID(fmt.Sprintf("worker-%02d", n)), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
		require.NoError(t, err)
		t.Cleanup(cl.Close)
	}
	g.ExpectMembers(9)
	for i := range 9 {
		start(i + 1)
	}
	g.AwaitStable(t, 9)
	before := g.Assignment()

	start(10)
	g.AwaitStable(t, 10)
	for member, topics := range before {
		for _, p := range topics["orders"] {
			if owner, _ := g.Owner("orders", p); owner != member {
				moved++
			}
		}
	}
	return moved
}
