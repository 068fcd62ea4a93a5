package clienttests

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// slowService learns of a rebalance only from a heartbeat, which it sends at this interval.
func slowService(heartbeat time.Duration) service {
	return service{opts: []kgo.Opt{kgo.HeartbeatInterval(heartbeat), kgo.SessionTimeout(5 * time.Minute),
		kgo.RebalanceTimeout(5 * time.Minute), serviceStrategies["range"]}}
}

// failsAfter returns the virtual time after which a wait fails, in seconds.
func failsAfter(t *testing.T, wait func(testing.TB)) float64 {
	t.Helper()
	began := time.Now()
	require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { wait(otherTest{tb}) }), "; after ")
	return time.Since(began).Seconds()
}

// otherTest keeps a failure from ending lockstep.
type otherTest struct{ testing.TB }

func (otherTest) Name() string { return "other" }

func TestDefaultWaitOutlastsAHealthyRebalance(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*testing.T, *fakekafka.Cluster, *fakekafka.Group){
		"join": func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
			slowService(12*time.Second).start(k, "c")
			g.AwaitStable(t, 3)
		},
		"fence": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("a").Fence()
			g.AwaitStable(t, 2)
		},
		"return": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("a").Evict()
			g.AwaitStable(t, 2)
		},
		"fetching": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			g.Rebalance()
			g.AwaitFetching(t)
		},
		"hold": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			hold := g.Hold(fakekafka.JoinBarrier)
			defer hold.Release()
			g.Rebalance()
			hold.Await(t)
		},
		"owner": func(t *testing.T, _ *fakekafka.Cluster, g *fakekafka.Group) {
			g.Member("a").Evict()
			g.AwaitOwner(t, "orders", 0, "b")
		},
	} {
		t.Run(name, func(t *testing.T) {
			inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
				slowService(12*time.Second).start(k, "a")
				slowService(12*time.Second).start(k, "b")
				g.AwaitStable(t, 2)
				g.AwaitFetching(t)
				began := time.Now()
				change(t, k, g)
				require.Greater(t, time.Since(began), 10*time.Second)
			})
		})
	}
}

type remoteTest struct {
	testing.TB
	core.Remote
}

func TestLimitsOfAFailingGroupWait(t *testing.T) {
	t.Parallel()
	rebalance := func(g *fakekafka.Group) { g.Rebalance() }
	remote := func(hasTimeout bool) func(testing.TB, *fakekafka.Cluster) {
		return func(tb testing.TB, k *fakekafka.Cluster) {
			ctx, cancel := context.WithTimeout(tb.Context(), 10*time.Second)
			defer cancel()
			r := remoteTest{tb, core.Remote{Limit: ctx}}
			if !hasTimeout {
				r.WithoutLimit = tb.Context()
			}
			k.Group("billing").AwaitStable(r, 5)
		}
	}
	for name, c := range map[string]struct {
		heartbeat time.Duration
		before    func(*fakekafka.Group)
		opts      []fakekafka.Option
		wait      func(testing.TB, *fakekafka.Cluster) // by default, for five members
		want      float64
	}{
		"no rebalance":         {heartbeat: 20 * time.Second, want: 10},
		"short rebalance":      {heartbeat: 3 * time.Second, before: rebalance, want: 10},
		"long rebalance":       {heartbeat: 20 * time.Second, before: rebalance, want: 25},
		"very long rebalance":  {heartbeat: 90 * time.Second, before: rebalance, want: 60},
		"paused member":        {heartbeat: 20 * time.Second, before: func(g *fakekafka.Group) { g.Member("a").Pause(); g.Rebalance() }, want: 10},
		"explicit limit":       {heartbeat: 20 * time.Second, before: rebalance, opts: []fakekafka.Option{fakekafka.WaitLimit(10 * time.Second)}, want: 10},
		"HTTP with timeout":    {heartbeat: 20 * time.Second, before: rebalance, wait: remote(true), want: 10},
		"HTTP without timeout": {heartbeat: 20 * time.Second, before: rebalance, wait: remote(false), want: 25},
		"not a group's wait": {heartbeat: 20 * time.Second, before: rebalance, want: 10, wait: func(tb testing.TB, k *fakekafka.Cluster) {
			k.Requests(fakekafka.CreateTopics).AwaitCount(tb, 1)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
				slowService(c.heartbeat).start(k, "a")
				g.AwaitStable(t, 1)
				g.AwaitFetching(t)
				if c.before != nil {
					c.before(g)
				}
				if c.wait == nil {
					c.wait = func(tb testing.TB, _ *fakekafka.Cluster) { g.AwaitStable(tb, 5) }
				}
				require.InDelta(t, c.want, failsAfter(t, func(tb testing.TB) { c.wait(tb, k) }), 1)
			}, c.opts...)
		})
	}
}

// The live member waits for partitions of the hung member, which has not learned of the revocation.
func TestHungMemberDoesNotExtendAWait(t *testing.T) {
	t.Parallel()
	for name, strategy := range serviceStrategies {
		t.Run(name, func(t *testing.T) {
			inLockstepBubble(t, func(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group) {
				s := service{opts: []kgo.Opt{strategy}}
				s.start(k, "a")
				g.AwaitStable(t, 1)
				g.AwaitFetching(t)
				g.Member("a").Pause()
				s.start(k, "b")
				require.InDelta(t, 10, failsAfter(t, func(tb testing.TB) { g.AwaitStable(tb, 2) }), 1)
			})
		})
	}
}
