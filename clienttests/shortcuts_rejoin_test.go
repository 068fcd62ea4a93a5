package clienttests

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// The franz-go tests run in synctest bubbles, so their durations do not depend on the machine's load.

// pollingFranzMember starts a consumer in the group "billing". It stops when the test ends.
func pollingFranzMember(t *testing.T, k *fakekafka.Cluster, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(k.Bootstrap()), kgo.Dialer(k.DialContext),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders", "refunds")}, opts...)...)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			cl.PollFetches(ctx)
		}
	}()
	t.Cleanup(func() { cancel(); <-done; cl.Close() })
	return cl
}

func billingCluster(t *testing.T, opts ...fakekafka.Option) (*fakekafka.Cluster, *fakekafka.Group) {
	k := fakekafka.Start(t, append(opts, fakekafka.InMemoryNetwork(),
		fakekafka.Topic("orders", 12), fakekafka.Topic("refunds", 5), fakekafka.Topic("more", 1))...)
	return k, k.Group("billing")
}

// bubbleTimeUntil advances the bubble's clock until ok holds, and returns the time that took.
func bubbleTimeUntil(t *testing.T, g *fakekafka.Group, ok func(fakekafka.GroupState) bool) time.Duration {
	t.Helper()
	start := time.Now()
	for synctest.Wait(); !ok(g.State()); synctest.Wait() {
		if time.Since(start) > 30*time.Second {
			t.Fatalf("the condition was not met\n%s", g.Timeline())
		}
		time.Sleep(10 * time.Millisecond)
	}
	return time.Since(start)
}

func TestShortcutsDoNotDelayFranzGoRejoin(t *testing.T) {
	const ms = time.Millisecond
	force := (*kgo.Client).ForceRebalance
	add := func(cl *kgo.Client) { cl.AddConsumeTopics("more") }
	purge := func(cl *kgo.Client) { cl.PurgeTopicsFromConsuming("refunds") }
	short := []kgo.Opt{kgo.HeartbeatInterval(100 * ms)}
	kip848 := []kgo.Opt{kgo.ServerSideBalancer()}
	for _, tc := range []struct {
		name    string
		cluster fakekafka.Option
		opts    []kgo.Opt
		trigger func(*kgo.Client)
		within  time.Duration
	}{
		{"ForceRebalance", fakekafka.Brokers(1), short, force, 10 * ms},
		{"ForceRebalance under ManualClock", fakekafka.ManualClock(time.Unix(1_700_000_000, 0)), short, force, 10 * ms},
		{"ForceRebalance at defaults", fakekafka.Brokers(1), nil, force, 10 * ms},
		{"add a topic", fakekafka.Brokers(1), nil, add, 50 * ms},
		{"add a topic on five brokers", fakekafka.Brokers(5), nil, add, 50 * ms},
		{"drop a topic", fakekafka.Brokers(1), nil, purge, 50 * ms},
		{"KIP-848 add a topic", fakekafka.Brokers(5), kip848, add, 250 * ms},
		{"KIP-848 drop a topic", fakekafka.Brokers(1), kip848, purge, 250 * ms},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k, g := billingCluster(t, tc.cluster)
				cl := pollingFranzMember(t, k, tc.opts...)
				g.AwaitStable(t, 1)
				time.Sleep(3550 * ms) // just after a classic heartbeat, in all cases
				epoch, start := g.State().Epoch, time.Now()
				tc.trigger(cl)
				bubbleTimeUntil(t, g, func(s fakekafka.GroupState) bool { return s.Epoch > epoch })
				require.LessOrEqual(t, time.Since(start), tc.within)
			})
		})
	}
}
