package clienttests

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

type startMemberFunc func(t *testing.T, k *fakekafka.Cluster, clientID string)

// Three members start together and a fourth joins. No run sets a Seed.
func TestAssignmentsAreRepeatable(t *testing.T) {
	long.Only(t)
	t.Parallel()
	franz := func(opts ...kgo.Opt) startMemberFunc {
		return func(t *testing.T, k *fakekafka.Cluster, id string) {
			pollingFranzMember(t, k, append([]kgo.Opt{kgo.ClientID(id)}, opts...)...)
		}
	}
	for name, start := range map[string]startMemberFunc{
		"franz-go KIP-848 uniform":               franz(kgo.ServerSideBalancer()),
		"franz-go KIP-848 range":                 franz(kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer())),
		"franz-go range":                         franz(kgo.Balancers(kgo.RangeBalancer())),
		"franz-go roundrobin":                    franz(kgo.Balancers(kgo.RoundRobinBalancer())),
		"franz-go cooperative-sticky, one topic": franz(kgo.ConsumeTopics("orders")),
		"kafka-go range":                         idleKafkaGoMember,
		"sarama range":                           idleSaramaMember,
	} {
		t.Run(name, func(t *testing.T) {
			results := map[string]bool{}
			run := synctest.Test
			if name == "sarama range" { // Sarama cannot run in a bubble
				run = func(t *testing.T, f func(*testing.T)) { t.Run("run", f) }
			}
			for range 8 {
				run(t, func(t *testing.T) {
					k, g := billingCluster(t)
					g.ExpectMembers(3)
					for _, id := range []string{"w1", "w2", "w3"} {
						start(t, k, id)
					}
					g.AwaitStable(t, 3)
					first := g.Assignment()
					start(t, k, "w4")
					g.AwaitStable(t, 4)
					g.RequireNoDoubleOwner(t)
					results[fmt.Sprint(first, g.Assignment())] = true
				})
			}
			require.Len(t, results, 1)
		})
	}
}

func TestKIP848MembersWithOneClientIDAreOrderedByArrival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, g := billingCluster(t)
		var clients []*kgo.Client
		for i := range 5 {
			clients = append(clients, pollingFranzMember(t, k, kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer())))
			g.AwaitStable(t, i+1)
		}
		for i, cl := range clients {
			id, _ := cl.GroupMetadata()
			g.AwaitOwner(t, "refunds", int32(i), id)
		}
	})
}

func idleKafkaGoMember(t *testing.T, k *fakekafka.Cluster, id string) {
	group, err := kafkago.NewConsumerGroup(kafkago.ConsumerGroupConfig{ID: "billing", Brokers: k.Addrs(),
		Topics: []string{"orders", "refunds"}, Dialer: &kafkago.Dialer{ClientID: id, DialFunc: k.DialContext}})
	require.NoError(t, err)
	untilTestEnds(t, func(ctx context.Context) { _, _ = group.Next(ctx) }, group.Close)
}

type clusterDialer struct{ k *fakekafka.Cluster }

func (d clusterDialer) Dial(network, addr string) (net.Conn, error) {
	return d.k.DialContext(context.Background(), network, addr)
}

func idleSaramaMember(t *testing.T, k *fakekafka.Cluster, id string) {
	cfg := sarama.NewConfig()
	cfg.ClientID, cfg.Net.Proxy.Enable, cfg.Net.Proxy.Dialer = id, true, clusterDialer{k}
	cfg.Consumer.Group.Heartbeat.Interval = 20 * time.Millisecond
	group, err := sarama.NewConsumerGroup(k.Addrs(), "billing", cfg)
	require.NoError(t, err)
	untilTestEnds(t, func(ctx context.Context) {
		_ = group.Consume(ctx, []string{"orders", "refunds"}, watchingHandler{newWorker(), "orders"})
	}, group.Close)
}

// untilTestEnds repeats step in the background and then calls stop.
func untilTestEnds(t *testing.T, step func(context.Context), stop func() error) {
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(func() {
		for t.Context().Err() == nil {
			step(t.Context())
		}
		_ = stop()
	})
}
