package clienttests

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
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

// awaitNewHold returns just after the next heartbeat of the only member has been held.
func awaitNewHold(t *testing.T, g *fakekafka.Group) {
	t.Helper()
	bubbleTimeUntil(t, g, func(s fakekafka.GroupState) bool { return heartbeatsHeld(s, 1) != nil })
	bubbleTimeUntil(t, g, func(s fakekafka.GroupState) bool { return heartbeatsHeld(s, 1) == nil })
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
				if g.State().Protocol == "consumer" {
					awaitNewHold(t, g)
				} else {
					time.Sleep(3550 * ms) // just after a heartbeat, in all cases
				}
				epoch, start := g.State().Epoch, time.Now()
				tc.trigger(cl)
				bubbleTimeUntil(t, g, func(s fakekafka.GroupState) bool { return s.Epoch > epoch })
				require.LessOrEqual(t, time.Since(start), tc.within)
			})
		})
	}
}

func TestFranzGoIsRecognizedUnderACustomSoftwareName(t *testing.T) {
	for i, protocol := range []kgo.Opt{kgo.Balancers(kgo.RangeBalancer()), kgo.ServerSideBalancer()} {
		kip848 := i == 1
		t.Run(fmt.Sprint("KIP-848=", kip848), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k, g := billingCluster(t)
				opts := []kgo.Opt{protocol, kgo.SoftwareNameAndVersion("billing-service", "1.0")}
				pollingFranzMember(t, k, opts...)
				g.AwaitStable(t, 1)
				if kip848 {
					awaitNewHold(t, g)
					start := time.Now()
					pollingFranzMember(t, k, opts...)
					g.AwaitStable(t, 2)
					require.Less(t, time.Since(start), 100*time.Millisecond)
				}
				for _, e := range g.History() {
					require.NotEqual(t, groups.EventUnknownClient, e.Kind)
				}
			})
		})
	}
}

func TestHeldHeartbeatDoesNotStallJavaRejoin(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("orders-more", 1))
	m, err := startJVM(t).start("w1", k.Bootstrap(), "billing", "orders", "enable.auto.commit=false", "heartbeat.interval.ms=100")
	require.NoError(t, err)
	for _, command := range []string{"rebalance", "extend", "subscribe"} {
		requireRejoinEndsHold(t, k, func() error { return m.j.say(command, m.name) })
	}
	require.NoError(t, m.close())
}

// requireRejoinEndsHold triggers a rejoin while the only member's heartbeat is held. The rebalance
// must complete before that hold of 15 s would have expired.
func requireRejoinEndsHold(t *testing.T, k *fakekafka.Cluster, trigger func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	e, g := &env{ctx: ctx}, k.Group("billing")
	var before fakekafka.GroupState
	held := func() error { before = g.State(); return heartbeatsHeld(before, 1) }
	require.NoError(t, e.until(ctx, held))
	g.AwaitFetching(t) // until then, other requests release the heartbeat
	require.NoError(t, e.until(ctx, held))
	start := time.Now()
	require.NoError(t, trigger())
	require.NoError(t, e.until(ctx, func() error {
		if g.State().Epoch == before.Epoch {
			return fmt.Errorf("still at generation %d", before.Epoch)
		}
		return nil
	}))
	t.Logf("rejoined after %s", time.Since(start))
	require.Less(t, time.Since(before.Members[0].LastHeartbeat), 15*time.Second)
}
